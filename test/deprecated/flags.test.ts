import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { main } from "../../src/cli/index.ts";
import type { CachesReport } from "../../src/library/status/index.ts";
import { resources } from "../../src/library/kube/index.ts";
import { EmbeddedCluster } from "../../src/testing/index.ts";
import { type MemoryTerminal, memoryTerminal } from "../cli/memory-terminal.ts";
import { folderOf, jsonList, wireJob, wirePod } from "../cluster/sources/files.ts";
import { CREATED } from "../cluster/builders.ts";
import { oldFile, stalewatch } from "./commands.ts";

const [CONFIG, LIMITS, PARENTS] = ["config.yaml", "limits.yaml", "parents.yaml"].map(oldFile) as [
  string,
  string,
  string,
];

type Settings = Readonly<Record<string, string>>;

/** Settings as a command line or as variables. */
interface Input {
  readonly argv: readonly string[];
  readonly env: Settings;
  /** How remarks call a setting. */
  readonly where: (name: string) => string;
}

function asFlags(settings: Settings): Input {
  const argv = Object.entries(settings).flatMap(([name, value]) =>
    value === "true" ? `--${name}` : [`--${name}`, value],
  );
  return { argv, env: {}, where: (name) => `--${name}` };
}

function variableOf(name: string): string {
  return `STALEWATCH_${name.toUpperCase().replaceAll("-", "_")}`;
}

function asVariables(settings: Settings): Input {
  const env = Object.fromEntries(Object.entries(settings).map(([name, value]) => [variableOf(name), value]));
  return { argv: [], env, where: variableOf };
}

/** The file sets everything that the tests of a cluster pass in other ways. */
function asFile(): Input {
  return { argv: ["--config", CONFIG], env: {}, where: (name) => `${name} in ${CONFIG}` };
}

const FORMS = [
  ["flags", asFlags],
  ["variables", asVariables],
] as const;
const FORMS_AND_FILE = [...FORMS, ["keys", asFile]] as const;

const WRITERS = {
  "heartbeat-interval": "30s",
  "leader-elect": "true",
  "leader-election-id": "stalewatch",
  "leader-election-namespace": "shop",
};
const PERIODS = {
  "leader-elect-lease-duration": "15s",
  "leader-elect-renew-deadline": "10s",
  "leader-elect-retry-period": "2s",
};
const ADDRESSES = {
  "metrics-bind-address": "127.0.0.1:0",
  "health-probe-bind-address": "127.0.0.1:0",
  "status-bind-address": "127.0.0.1:0",
};

/** Runs a command until `during` resolves. */
async function runUntil(
  argv: readonly string[],
  env: Settings,
  during: (terminal: MemoryTerminal) => Promise<unknown>,
): Promise<MemoryTerminal> {
  const terminal = memoryTerminal(env);
  const stop = new AbortController();
  const running = main(argv, { terminal, signal: stop.signal });
  try {
    await Promise.race([during(terminal), running]);
  } finally {
    stop.abort();
  }
  expect(await running, terminal.stderr()).toBe(0);
  return terminal;
}

async function fetchText(terminal: MemoryTerminal, listener: string, path: string): Promise<string> {
  const { url } = JSON.parse(await terminal.whenErr(new RegExp(`"listener":"${listener}"`))) as { url: string };
  return await (await fetch(`${url}${path}`, { headers: { connection: "close" } })).text();
}

function cachedIn(json: string): readonly string[] {
  return (JSON.parse(json) as CachesReport).caches.map(({ resource }) => resource);
}

describe("with a cluster", () => {
  let cluster: EmbeddedCluster;
  let folder: string;
  let connect: readonly string[];
  beforeEach(async () => {
    cluster = await EmbeddedCluster.start({ http: true });
    cluster.register({ group: "example.com", version: "v1", kind: "Run", resource: "runs", namespaced: true });
    folder = folderOf({ kubeconfig: cluster.kubeconfig() });
    connect = ["--kubeconfig", join(folder, "kubeconfig")];
  });
  afterEach(() => cluster[Symbol.asyncDispose]());

  it.each(FORMS_AND_FILE)("run applies renamed %s, and logs a warning for removed ones", async (_, form) => {
    const renamed = { limits: LIMITS, parents: PARENTS, watch: "v1/configmaps" };
    const { argv, env, where } = form({ ...renamed, ...WRITERS, ...PERIODS, ...ADDRESSES });
    const terminal = await runUntil(["run", ...connect, ...argv], env, async (running) => {
      await expect
        .poll(async () => cachedIn(await fetchText(running, "status", "/api/v1/caches")))
        .toEqual(expect.arrayContaining(["configmaps", "runs"]));
      const metrics = await fetchText(running, "metrics", "/metrics");
      expect(metrics).toContain('stalewatch_check_threshold_seconds{check="image-pull",severity="critical"} 1200');
    });
    const lines = terminal.stderr().trimEnd().split("\n");
    const logged = lines.map((line) => JSON.parse(line) as { level: string; message: string });
    const remarks = logged.map(({ level, message }) => `${level} ${message}`).join("\n");
    for (const name of Object.keys(renamed)) expect(remarks).toContain(`info note: ${where(name)} is deprecated: use `);
    for (const name of Object.keys({ ...WRITERS, ...PERIODS }))
      expect(remarks).toContain(`warn ${where(name)} has no effect: `);
  });

  it.each(FORMS_AND_FILE)("lag applies watch among its %s", async (_, form) => {
    const { argv, env, where } = form({ watch: "v1/configmaps" });
    const terminal = await runUntil(["lag", "-o", "json", ...connect, ...argv], env, async () => {
      await expect.poll(() => cluster.openWatches(resources.configMaps)).toBeGreaterThan(0);
    });
    expect(cachedIn(terminal.stdout())).toContain("configmaps");
    expect(terminal.stderr()).toContain(`note: ${where("watch")} is deprecated: use `);
  });

  it.each(FORMS_AND_FILE)("doctor applies renamed %s, and warns about removed ones", async (_, form) => {
    const watch = form === asFlags ? {} : { watch: "v1/configmaps" };
    const { argv, env, where } = form({ parents: PARENTS, ...watch, ...WRITERS });
    cluster.forbid({ resource: "runs" });
    cluster.forbid({ resource: "configmaps" });
    const { out, err } = await stalewatch(["doctor", ...connect, ...argv], env);
    expect(out).toMatch(/^FAIL .*runs/m);
    expect(/^FAIL .*configmaps/m.test(out)).toBe("watch" in watch);
    for (const name of Object.keys(WRITERS)) expect(err).toContain(`warning: ${where(name)} has no effect: `);
  });

  it.each(FORMS)("record applies renamed %s", async (_, form) => {
    const path = join(folder, "recording.ndjson");
    const { argv, env, where } = form({ parents: PARENTS, output: path });
    const terminal = await runUntil(["record", ...connect, ...argv], env, () => {
      return expect.poll(() => (existsSync(path) ? readFileSync(path, "utf8") : "")).toContain('"RunList"');
    });
    expect(terminal.stderr()).toContain(`note: ${where("parents")} is deprecated: use ${where("owners")}\n`);
    expect(terminal.stderr().includes("note: STALEWATCH_OUTPUT is deprecated: use --output\n")).toBe(
      form === asVariables,
    );
  });
});

it.each(FORMS)("demo warns about addresses among its %s", async (_, form) => {
  const { argv, env, where } = form(ADDRESSES);
  const terminal = await runUntil(["demo", ...argv], env, (running) => running.whenErr(/^warning/));
  for (const name of Object.keys(ADDRESSES)) {
    expect(terminal.stderr()).toContain(`warning: ${where(name)} has no effect: the demo picks free ports`);
  }
});

const AT = "2026-01-02T03:25:05.000Z"; // 21 minutes after CREATED
const job = wireJob("export-1");
const owner = {
  apiVersion: "example.com/v1",
  kind: "Run",
  metadata: { ...job.metadata, name: "nightly", uid: "uid-of-nightly" },
  status: { job: "gone" },
};
const DUMP = jsonList([job, wirePod("export-1-x", job, "ImagePullBackOff"), owner]);

/** A command line that evaluates `DUMP`. */
function evaluating(command: string): readonly string[] {
  const listed = { at: CREATED, type: "LISTED", object: JSON.parse(DUMP) as object };
  const folder = folderOf({
    dump: DUMP,
    recording: `${JSON.stringify(listed)}\n${JSON.stringify({ at: AT, type: "END" })}\n`,
  });
  return command === "jobs"
    ? ["jobs", "-f", join(folder, "dump"), "--at", AT, "--all"]
    : ["replay", join(folder, "recording")];
}

describe.each(["jobs", "replay"])("%s", (command) => {
  it.each(FORMS)("applies renamed %s", async (_, form) => {
    const { argv, env, where } = form({ limits: LIMITS, parents: PARENTS });
    expect((await stalewatch(evaluating(command))).out).not.toMatch(/critical|missing-job/);
    const { out, err } = await stalewatch([...evaluating(command), ...argv], env);
    expect(out).toMatch(/Job\/export-1 +critical/);
    expect(out).toMatch(/Run\/nightly .* missing-job/);
    expect(err).toContain(`note: ${where("limits")} is deprecated: use ${where("thresholds")}\n`);
    expect(err).toContain(`note: ${where("parents")} is deprecated: use ${where("owners")}\n`);
    expect(err).not.toContain("warning:");
  });
});

describe("a deprecated name", () => {
  it.each(FORMS.flatMap((old) => FORMS.map((current) => [old[0], current[0], old[1], current[1]] as const)))(
    "among the %s gives way to the current name among the %s",
    async (_old, _current, oldForm, currentForm) => {
      const old = oldForm({ limits: LIMITS });
      const current = currentForm({ thresholds: join(folderOf({ empty: "" }), "empty") });
      const { out, err } = await stalewatch([...evaluating("jobs"), ...old.argv, ...current.argv], {
        ...old.env,
        ...current.env,
      });
      expect(out).toMatch(/Job\/export-1 +warning/);
      expect(err).toBe(
        `warning: ${old.where("limits")} has no effect, because ${current.where("thresholds")} is set: remove it\n`,
      );
    },
  );

  it.each([
    ["jobs --limits /missing", "cannot read --limits /missing"],
    ["jobs --parents captf --parents /missing,generic", "cannot read --parents /missing"],
    ["lag --watch v1/secrets", 'invalid --watch "v1/secrets"'],
    ["jobs --limits x --sidecar y", "--limits cannot be used with --sidecar"],
    ["lag --watch v1/pods --sidecar y", "--watch cannot be used with --sidecar"],
    ["doctor --watch v1/pods", "unknown flag --watch: use --watch-resource"],
    ["jobs --watch v1/pods", '"v1/pods" is not the name of a Job'],
  ])("is rejected in %s", async (line, message) => {
    const { code, err } = await stalewatch(line.split(" "));
    expect(code).toBe(2);
    expect(err).toContain(`error: ${message}`);
  });

  it("gets a warning if it is STALEWATCH_SERVER", async () => {
    const { code, err } = await stalewatch(evaluating("jobs"), { STALEWATCH_SERVER: "y" });
    expect(code).toBe(0);
    expect(err).toMatch(/^warning: STALEWATCH_SERVER has no effect: use --sidecar or STALEWATCH_SIDECAR /);
  });
});
