// Dumps as people hand them over: redacted, pasted, cut, or in a support bundle.
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { stringify } from "yaml";
import { ago, changed, condition, deployment, maker, NOW } from "../../../controllers/small-dumps.ts";
import { trials } from "../../../trials.ts";
import { tar, zip } from "./archives.ts";
import { fileOf, folderOf } from "../files.ts";
import { stalewatch } from "../../../cli/run-command.ts";

// oxlint-disable-next-line typescript/no-explicit-any -- the damages change any field
type Item = Record<string, any>;

function run(name: string, exitCode: number, namespace = "shop"): Item[] {
  const uid = `${namespace}-${name}`;
  const end = exitCode === 0 ? "Complete" : "Failed";
  const status = {
    startTime: ago("2h"),
    [exitCode === 0 ? "succeeded" : "failed"]: 1,
    conditions: [condition(end, "True", "1h", "BackoffLimitExceeded")],
  };
  const job = maker("batch/v1", "Job")(name, {
    created: "2h",
    metadata: { uid, namespace },
    spec: { backoffLimit: 0 },
    status,
  });
  const terminated = { exitCode, startedAt: ago("2h"), finishedAt: ago("1h") };
  const pod = maker("v1", "Pod")(`${name}-k7w2p`, {
    created: "2h",
    metadata: {
      uid: `pod-${uid}`,
      namespace,
      labels: { "batch.kubernetes.io/job-name": name },
      ownerReferences: [{ apiVersion: "batch/v1", kind: "Job", name, uid, controller: true }],
    },
    spec: { nodeName: "node-1", restartPolicy: "Never", containers: [{ name: "main", image: "export" }] },
    status: {
      phase: exitCode === 0 ? "Succeeded" : "Failed",
      podIP: "10.0.0.1",
      containerStatuses: [{ name: "main", state: { terminated } }],
    },
  });
  return [job, pod];
}

const silent = (name: string): Item =>
  maker("apps/v1", "Deployment")(name, { ...changed("1h"), spec: { replicas: 1 }, status: { observedGeneration: 1 } });

function ask(command: string, path: string, ...flags: string[]) {
  return stalewatch(command, "-f", path, `--at=${new Date(NOW).toISOString()}`, "--exit-code", ...flags);
}

/** Undefined if the report says that it is incomplete, or refuses. */
async function verdictOf(command: string, text: string): Promise<string | undefined> {
  const { out } = await ask(command, fileOf(Buffer.from(text)), "-o=json");
  const { findings, controllers, counts, unread = [{ required: true }] } = out === "" ? ({} as Item) : JSON.parse(out);
  if (unread.some(({ required }: Item) => required)) return undefined;
  const ofJobs = findings?.map(({ object, severity, message }: Item) => [
    object.namespace,
    object.name,
    severity,
    message,
  ]);
  return JSON.stringify([
    ofJobs,
    counts,
    controllers?.map(({ name, status, waiting }: Item) => [name, status, waiting]),
  ]);
}

const eachLine = (change: (line: string) => string) => (text: string) => text.replaceAll(/^.+$/gm, change);

/** In the order in which they happen to a text. */
const HARMLESS: Readonly<Record<string, (text: string) => string>> = {
  "redacted UIDs": (text) => text.replaceAll(/uid: .*/g, "uid: REDACTED"),
  "hidden UIDs": (text) => text.replaceAll(/uid: .*/g, "uid: ***HIDDEN***"),
  "removed UIDs": (text) => text.replaceAll(/^ *uid: .*\n/gm, ""),
  "a hidden address": (text) => text.replaceAll("10.0.0.1", "***HIDDEN***"),
  "line ends of Windows": (text) => text.replaceAll("\n", "\r\n"),
};

const OTHERS: Readonly<Record<string, (text: string) => string>> = {
  "a cut before the last status": (text) => text.slice(0, text.lastIndexOf("\nstatus:") + 1),
  "colors of grep": (text) => text.replaceAll("kind", "\u001B[01;31m\u001B[Kkind\u001B[m\u001B[K"),
  "the end of ssh": (text) => `${text}Connection to bastion closed.\n`,
  "Git Bash": (text) => `ann@DESKTOP MINGW64 ~/shop (main)\n$ kubectl get all -o yaml\n${text}`,
  "time stamps": eachLine((line) => `2026-06-01T11:00:01.1234567Z ${line}`),
  Jira: (text) => `{code:yaml}\n${text}{code}\n`,
  Slack: (text) => `\`\`\`${text.trimEnd()}\`\`\`\n`,
  "a question": (text) => `${text}\nAny idea why?\n`,
};

const ITEMS = [
  ...run("export", 3),
  ...run("export", 0, "data"),
  ...run("import", 4),
  silent("a"),
  silent("b"),
  deployment("c"),
];
const textOf = (items: readonly Item[]): string =>
  items.map((item) => stringify(item, { aliasDuplicateObjects: false })).join("---\n");

describe.each(["jobs", "controllers"])("stalewatch %s", (command) => {
  it.each(Object.entries(HARMLESS))("gives the clean report with %s", async (_, damage) => {
    const clean = await verdictOf(command, textOf(ITEMS));
    expect(clean).toMatch(/warning|critical/);
    expect(await verdictOf(command, damage(textOf(ITEMS)))).toBe(clean);
  });

  it("gives the clean report with any damages, or says that it is incomplete", async () => {
    const { "a cut before the last status": cut, ...later } = OTHERS;
    const damages = fc.subarray([cut as (text: string) => string, ...Object.values(HARMLESS), ...Object.values(later)]);
    const property = fc.property(fc.shuffledSubarray(ITEMS, { minLength: 4 }), damages, async (items, chosen) => {
      const damaged = chosen.reduce((text, damage) => damage(text), textOf(items));
      expect([await verdictOf(command, textOf(items)), undefined]).toContain(await verdictOf(command, damaged));
    });
    await fc.assert(property, { seed: 60, numRuns: trials({ quick: 30, full: 1_000 }) });
  });
});

describe.each<[string, (files: Record<string, string>) => string | Promise<string>]>([
  ["a folder", folderOf],
  ["a tar archive", async (files) => fileOf(await tar(files))],
  ["a zip archive", async (files) => fileOf(await zip(files))],
])("a support bundle in %s", (_, pathOf) => {
  const [job, pod] = run("export", 3).map(({ apiVersion: _version, kind: _kind, ...untyped }) => untyped);
  const BUNDLE = {
    "bundle/version.yaml": "apiVersion: troubleshoot.sh/v1beta2\nkind: SupportBundle\n",
    "bundle/analysis.json": '[{"name": "check"}]',
    "bundle/dns/debug.txt": "text",
    "bundle/cluster-resources/jobs/shop.json": JSON.stringify([job]),
    "bundle/cluster-resources/jobs/data.json": '{"metadata": {}, "items": null}',
    "bundle/cluster-resources/pods/shop.json": JSON.stringify({ metadata: {}, items: [pod] }),
    "bundle/cluster-resources/services/shop.json": '[{"metadata": {"name": "web"}}]',
  };

  it.each([
    "bundle/cluster-resources/pods/logs/shop/export-k7w2p/main.log",
    "namespaces/shop/pods/export-k7w2p/main/main/logs/current.log",
  ])("has no warning, and gives the finding its line from %s", async (path) => {
    const log = "2026-03-10T11:00:00.1Z starting\n2026-03-10T11:00:00.2Z error: the table is locked\n";
    const { code, out, err } = await ask("jobs", await pathOf({ ...BUNDLE, [path]: log }), "--logs", "-o=json");
    expect({ code, err }).toEqual({ code: 10, err: "" });
    expect(JSON.parse(out).findings).toMatchObject([
      { log: { line: { text: "error: the table is locked", isCause: true } } },
    ]);
  });

  it("says that it lacks the log of a finding", async () => {
    const files = { ...BUNDLE, "bundle/cluster-resources/pods/logs/shop/other/main.log": "secret" };
    const { out, err } = await ask("jobs", await pathOf(files), "--logs");
    expect(err).toMatch(/^note: no log for Job shop\/export: the dump does not contain it\n$/);
    expect(out).not.toContain("secret");
  });

  it.each([
    ["jobs", "warning"],
    ["leases", "note"],
  ])("with errors of the collector for %s has a %s", async (type, word) => {
    const { err } = await ask(
      "jobs",
      await pathOf({ ...BUNDLE, [`bundle/cluster-resources/${type}-errors.json`]: '{"web": "forbidden"}' }),
    );
    expect(err).toMatch(new RegExp(`^${word}: \\S+${type}-errors.json: contains collector errors[^\\n]*\\n$`));
  });
});

it("reads the objects in a collection of Rancher", async () => {
  const collection = { type: "collection", resourceType: "batch.job", data: run("export", 3) };
  expect(await ask("jobs", fileOf(Buffer.from(JSON.stringify(collection))))).toMatchObject({ code: 10, err: "" });
});
