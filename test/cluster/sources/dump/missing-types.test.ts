import { describe, expect, it } from "vitest";
import { stringify } from "yaml";
import { doneJob, fileOf, jsonList, NO_PODS, wireJob, type WireObject, wirePod, yamlList } from "../files.ts";
import { stalewatch } from "../../../cli/run-command.ts";

const CREATED = "2026-01-02T03:04:05Z";

async function ask(command: string, text: string, ...argv: string[]) {
  const file = fileOf(text);
  const { code, out, err } = await stalewatch(command, "-f", file, "--at=2026-01-02T05:00:00Z", ...argv);
  return { code, out, err: err.replaceAll(file, "dump") };
}

const jobs = (text: string, ...argv: string[]) => ask("jobs", text, "--exit-code", ...argv);

async function findingsIn(text: string): Promise<readonly object[]> {
  return (JSON.parse((await jobs(text, "-o", "json")).out) as { findings: object[] }).findings;
}

const condition = (type: string): object => ({
  type,
  status: "True",
  reason: "BackoffLimitExceeded",
  lastTransitionTime: CREATED,
});
const failed = wireJob("migrate", { status: { startTime: CREATED, failed: 3, conditions: [condition("Failed")] } });
const stuck = wireJob("export");
const pod = wirePod("export-x", stuck, "ImagePullBackOff");

describe("a dump without Jobs", () => {
  const events = jsonList([
    {
      apiVersion: "v1",
      kind: "Event",
      metadata: { name: "migrate.1", namespace: "shop", uid: "event" },
      involvedObject: { kind: "Job", namespace: "shop", name: "migrate", uid: "job" },
      reason: "BackoffLimitExceeded",
    },
  ]);

  it("gets no all-clear", async () => {
    expect(await jobs(events)).toEqual({
      code: 1,
      out: "Cannot determine whether Jobs are stuck. Not read: jobs.batch.\n",
      err: "note: dump: there are no Jobs, so none was checked\n",
    });
  });

  it("gets one if an empty JobList shows that there are none", async () => {
    const report = await jobs(events + NO_PODS.replace("v1", "batch/v1").replace("Pod", "Job"));
    expect(report).toMatchObject({ out: expect.stringContaining("No stuck Jobs found"), err: "" });
  });

  it("is named by cronjobs, like one without CronJobs", async () => {
    expect((await ask("cronjobs", events)).err).toMatch(/no CronJobs, .*\n.*no Jobs, /);
    expect((await ask("cronjobs", jsonList([failed]))).err).toBe(
      "note: dump: there are no CronJobs, so none was checked\n",
    );
  });
});

const withStatus = (status: object): string => jsonList([wireJob("a", { status: { startTime: CREATED, ...status } })]);

describe("a dump without pods", () => {
  it.each([
    ["stale-status", { active: 1 }],
    ["no-pods", { terminating: 1 }],
    ["success-not-recorded", { terminating: 1, succeeded: 1, conditions: [condition("SuccessCriteriaMet")] }],
  ])("has no %s for %j, unless the pods were listed", async (check, status) => {
    expect(await findingsIn(withStatus(status) + NO_PODS)).toMatchObject([{ check }]);
    expect(await findingsIn(withStatus(status))).toEqual([]);
    expect(await jobs(withStatus(status))).toMatchObject({
      code: 1,
      out: "Cannot determine whether Jobs are stuck: 1 of 1 Job unknown. Not read: pods.\n",
    });
  });

  it("reports a failure without blaming the Job controller", async () => {
    const text = withStatus({ terminating: 1, conditions: [condition("FailureTarget")] });
    expect(await findingsIn(text)).toMatchObject([{ check: "failure-not-recorded", reason: "PodsEnding" }]);
    expect(await findingsIn(text + NO_PODS)).not.toMatchObject([{ reason: "PodsEnding" }]);
  });

  it("keeps the findings that the Job shows by itself", async () => {
    expect(await findingsIn(jsonList([wireJob("a", { status: {} })]))).toMatchObject([{ check: "job-ignored" }]);
    const late = wireJob("a", { spec: { activeDeadlineSeconds: 60 } });
    expect(await findingsIn(jsonList([late]))).toMatchObject([{ check: "deadline-ignored" }]);
  });
});

function toDict(value: unknown): unknown {
  if (value === CREATED) return "2026-01-02 03:04:05+00:00";
  if (Array.isArray(value)) return value.map(toDict);
  if (typeof value !== "object" || value === null) return value;
  const entries = Object.entries(value).map(([key, inner]) => [
    key.replaceAll(/[A-Z]+/g, (letters) => `_${letters.toLowerCase()}`),
    key === "labels" ? inner : toDict(inner),
  ]);
  return Object.fromEntries(entries);
}

function pythonList(...items: readonly [WireObject, ...WireObject[]]): unknown {
  const [{ apiVersion, kind }] = items;
  return toDict({
    apiVersion,
    items: items.map((item) => ({ ...item, apiVersion: null, kind: null })),
    kind: `${kind}List`,
  });
}

describe("keys", () => {
  it.each([
    ["JSON", (list: unknown): string => JSON.stringify(list)],
    ["YAML", (list: unknown): string => `---\n${stringify(list)}`],
  ])("of the Python client are read from %s", async (_, write) => {
    const text = [pythonList(failed, stuck), pythonList(pod)].map(write).join("\n");
    const expected = await jobs(jsonList([failed, stuck, pod]));
    expect(expected.out).toMatch(/job-failed[^]*image-pull|image-pull[^]*job-failed/);
    expect(await jobs(text)).toEqual(expected);
  });

  it("of labels keep their underscores", async () => {
    const labelled = { ...failed, metadata: { ...failed.metadata, labels: { cost_center: "a" } } };
    expect((await jobs(JSON.stringify(pythonList(labelled)), "-l", "cost_center=a")).code).toBe(10);
  });

  it.each(["conditons", "condtiions", "conditionss", "condifions", "Conditions"])(
    "with a typo such as %s give no all-clear",
    async (key) => {
      const { code, err } = await jobs(
        jsonList([doneJob("a")])
          .replace("conditions", key)
          .replace(/"startTime": ?"[^"]*",/, ""),
      );
      expect(code).not.toBe(0);
      expect(err).toContain(`has the unknown key ${key}: did you mean conditions?`);
    },
  );

  it("that no check reads are ignored", async () => {
    const { code, err } = await jobs(
      jsonList([doneJob("a")]).replace('"parallelism"', '"futureField": 1, "parallelism"'),
    );
    expect([code, err.includes("warning")]).toEqual([0, false]);
  });
});

describe("a shortened paste", () => {
  const yaml = stringify(failed);
  const json = JSON.stringify(failed, undefined, 2);
  const template = /^ {2}template:\n(?: {4}.*\n)*/m;
  const jsonTemplate = /^ {4}"template": \{\n(?: {6}.*\n)* {4}\}\n/m;

  it.each([
    ...["  ...", "...", "  …", "  [...]", "  <snip>"].map((mark) => yaml.replace(template, `${mark}\n`)),
    yaml.replace("  conditions:\n", "  conditions:\n    - ...\n"),
    ...["spec:\n  ...", "spec: {...}"].map((mark) => yaml.replace(/^spec:\n(?: .*\n)*/m, `${mark}\n`)),
    json.replace(/"spec": \{\n(?: {4}.*\n)* {2}\}/, '"spec": {...}'),
    yaml.replace("  suspend", "...\n  suspend"),
    yamlList([doneJob("a"), failed])
      .replaceAll(/^( *)- apiVersion/gm, "$1...\n$&")
      .replace(/^ *\.\.\.\n/m, ""),
    ...["    ...", "..."].map((mark) => json.replace(jsonTemplate, `${mark}\n`)),
    json.replace('"conditions": [\n', '"conditions": [\n      ...,\n'),
  ])("gets a warning that names the line: %#", async (text) => {
    const { code, err } = await jobs(text);
    expect(code).not.toBe(0);
    expect(err).toMatch(/line \d+: .*(?:shortened|truncated|cannot be decoded)/);
  });

  it("gets no all-clear", async () => {
    expect((await jobs(stringify(doneJob("a")).replace(template, "  ...\n"))).code).toBe(1);
  });

  it.each([
    ["the end of a document", `${yaml}...\n${stringify(doneJob("a"))}...\n`],
    ["a line of a text", yaml.replace("metadata:\n", "metadata:\n  annotations:\n    a: |\n      ...\n")],
  ])("is not %s", async (_, text) => {
    const { code, err } = await jobs(text);
    expect([code, err.includes("warning")]).toEqual([10, false]);
  });
});
