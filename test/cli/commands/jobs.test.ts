import { describe, expect, it } from "vitest";
import { parse } from "yaml";
import type { JobsReport } from "../../../src/jobs/index.ts";
import {
  doneJob,
  fileOf,
  folderOf,
  jsonList,
  wireJob,
  type WireObject,
  wirePod,
  yamlList,
} from "../../cluster/sources/files.ts";
import { CREATED } from "../../cluster/builders.ts";
import { memoryTerminal } from "../memory-terminal.ts";
import { runCommand, stalewatch } from "../run-command.ts";

const job = wireJob("export-1");
const pod = wirePod("export-1-x", job, "ImagePullBackOff");
const DUMP = jsonList([job, pod, doneJob("done")]);
const AT = "2026-01-02T03:20:05Z"; // 16 minutes after CREATED

function jobs(dump: string, ...argv: string[]) {
  return runCommand(["jobs", "-f", "-", ...argv], memoryTerminal({}, dump));
}

/** A dump of the Job, and of a pod in its namespace that cannot pull its image. */
function withPod(owner: WireObject): string {
  const { metadata, ...rest } = wirePod("p", owner, "ImagePullBackOff");
  return jsonList([owner, { ...rest, metadata: { ...metadata, namespace: owner.metadata["namespace"] } }]);
}

describe("stalewatch jobs -f", () => {
  it("prints a table like kubectl, and the next step", async () => {
    const { code, err, out } = await jobs(DUMP, "--at", AT);
    expect({ code, err }).toEqual({ code: 0, err: "" });
    expect(out).toMatch(/^NAMESPACE {3}OBJECT {9}STATUS {4}AGE {3}CHECK {8}WHY\n/);
    expect(out).toMatch(
      /^shop {8}Job\/export-1 {3}warning {3}16m {3}image-pull {3}Image .*registry\.example\/export:v9/m,
    );
    expect(out).toMatch(
      /^Next: .+\n {2}kubectl -n shop get pod export-1-x -o jsonpath=.+\n\n1 of 2 Jobs healthy\.\n$/m,
    );
  });

  it("prints the same in JSON and YAML, and reads both", async () => {
    const json = JSON.parse((await jobs(DUMP, "--at", AT, "-o", "json")).out) as object;
    expect(json).toMatchObject({
      at: "2026-01-02T03:20:05.000Z",
      objects: { jobs: 2, pods: 1 },
      healthy: 1,
      findings: [{ check: "image-pull", severity: "warning", state: "stuck", since: CREATED, ageSeconds: 960 }],
      groups: [],
      notes: [],
    });
    expect(parse((await jobs(yamlList([job, pod, doneJob("done")]), "--at", AT, "-o", "yaml")).out)).toEqual(json);
  });

  it("shows a mistake in the annotation that should silence a finding", async () => {
    const annotations = { "stalewatch.dev/silence": "image-pull=24h" };
    const { out } = await jobs(withPod({ ...job, metadata: { ...job.metadata, annotations } }), "--at", AT);
    expect(out).toMatch(/ warning .*; annotation stalewatch\.dev\/silence: "image-pull=24h" must have the form /);
  });

  it.each(["2026-01-02 03:20:05 UTC", "2026-01-02 03:20:05+00:00"])("accepts --at %s", async (at) => {
    expect(await jobs(DUMP, "--at", at)).toEqual(await jobs(DUMP, "--at", AT));
  });

  it("never wraps columns", async () => {
    const name = `a-${"very-".repeat(9)}long-name`;
    const named = wireJob(name, { metadata: { ...job.metadata, name, namespace: "n".repeat(63) } });
    const { out } = await jobs(withPod(named), "--at", AT);
    expect(out).toMatch(new RegExp(`^${"n".repeat(63)} {3}Job/${name} {3}warning `, "m"));
  });

  it("escapes control characters in names", async () => {
    const evil = wireJob("evil", { metadata: { ...job.metadata, name: "\u001b[31mx", namespace: "sh\nop" } });
    const { out } = await jobs(withPod(evil), "--at", AT);
    expect(out).toContain("\\x1b[31mx");
    expect(out).not.toContain("\u001b");
  });

  it("lists findings below their thresholds only with --all", async () => {
    const at = "2026-01-02T03:09:05Z";
    expect((await jobs(DUMP, "--at", at)).out).toBe(
      "Pending problems:\n  Job shop/export-1: Image registry.example/export:v9 cannot be pulled: it says why\n\n" +
        "No stuck Jobs found: 1 of 2 Jobs healthy. Add --all to see 1 pending problem (image-pull).\n",
    );
    expect((await jobs(DUMP, "--at", at, "--all")).out).toMatch(/ pending +5m +image-pull /);
  });

  it("points to --all only if a selected finding is still pending", async () => {
    const early = "2026-01-02T03:09:05Z";
    expect((await jobs(DUMP, "--at", early)).out).toContain("--all");
    expect((await jobs(DUMP, "--at", early, "--all")).out).toMatch(/\n1 of 2 Jobs healthy\.\n$/);
    expect((await jobs(DUMP, "--at", early, "-n", "other")).out).not.toContain("--all");
    expect((await jobs(DUMP, "--at", AT)).out).not.toContain("--all");
    expect((await jobs(DUMP, "--at", early, "--exit-code")).code).toBe(0);
  });

  it("selects namespaces", async () => {
    expect((await jobs(DUMP, "--at", AT, "-n", "other")).out).toBe("No Jobs found in namespace other.\n");
    expect((await jobs(DUMP, "--at", AT, "-n", "a,b\u001b")).out).toBe("No Jobs found in namespaces a, b\\x1b.\n");
    expect((await jobs(DUMP, "--at", AT, "-n", "shop")).out).toContain("export-1");
    expect((await jobs(DUMP, "--at", AT, "-n", "other", "-A")).out).toContain("export-1");
  });

  it("exits with 10 if something is stuck, with --exit-code", async () => {
    expect((await jobs(DUMP, "--at", AT, "--exit-code")).code).toBe(10);
    expect((await jobs(jsonList([doneJob("done")]), "--at", AT, "--exit-code")).code).toBe(0);
  });

  it("prints one row for all Jobs with the same cause", async () => {
    const both = ["a", "b"].map((name) => {
      const metadata = { ...job.metadata, name, uid: name };
      const object = wireJob(name, { metadata });
      const refused = {
        reason: "FailedCreate",
        type: "Warning",
        firstTimestamp: CREATED,
        lastTimestamp: "2026-01-02T03:19:05Z",
        count: 9,
      };
      const message =
        'Error creating: pods "x" is forbidden: exceeded quota: compute, requested: pods=1, used: pods=5, limited: pods=5';
      const event = {
        apiVersion: "v1",
        kind: "Event",
        metadata: { ...metadata, name: `${name}.1`, uid: `event-${name}` },
        involvedObject: { kind: "Job", namespace: "shop", name, uid: name },
        message,
        ...refused,
      };
      return [{ ...object, status: { startTime: CREATED } }, event];
    });
    const { out } = await jobs(jsonList(both.flat()), "--at", AT);
    expect(out).toMatch(/^shop +2 Jobs .* quota-exceeded /m);
  });

  it("warns about truncated files", async () => {
    const { code, err, out } = await jobs(DUMP.slice(0, DUMP.lastIndexOf('"uid-of-done"')));
    expect(code).toBe(0);
    expect(out).toContain("export-1");
    expect(err).toMatch(/^warning: standard input line \d+: /m);
  });

  it("prints when a dump was made, unless the user sets the time", async () => {
    const folder = folderOf({ "dump.json": DUMP, timestamp: "2026-01-02 03:20:05.7 +0000 UTC m=+0.3\n" });
    const { out } = await stalewatch("jobs", "-f", folder);
    expect(out).toMatch(/ warning +16m .*\nEvaluated as of 2026-01-02T03:20:05Z \(timestamp file\)\.\n$/s);
    expect((await stalewatch("jobs", "-f", folder, "--at", AT)).out).not.toContain("Evaluated");
    const report = JSON.parse((await stalewatch("jobs", "-f", folder, "-o", "json")).out) as object;
    expect(report).toMatchObject({ at: "2026-01-02T03:20:05.000Z", atSource: "timestamp file" });
  });

  it("says what is not known if nothing shows when the dump was made", async () => {
    const { code, out, err } = await jobs(DUMP, "--exit-code");
    expect(code).toBe(1);
    expect(out).toMatch(/^shop +Job\/export-1 +pending +unknown +image-pull /m);
    expect(out).toContain(
      `1 unknown. The time of the dump is unknown.\nEvaluated as of ${CREATED} (newest time in the dump).\n`,
    );
    expect(err).toMatch(/^warning: the dump does not show when .* Job shop\/export-1 may be stuck: .* --at .*\n$/);
  });

  it("notes that a dump has no Jobs", async () => {
    const { err, out } = await jobs(jsonList([wirePod("a-x", wireJob("a"), "ImagePullBackOff")]), "--at", AT);
    expect(err).toMatch(/^note: standard input: there are no Jobs, [^\n]+\n$/);
    expect(out).toMatch(/^shop +Pod\/a-x +warning +\S+ +image-pull /m);
  });

  it("counts a Job that cannot be decoded once, although the dump has its pod", async () => {
    const job = wireJob("a");
    const nameless = { ...job, metadata: { ...job.metadata, name: undefined } };
    const { out } = await jobs(jsonList([nameless, wirePod("a-x", job, "ImagePullBackOff")]), "--at", AT, "-o", "json");
    expect(out).toContain("cannot be decoded");
    expect(out).not.toContain("and 1 more");
  });

  it("prints that an age is unknown", async () => {
    const other = { ...wirePod("b", wireJob("b"), ""), metadata: { name: "b", namespace: "shop", uid: "b" } };
    expect((await jobs(jsonList([wireJob("a"), other]), "--at", AT)).out).toMatch(
      /^shop +Job\/a +info +unknown +stale-status /m,
    );
  });

  it("warns if a dump has no pods", async () => {
    expect((await jobs(jsonList([doneJob("a")]), "--at", AT)).err).toContain("there are no pods");
  });

  it.each([
    [[], "error: no Jobs or related objects in standard input: create a dump with kubectl get "],
    [
      ["-f", "/no/such"],
      "error: cannot read /no/such: ENOENT: no such file or directory: check its path and its permissions\n",
    ],
  ])("fails if files contain no objects: %j", async (argv, err) => {
    const failed = await jobs("hello\n", ...argv);
    expect(failed).toMatchObject({ code: 1, out: "" });
    expect(failed.err).toContain(err);
  });

  it("fails for a directory with an empty gzip file, and names it", async () => {
    const failed = await stalewatch("jobs", "-f", folderOf({ "incident.ndjson.gz": "" }));
    expect(failed).toMatchObject({ code: 1, out: "" });
    expect(failed.err).toMatch(/^error: \S+incident\.ndjson\.gz: cannot be read completely .*\n$/);
  });

  it("fails for a directory of other files, and warns about its contents", async () => {
    const folder = folderOf({ "pods.log": "" });
    const failed = await stalewatch("jobs", "-f", folder);
    expect(failed).toMatchObject({ code: 1, out: "" });
    expect(failed.err.split("\n")).toEqual([
      expect.stringContaining(`warning: ${folder}: `),
      expect.stringContaining(`error: no Jobs or related objects in ${folder}`),
      "",
    ]);
  });

  it("shows its progress through a large file on a terminal", async () => {
    const spec = { template: { spec: { containers: [{ name: "main", args: ["x".repeat(50_000)] }] } } };
    const many = jsonList(Array.from({ length: 200 }, (_, index) => ({ ...doneJob(`job-${index}`), spec })));
    expect(many.length).toBeGreaterThan(8 << 20);
    const terminal = { ...memoryTerminal({}, many), interactive: true };
    const { err } = await runCommand(["jobs", "-f", "-", "--at", AT], terminal);
    expect(err).toMatch(/\r.*Reading standard input: \d+ MB, \d+ objects/);
    expect((await jobs(many, "--at", AT)).err).not.toContain("Reading");
  });

  it.each([
    [["--at", "2026-11-30T05:05:00"], 'invalid --at "2026-11-30T05:05:00": use a time with a time zone'],
    [["--at", "2026-06-31T11:00:00Z"], 'invalid --at "2026-06-31T11:00:00Z": use a valid date and time'],
    [["--at", "yesterday"], 'invalid --at "yesterday": use a time with a time zone'],
    [["--sidecar", "http://127.0.0.1:1"], "--sidecar cannot be used with --filename"],
    [["--thresholds", "/no/such"], "cannot read --thresholds /no/such: ENOENT: no such file or directory\n"],
  ])("rejects %j", async (argv, err) => {
    const failed = await jobs(DUMP, ...argv);
    expect(failed).toMatchObject({ code: 2, out: "" });
    expect(failed.err).toContain(`error: ${err}`);
  });
});

async function withThresholds(text: string) {
  const path = fileOf(text, "thresholds.yaml");
  return jobs(DUMP, "--at", AT, "--thresholds", path, "-o", "json");
}

async function severityWith(text: string): Promise<string | undefined> {
  const { findings } = JSON.parse((await withThresholds(text)).out) as { findings: { severity: string }[] };
  return findings[0]?.severity;
}

describe("--thresholds", () => {
  it("changes the ages of a check, of a namespace, or of objects with a label", async () => {
    expect(await severityWith("- {check: image-pull, critical: 15m}")).toBe("critical");
    expect(await severityWith("- {check: image-pull, namespace: shop, warning: 1h, critical: never}")).toBeUndefined();
    expect(await severityWith("- {check: image-pull, namespace: other, critical: 15m}")).toBe("warning");
    expect(await severityWith("- {check: image-pull, labels: team=x, critical: 15m}")).toBe("warning");
    expect(await severityWith("- {check: image-pull, warning: 1d}")).toBeUndefined();
    expect(await severityWith("# nothing\n")).toBe("warning");
  });

  it.each([
    ["- {check: image-pull, warning: soon}", 'line 1: "soon" is not a duration'],
    ["- {check: image-pull, warning: -5m}", "line 1: invalid warning: use an age of 0 or more"],
    ["# first\n\n- {check: image-pul, warning: 5m}", "line 3: unknown check image-pul: did you mean image-pull?"],
    ["- {check: S99, warning: 5m}", "line 1: unknown check S99: run stalewatch explain to list all checks"],
    ["- {check: image-pull, warnings: 5m}", "line 1: unknown key warnings: did you mean warning?"],
    ["- {check: image-pull}", "line 1 does not set a threshold"],
    ["- {warning: 5m}", "line 1: check is required"],
    ["- {check: image-pull, labels: 'a b', warning: 5m}", 'line 1: invalid label selector "a b"'],
    ["- {check: [image-pull], warning: 5m}", "line 1: invalid check: use a single value"],
    ["- image-pull", "line 1 is not a map"],
    ["check: image-pull", "thresholds.yaml is not a list"],
    ["- {check: 'image-pull}", "line 1 is not valid YAML"],
  ])("rejects %j with its line", async (text, err) => {
    const failed = await withThresholds(text);
    expect(failed).toMatchObject({ code: 2, out: "" });
    expect(failed.err).toContain(err);
  });
});

describe("--owners", () => {
  const cluster = {
    apiVersion: "example.com/v1",
    kind: "Run",
    metadata: { ...job.metadata, name: "run", uid: "uid-of-run", generation: 2 },
    status: { observedGeneration: 2, conditions: [{ type: "Ready", status: "True", lastTransitionTime: CREATED }] },
  };
  const ownerReferences = [{ ...cluster, name: "run", uid: "uid-of-run", controller: true }].map(
    ({ apiVersion, kind, name, uid, controller }) => ({ apiVersion, kind, name, uid, controller }),
  );
  const conditions = [{ type: "Failed", status: "True", reason: "BackoffLimitExceeded", lastTransitionTime: CREATED }];
  const failed = wireJob("apply", {
    metadata: { ...job.metadata, name: "apply", uid: "uid-of-apply", ownerReferences },
    status: { startTime: CREATED, failed: 1, conditions },
  });

  async function withOwners(text: string) {
    const ownerRules = fileOf(text, "owners.yaml");
    return jobs(jsonList([cluster, failed]), "--at", "2026-01-03T03:04:05Z", "--owners", ownerRules, "-o", "json");
  }

  it("evaluates the custom resources of a file", async () => {
    const { out } = await withOwners("- {group: example.com, version: v1, kind: Run, resource: runs}");
    expect(JSON.parse(out)).toMatchObject({ objects: { runs: 1 } });
    const { findings } = JSON.parse(out) as { findings: { check: string; object: { kind: string } }[] };
    expect(findings.map(({ check, object }) => `${check} ${object.kind}`)).toEqual([
      "owner-status Run",
      "job-failed Job",
    ]);
  });

  describe("generic", () => {
    const options = ["--at", "2026-01-03T03:04:05Z", "--owners", "generic", "-o", "json"];
    async function found(
      objects: readonly WireObject[],
    ): Promise<{ objects: object; findings: readonly string[]; notes: readonly string[] }> {
      const report = JSON.parse((await jobs(jsonList(objects), ...options)).out) as JobsReport;
      const findings = report.findings.map(({ check, object }) => `${check} ${object.kind} ${object.name}`);
      return { objects: report.objects, findings, notes: report.notes };
    }
    const bystander = { ...cluster, kind: "Policy", metadata: { ...cluster.metadata, uid: "uid-of-policy" } };
    const broken = { ...bystander, metadata: { name: "x" } };

    it.each([
      ["before", [bystander, cluster, failed, broken]],
      ["after", [failed, cluster, bystander, broken]],
    ])("evaluates types that own Jobs and ignores others, if they come %s their Jobs", async (_, objects) => {
      expect(await found(objects)).toEqual({
        objects: { jobs: 1, pods: 0, runs: 1 },
        findings: ["owner-status Run run", "job-failed Job apply"],
        notes: [expect.stringMatching(/: there are no pods/)],
      });
    });

    it("ignores objects that do not own a Job, and types with rules of their own", async () => {
      const ownerReferences = [
        { apiVersion: "apps/v1", kind: "Run", name: "run", uid: "uid-of-run", controller: true },
      ];
      const other = { ...failed, metadata: { ...failed.metadata, ownerReferences } };
      expect(await found([cluster, other])).toMatchObject({
        objects: { jobs: 1, pods: 0 },
        findings: ["job-failed Job apply"],
      });
      const text = "- {group: example.com, version: v1, kind: Run, resource: runs, ready: [Done]}";
      const ownerRules = fileOf(text, "owners.yaml");
      const report = await jobs(jsonList([cluster, failed]), "--owners", ownerRules, ...options);
      expect(JSON.parse(report.out)).toMatchObject({ objects: { runs: 1 }, findings: [{ check: "job-failed" }] });
    });

    it("warns about types beyond the maximum", async () => {
      const objects = Array.from({ length: 22 }, (_, index) => {
        const kind = `Kind${index + 1}`;
        const [reference] = ownerReferences;
        const metadata = {
          ...failed.metadata,
          name: `job-${index}`,
          uid: `uid-${index}`,
          ownerReferences: [{ ...reference, kind }],
        };
        return [
          { ...cluster, kind },
          { ...failed, metadata },
        ];
      });
      const { findings, notes } = await found(objects.flat());
      expect(findings.filter((line) => line.startsWith("owner-status"))).toHaveLength(20);
      expect(notes[0]).toMatch(
        /too many types control Jobs; these are not evaluated: Kind21\.example\.com, Kind22\.example\.com$/,
      );
    });

    it("fails if no object owns a Job", async () => {
      const { code, err } = await jobs(jsonList([bystander]), ...options);
      expect(code).toBe(1);
      expect(err).toContain("no Jobs or related objects");
    });
  });

  it("accepts a preset", async () => {
    expect((await jobs(DUMP, "--owners", "captf", "--at", AT)).code).toBe(0);
  });
});
