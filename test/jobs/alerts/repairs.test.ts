// Stories of work that breaks and is repaired, or that only looks broken. They play together, each in its own namespace, and the
// times are minutes. The right answers are model-labelled.
import { beforeAll, expect, it } from "vitest";
import { type Firing, firingsOf } from "../../../bench/month/notifications.ts";
import { play, type PlayedMonth } from "../../../bench/month/play.ts";
import { DAY, type JobSettings, MINUTE, type Run, type Tools } from "../../../bench/month/scenario.ts";

const END = 200;
const SAFE = "bcdfghjklmnpqrstvwxz2456789";

/** When each alert fires. An alert ends ten minutes after its condition. */
type Alerts = readonly (readonly [from: number, until: number])[];
type Story = readonly [name: string, setUp: (tools: Tools) => void, alerts: Alerts, change?: string | null];

const isBetween = ({ now }: Tools, from: number, until: number): boolean =>
  now() >= from * MINUTE && now() < until * MINUTE;

/** Tries the same work from minute 5, and again while it fails. It works from minute 65. */
function retried(tools: Tools, make: (attempt: number) => Partial<JobSettings>, isDeleted = false): void {
  const attempt = (number: number): void => {
    tools.job({ ...make(number), tries: [!isBetween(tools, 0, 65)] }, (run) => {
      if (run.ok) return;
      if (isDeleted) tools.after(2_000, () => tools.remove(run));
      tools.after(15 * MINUTE, () => attempt(number + 1));
    });
  };
  tools.at(5 * MINUTE, () => attempt(1));
}
const UNTIL_REPAIR: Alerts = [[8, 80]];

function withSuffix(length: number): Story[1] {
  return (tools) => {
    const owner = tools.owner("db.example.com", "Database", "orders");
    retried(tools, () => ({ name: `orders-backup-${tools.random.word(length, SAFE)}`, owner, args: ["backup"] }), true);
  };
}

function task(...suffixes: readonly string[]): Story[1] {
  return (tools) => retried(tools, (number) => ({ name: `job-extract-${suffixes[number - 1]}`, args: ["extract"] }));
}

function scan(broken: string, fixed: string): Story[1] {
  return (tools) => {
    const make = (): Partial<JobSettings> => {
      const [hash, subject] = isBetween(tools, 0, 65) ? ["5947f76cc4", broken] : ["7c5d98b6f4", fixed];
      return { name: `scan-report-${hash}`, args: ["scan"], labels: { subject } };
    };
    retried(tools, make, true);
  };
}

/** A CronJob whose runs are numbered from 0. */
function scheduled(minutes: number, plan: (index: number) => Partial<JobSettings>, more: object = {}): Story[1] {
  return ({ cronJob }) => {
    let index = 0;
    cronJob({ name: "sync", minutes, ...more }, () => ({ ms: 20_000, tries: [true], ...plan(index++) }));
  };
}

const brokenTemplate = (backoffLimit: number): Story[1] =>
  scheduled(10, (index) => ({ backoffLimit, ms: 10_000, tries: [index >= 7] }));
const FORBID = { forbidsOverlap: true };

/** Every 20 minutes, three sites are backed up in turn. The second fails from its third run on. */
function sites(make: (site: number, tools: Tools) => Partial<JobSettings>, isBroken = true): Story[1] {
  return (tools) => {
    for (const site of [0, 1, 2]) {
      tools.every(20 * MINUTE, (2 + 2 * site) * MINUTE, () => {
        const tries = [!(isBroken && site === 1 && isBetween(tools, 40, END))];
        tools.job({ name: `backup-${tools.epochMs()}`, ...make(site, tools), tries });
      });
    }
  };
}
const today = ({ epochMs }: Tools): string => `--date=${new Date(epochMs()).toISOString()}`;

function cleanedUp(seconds: number): Story[1] {
  return (tools) =>
    tools.every(10 * MINUTE, 2 * MINUTE, () => {
      const remove = (run: Run): void => tools.after(seconds * 1_000, () => tools.remove(run));
      tools.job({ generateName: "export-", tries: [isBetween(tools, 0, 30)] }, remove);
    });
}

function jobsAt(
  ...jobs: readonly (readonly [minute: number, ok: boolean, settings: Partial<JobSettings>])[]
): Story[1] {
  return ({ at, job }) => {
    for (const [minute, ok, settings] of jobs) at(minute * MINUTE, () => job({ ...settings, tries: [ok] }));
  };
}

/** The first Job fails, and the second succeeds. */
function neighbors(make: (number: number) => Partial<JobSettings>): Story[1] {
  return jobsAt([5, false, { args: ["work"], ...make(0) }], [20, true, { args: ["work"], ...make(1) }]);
}
const HELM = { labels: { "app.kubernetes.io/managed-by": "Helm" } };
const onNode = (host: string): Partial<JobSettings> => ({
  name: `prepare-${host}`,
  args: ["prepare"],
  pod: { nodeSelector: { host } },
});
const upgrade = (hash: string): Partial<JobSettings> => ({
  name: `apply-on-node2-with-${hash.repeat(3)}-4be71`,
  labels: { plan: hash.repeat(7) },
});
const UNCHANGED = "Its image, command, environment, volumes and resources are the same as in the last success";

// prettier-ignore
const STORIES: readonly Story[] = [
  ["four random characters", withSuffix(4), UNTIL_REPAIR, null],
  ["five random characters", withSuffix(5), UNTIL_REPAIR],
  ["a suffix that happens to be letters", task("ht48dzd7", "gonezoqy", "k2m9x0ab", "p7q1zz3c", "b5n8w2te"), UNTIL_REPAIR],
  ["a first suffix that happens to be letters", task("gonezoqy", "ht48dzd7", "k2m9x0ab", "p7q1zz3c", "b5n8w2te"), UNTIL_REPAIR],
  ["suffixes with digits", task("ht48dzd7", "g0nez4qy", "k2m9x0ab", "p7q1zz3c", "b5n8w2te"), UNTIL_REPAIR],
  ["the attempt in the name", (tools) => {
    const owner = tools.owner("infra.example.com", "Machine", "md-x7k2p");
    retried(tools, (n) => ({ name: `tf-md-x7k2p-apply-a${n + 5}-${["ecbaed", "ecbae7"][n - 2] ?? `${n}c4f9e`}`, owner, args: ["apply"], labels: { attempt: `${n}` } }));
  }, UNTIL_REPAIR],
  ["a retry counter after a hash", (tools) => {
    const name = `step-${tools.random.hex(32)}`;
    retried(tools, (n) => ({ name: n > 1 ? `${name}-${n - 1}` : name, args: ["execute"], labels: { op: "store" } }));
  }, UNTIL_REPAIR],
  ["a subject with a new revision", scan("checkout-7d9c8b6f5d", "checkout-66b8d4c97f"), UNTIL_REPAIR],
  ["a subject that keeps its name", scan("checkout", "checkout"), UNTIL_REPAIR],
  ["a new owner for each run", (tools) => retried(tools, () => {
    const name = `nightly-${tools.random.word(5, "bcdfghjklmnpqrstvwxz")}`;
    return { name: `backup-${name}-0`, owner: tools.owner("backup.example.com", "Backup", name), labels: { "owned-by": `backup_${name}` } };
  }), UNTIL_REPAIR],
  ["a new owner with the attempt in its name", (tools) => retried(tools, (n) => {
    const name = `prod-${n}-${tools.random.word(5, SAFE)}`;
    return { name: `${name}-provision`, owner: tools.owner("hive.example.com", "Provision", name), args: ["install", name] };
  }), UNTIL_REPAIR],
  ["a label with a new word for each run", (tools) => retried(tools, (n) => ({
    generateName: "task-", args: ["align"], labels: { session: ["calm", "brave", "icy", "keen", "noble"][n - 1]! },
  })), UNTIL_REPAIR],
  ["hooks whose suffixes are letters", jobsAt([5, false, { name: "migrate-kqeua", ...HELM }], [30, true, { name: "migrate-zoilw", ...HELM }]), [[8, 41]]],
  ["a corrected plan", jobsAt([5, false, upgrade("3fa9c01d")], [45, true, upgrade("8be41d72")]), [[8, 56]]],
  ["a neighbor on another node", jobsAt([5, false, onNode("east")], [20, true, onNode("west")]), [[8, END]]],
  ["a subject that has joined an alert", (tools) => {
    const run = (name: string, ok: boolean): Run => tools.job({ name, args: ["work"], tries: [ok] });
    const again = (minute: number, earlier: Run): void => tools.after(minute * MINUTE, () => (tools.remove(earlier), run(earlier.name, true)));
    tools.at(5 * MINUTE, () => again(30, run("part-1", false)));
    tools.at(10 * MINUTE, () => again(80, run("part-2", false)));
  }, [[8, 101]]],
  ["a tenant that a label numbers", neighbors((number) => ({ generateName: "sync-", labels: { tenant: `4${number}` } })), [[8, END]]],
  ["a tenant that a label names", neighbors((number) => ({ generateName: "sync-", labels: { tenant: ["acme", "zenith"][number]! } })), [[8, END]]],
  ["a build that a label numbers", neighbors((number) => ({ generateName: "sync-", labels: { build: `4${number}` } })), [[8, 31]]],
  ["shards with the same spec", neighbors((number) => ({ name: `shard-${number}` })), [[8, END]]],
  ["versions with the same command", neighbors((number) => ({ name: `test-py31${number}`, image: `python:3.1${number}` })), [[8, END]]],
  ["an ID in the command", neighbors((number) => ({ name: `export-${["east", "west"][number]}`, args: [`1234${number}`] })), [[8, END]]],
  ["an ID in the command of a chart", neighbors((number) => ({ name: `app-${["users", "roles"][number]}`, args: [`1234${number}`], ...HELM })), [[8, END]]],
  ["two broken shards before a healthy one", jobsAt(...[1, 2, 3].map((n) => [5 * n, n === 3, { name: `shard-${n}`, args: ["work"] }] as const)), [[8, END]]],

  ["an old run that fails after the repair", brokenTemplate(6), [[24, 91]]],
  ["broken runs that don't overlap", brokenTemplate(2), [[13, 91]]],
  ["an init container that is always slow", scheduled(30, () => ({ initMs: 22 * MINUTE }), { ttl: 60 }), [[47, 62]]],
  ["a main container that is always slow", scheduled(30, () => ({ ms: 22 * MINUTE })), []],
  ["an init container that hangs", jobsAt([5, true, { name: "migrate", initMs: DAY }]), [[22, END]]],
  ["an init container that hangs once", scheduled(30, (index) => ({ initMs: index === 2 ? DAY : MINUTE })), [[107, 132]], UNCHANGED],
  ["a slow run that skips one", scheduled(5, (index) => ({ ms: (index % 8 === 7 ? 9 : 2) * MINUTE }), FORBID), []],
  ["a hung run", scheduled(5, (index) => ({ ms: (index === 7 ? 51 : 2) * MINUTE }), FORBID), [[57, 101]]],
  ["a hung run of a slower schedule", scheduled(20, (index) => ({ ms: (index === 1 ? 51 : 2) * MINUTE }), FORBID), [[67, 101]]],
  ["a run that blocks the next, runs long and fails", scheduled(20, (index) => index === 1 ? { ms: 90 * MINUTE, tries: [false] } : { ms: 5 * MINUTE }, FORBID), [[67, 145]]],

  ["an hourly run that loses its node", scheduled(60, (index) => ({ tries: [index !== 1 || "spot"] })), []],
  ["an hourly run that fails", scheduled(60, (index) => ({ tries: [index !== 1] })), [[123, 191]], UNCHANGED],
  ["two hourly runs that lose their nodes", scheduled(60, (index) => ({ tries: [index === 0 || "spot"] })), [[183, END]]],
  ["a first run that loses its node", scheduled(60, (index) => ({ tries: [index !== 0 || "spot"] })), [[63, 131]]],
  ["a lost run that no other follows", jobsAt([1, true, { generateName: "a-" }], [51, true, { generateName: "a-" }], [101, "spot" as never, { generateName: "a-" }]), [[168, END]]],
  ["a new image, after a TTL has deleted the success", scheduled(60, (index) => index === 0 ? {} : { image: "shop/export:v2", tries: [false] }, { ttl: 60 }),
    [[123, END]], "Changed since the last success: the image (now shop/export:v2)"],

  ["a site in the environment", sites((site) => ({ env: { SITE: `site${site}` } })), [[72, END]]],
  ["a site in a label", sites((site) => ({ labels: { tenant: `site${site}` } })), [[72, END]]],
  ["a site that a label numbers", sites((site, { random }) => ({ labels: { tenant: `${1_001 + site}`, request: random.uuid() } })), [[72, END]]],
  ["a site beside the date", sites((site, tools) => ({ args: [`site${site}`, today(tools)] })), [[72, END]]],
  ["a site before the timestamp", sites((site, { epochMs }) => ({ name: `sync-${1_001 + site}-${epochMs()}` })), [[72, END]]],
  ["a site that only the node shows", sites((site, tools) => ({ args: [today(tools)], pod: { nodeSelector: { host: `worker-${site}` } } })), [[72, END]]],
  ["healthy sites", sites((site) => ({ env: { SITE: `site${site}` } }), false), []],
  ["four of five runs that fail", scheduled(5, (index) => ({ tries: [index < 2 || index % 5 === 1] })), [[73, END]]],
  ["seven of eight runs that fail", scheduled(5, (index) => ({ tries: [index < 2 || index % 8 === 1] })), [[42, END]]],
  ["one of ten runs that fails", scheduled(5, (index) => ({ tries: [index % 10 !== 5] })), []],
  ["runs that all fail", scheduled(5, (index) => ({ tries: [index < 2] })), [[42, END]]],
  ["every second run hanging", scheduled(5, (index) => (index > 3 && index % 2 ? { ms: DAY } : {})), [[68, END]]],
  ["Jobs that are deleted after 45 seconds", cleanedUp(45), [[60, END]]],
  ["Jobs that are deleted after 10 seconds", cleanedUp(10), [[60, END]]],
];

let played: PlayedMonth;
beforeAll(async () => {
  const scenario = Object.fromEntries(STORIES.map(([, setUp], index) => [`story-${index}`, setUp]));
  played = await play(scenario, { days: (END * MINUTE) / DAY, seed: 1, only: /./ });
}, 300_000);

it.each(STORIES.map((story, index) => [story[0], story, index] as const))("%s", (_, [, , expected, change], index) => {
  const own = played.conditions.filter(({ namespace }) => namespace === `story-${index}`);
  const firings: readonly Firing[] = own.flatMap((condition) => firingsOf(condition, END));
  expect(firings.map(({ from, until }) => [from, until])).toEqual(expected);
  if (change !== undefined) expect(played.findings.get(own[0]!)?.change ?? null).toBe(change);
});
