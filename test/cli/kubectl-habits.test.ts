import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { stringify } from "yaml";
import { main } from "../../src/cli/index.ts";
import { systemClock } from "../../src/library/base/index.ts";
import { apiVersionOf, type Resource, resources } from "../../src/library/kube/index.ts";
import { EmbeddedCluster } from "../../src/testing/index.ts";
import { fileOf } from "../cluster/sources/files.ts";
import { startSidecar } from "../sidecar/rig.ts";
import { memoryTerminal } from "./memory-terminal.ts";
import { kubeconfigText } from "../library/kube/temporary-files.ts";
import { runCommand } from "./run-command.ts";
import { forward, serve } from "./serve.ts";

const { jobs, pods, cronJobs, deployments, leases } = resources;
const OTHER_OWNER = { apiVersion: "example.com/v1", kind: "Run", name: "run", uid: "run", controller: true };
const GENEROUS = { timeout: 20_000, interval: 20 };

let cluster: EmbeddedCluster;
/** The paths that the API server was asked for. */
let requests: string[];

function run(line: string, terminal = memoryTerminal()) {
  return runCommand(line.split(" "), terminal);
}

/** Everything in it was written an hour ago. */
async function startCluster(): Promise<void> {
  const clock = { ...systemClock, now: () => systemClock.now() - 3_600_000 };
  cluster = await EmbeddedCluster.start({ http: true, clock, garbageCollector: false });
}

/** In `shop`, everything of team a has a problem, and nothing of team b. */
function fill(): void {
  const spec = { holderIdentity: "a", leaseDurationSeconds: 600, renewTime: new Date().toISOString() };
  cluster.objects.create(leases, { metadata: { name: "kube-controller-manager", namespace: "kube-system" }, spec });
  createJob("shop", "export", "a");
  createJob("shop", "import", "b");
  createJob("bank", "report", "a");
  for (const team of ["a", "b"]) {
    const metadata = { name: team, namespace: "shop", labels: { team } };
    cluster.objects.create(cronJobs, { metadata, spec: { schedule: "@daily", suspend: true }, status: {} });
    cluster.objects.create(deployments, { metadata, spec: {}, status: team === "a" ? {} : { observedGeneration: 1 } });
  }
}

function createJob(namespace: string, name: string, team: "a" | "b"): void {
  const startTime = new Date(cluster.clock.now() - 1_000_000).toISOString().replace(/\.\d+/, "");
  const job = { metadata: { name, namespace, labels: { team } }, spec: {}, status: { startTime, active: 1 } };
  const { uid } = cluster.objects.create(jobs, job).metadata;
  const ownerReferences = [{ apiVersion: "batch/v1", kind: "Job", name, uid, controller: true }];
  const state = team === "a" ? { waiting: { reason: "ImagePullBackOff" } } : { running: { startedAt: startTime } };
  cluster.objects.create(pods, {
    metadata: { name: `${name}-x`, namespace, labels: { "batch.kubernetes.io/job-name": name }, ownerReferences },
    spec: { nodeName: "node", containers: [{ name: "main" }] },
    status: { phase: team === "a" ? "Pending" : "Running", startTime, containerStatuses: [{ name: "main", state }] },
  });
}

/** The flag for a kubeconfig whose context has the namespace `shop`. A user with `onlyIn` may list nothing elsewhere. */
async function inCluster(onlyIn?: string): Promise<string> {
  requests = [];
  const server = await serve((request, response) => {
    const { url = "" } = request;
    requests.push(url);
    const isList = /^\/(api|apis\/[^/]+)\/v\w+\/\w/.test(url);
    if (onlyIn !== undefined && isList && !url.includes(`/namespaces/${onlyIn}/`)) {
      const status = { kind: "Status", code: 403, reason: "Forbidden", message: "forbidden" };
      response.writeHead(403, { "content-type": "application/json" }).end(JSON.stringify(status));
      return;
    }
    // The cluster's clock only backdates its objects.
    response.setHeader("date", new Date().toUTCString());
    forward(cluster.url, request, response);
  });
  const config = kubeconfigText({
    server,
    cluster: { "insecure-skip-tls-verify": true },
    context: { namespace: "shop" },
  });
  return `--kubeconfig=${fileOf(config)}`;
}

function inFile(more = ""): string {
  const types: readonly Resource[] = [jobs, pods, cronJobs, deployments, leases];
  const documents = types.flatMap((type) => {
    return cluster.objects
      .list(type)
      .map((object) => stringify({ apiVersion: apiVersionOf(type), kind: type.kind, ...object }));
  });
  const file = fileOf([...documents, more].join("\n---\n"), "dump.yaml");
  return `--filename=${file} --at=${new Date().toISOString()}`;
}

function watch(line: string) {
  const [terminal, stop] = [memoryTerminal(), new AbortController()];
  const code = main(line.split(" "), { terminal, signal: stop.signal });
  const sees = (pattern: RegExp): Promise<void> => expect.poll(() => terminal.stdout(), GENEROUS).toMatch(pattern);
  const end = async (): Promise<void> => {
    stop.abort();
    expect(await code).toBe(0);
  };
  return { terminal, sees, [Symbol.asyncDispose]: end };
}

afterEach(() => cluster[Symbol.asyncDispose]());

describe.each(["a cluster", "a file", "a sidecar"])("selecting Jobs and CronJobs in %s", (where) => {
  let source: string;
  beforeEach(async () => {
    if (where === "a sidecar") cluster = await EmbeddedCluster.start();
    else await startCluster();
    fill();
    if (where !== "a sidecar") return void (source = where === "a file" ? inFile() : await inCluster());
    const sidecar = await startSidecar(cluster);
    await cluster.settle({ advance: 5_000 });
    source = `--sidecar=${sidecar.urls.status}`;
    expect((await sidecar.get("status", "/api/v1/jobs?selector=a%20b")).status).toBe(400);
    return async () => await sidecar[Symbol.asyncDispose]();
  });

  it("applies -l and -n", async () => {
    const stuck = await run(`-n=shop jobs -l team=a --exit-code ${source}`);
    expect(stuck).toMatchObject({
      code: 10,
      out: expect.stringMatching(/\nshop +Job\/export .*\n\n[^]*\n0 of 1 Job healthy\.\n/) as string,
    });
    const healthy = await run(`-n=shop jobs -l team=b --exit-code ${source}`);
    expect(healthy).toMatchObject({
      code: 0,
      out: expect.stringMatching(/^No stuck Jobs found: 1 of 1 Job healthy\./) as string,
    });
    expect((await run(`jobs -l team!=b -o name ${source}`)).out.split("\n").toSorted()).toEqual([
      "",
      "job.batch/export",
      "job.batch/report",
    ]);
    expect((await run(`cronjobs -l team=b -o name ${source}`)).out).toBe("cronjob.batch/b\n");
  });

  it("says that a selector matches nothing", async () => {
    const message = "No Jobs match the selector team=c in namespace shop.\n";
    const line = `jobs -n shop -l team=c ${source}`;
    expect(await run(line)).toMatchObject({ code: 0, out: expect.stringContaining(message) as string });
    expect(await run(`${line} -o name --exit-code`)).toEqual({
      code: 1,
      out: "",
      err: expect.stringContaining(message) as string,
    });
    expect((await run(`${line} -o json`)).err).toContain(message);
    expect((await run(`cronjobs -l team=c ${source}`)).out).toContain("No CronJobs match the selector team=c.\n");
  });

  it("describes one Job", async () => {
    const { code, out } = await run(`jobs --exit-code job/export ${source}`);
    expect(code).toBe(10);
    expect(out).toMatch(
      /^Name: +export\nNamespace: +shop\nStatus: +stuck\nPods: +1 active of 1 wanted, 0 succeeded, 0 failed\nTimeline:\n/,
    );
    expect(out).toMatch(
      /ago +Start of image-pull\n[^]*Evidence:\n +Pod shop\/export-x: [^]*Next:\n +1\. .*\n +kubectl -n shop /,
    );
    expect(out).not.toContain("report");
    const healthy = await run(`jobs --exit-code import ${source}`);
    expect(healthy).toMatchObject({
      code: 0,
      out: expect.stringMatching(
        /Status: +running\n[^]*ago +Started\n[^]*\nJob import is still running .* looks healthy/,
      ) as string,
    });
  });

  it("fails for a Job that does not exist", async () => {
    expect(await run(`jobs export -n bank ${source}`)).toEqual({
      code: 1,
      out: "",
      err: "error: Job export not found in namespace bank: check the name, or use -A\n",
    });
  });
});

describe("kubectl's habits", () => {
  beforeEach(async () => {
    await startCluster();
    fill();
  });

  it.each([
    [
      "jobs -n shop -o wide",
      /^NAMESPACE +OBJECT +STATUS +AGE +CHECK +REASON +OWNER +SINCE +WHY\nshop +Job\/export .* ImagePullBackOff +<none> +\d{4}-/,
    ],
    ["jobs --no-headers", /^(\w+ +Job\/(export|report) +warning .*\n){2}$/],
    ["jobs -n=shop -o=name", /^job\.batch\/export\n$/],
    ["jobs Job/export -o name", /^job\.batch\/export\n$/],
    ["jobs job.batch/import -o json", /"name": "import",\n +"owner": null,\n +"state": "running"/],
    ["cronjobs -o wide", /^NAMESPACE .* NEXT +LAST RUN +TIME ZONE +SCHEDULE\nshop +a +suspended .* @daily\n/],
    ["cronjobs --no-headers", /^shop +a .*\nshop +b .*\n$/],
    [
      "controllers -o wide",
      /^CONTROLLER .* OBJECTS +LAST ANSWER +PROGRAM +RESOURCES +WHY\ndeployment +\w+ +1 .* 2 .* deployments\.apps /,
    ],
    ["controllers -o name", /^deployment\n([a-z-]+\n)+$/],
    ["controllers -l team=a --no-headers", /^deployment +(critical|warning) +1 .*\n$/],
    ["controllers -l team=b --no-headers", /^deployment +(ok|idle) +0\b.*\n$/],
    ["controllers -l team=c", /^No objects of a known controller match the selector team=c\. 1 type checked/],
  ])("stalewatch %s", async (line, out) => {
    expect(await run(`${line} ${inFile()}`)).toMatchObject({ code: 0, out: expect.stringMatching(out) as string });
  });

  it("selects the objects of controllers in a cluster", async () => {
    const line = `controllers --exit-code ${await inCluster()} -l`;
    const results = await Promise.all(["a", "b", "c"].map((team) => run(`${line} team=${team}`)));
    expect(results.map(({ code }) => code)).toEqual([10, 0, 1]);
    expect(results[0]?.err).toMatch(/^note: --selector leaves out the Job and CronJob controllers/);
  });

  it("describes the Job of each namespace with that name", async () => {
    createJob("bank", "export", "b");
    expect((await run(`jobs export ${inFile()}`)).out).toMatch(
      /Namespace: +bank\nStatus: +running\n[^]*Namespace: +shop\nStatus: +stuck\n/,
    );
  });

  it("gives no all-clear for a failed Job that a later run has replaced", async () => {
    const runs = Object.entries({ old: "Failed", new: "Complete" }).map(([name, type], index) => {
      const at = `2026-01-0${index + 1}T00:00:00Z`;
      const status = { startTime: at, conditions: [{ type, status: "True", reason: "Why", lastTransitionTime: at }] };
      const names = { name: `run-${name}`, generateName: "run-", namespace: "shop", uid: name };
      const metadata = { ...names, creationTimestamp: at, ownerReferences: [OTHER_OWNER] };
      return stringify({ apiVersion: "batch/v1", kind: "Job", metadata, spec: {}, status });
    });
    const source = inFile(runs.join("---\n"));
    const { code, out } = await run(`jobs run-old --exit-code ${source}`);
    expect(code).toBe(10);
    expect(out).toMatch(
      /Owner: +Run\/run\nStatus: +failed\nFailure: +Why\n[^]*\nThe Job failed, but there is no finding/,
    );
    expect((await run(`jobs run-new --exit-code ${source}`)).code).toBe(0);
  });

  it("does not exit with 0 if a Job cannot be read", async () => {
    const damaged = "kind: Job\nmetadata: {name: lost\n";
    expect((await run(`jobs -l team=b --exit-code ${inFile()}`)).code).toBe(0);
    expect((await run(`jobs -l team=b --exit-code ${inFile(damaged)}`)).code).toBe(1);
    expect((await run(`jobs -n other --exit-code ${inFile(damaged)}`)).code).toBe(1);
    expect((await run(`jobs lost ${inFile(damaged)}`)).err).toContain(
      "error: Job lost not found, but it may be among the objects that were not read",
    );
    cluster.forbid({ verb: "list", resource: "pods" });
    const { code, out } = await run(`jobs import --exit-code ${await inCluster()}`);
    expect(code).toBe(1);
    expect(out).toMatch(
      /Status: +unknown\n[^]*Cannot determine whether the Job has a problem\.\n\nNot read: pods\.\n$/,
    );
  });

  it("prints no name that would be several arguments of kubectl", async () => {
    const metadata = { name: "x --all", namespace: "odd", uid: "x" };
    const cronJob = JSON.stringify({ apiVersion: "batch/v1", kind: "CronJob", metadata, spec: { schedule: "@daily" } });
    const { out, err } = await run(`cronjobs -n odd -o name ${inFile(cronJob)}`);
    expect(out).toBe("");
    expect(err).toContain('warning: skipped "cronjob.batch/x --all", which is not a valid name');
  });

  it.each([
    ["jobs -l a=(", 'invalid --selector "a=(": write it as'],
    ["jobs export -l a", "--selector cannot be used with a name"],
    ["jobs shop/cronjob/a", '"shop/cronjob/a" is not the name of a Job'],
    ["cronjobs job/a", '"job/a" is not the name of a CronJob'],
    ["jobs --token Bearer s3cret", "unexpected argument, which may be a credential"],
    ["jobs dump.yaml", "dump.yaml looks like a file: use -f dump.yaml"],
    ["jobs a b", "unexpected argument b: see stalewatch jobs --help"],
    ["jobs -w -f x", "--watch cannot be used with --filename"],
    ["jobs -w --logs", "--watch cannot be used with --logs"],
    ["cronjobs -w --sidecar x", "--watch cannot be used with --sidecar"],
    ["controllers -w --exit-code", "--watch cannot be used with --exit-code"],
    ["controllers -l a --sidecar x", "--selector cannot be used with --sidecar"],
    ["-n shop", "no command"],
    ["jobs -n --token=s3cret", "--namespace requires a value"],
    ["cronjobs --token Bearer s3cret", "unexpected argument, which may be a credential"],
    ["tune --prometheus-header Authorization: Bearer s3cret", "unexpected argument, which may be a credential"],
  ])("rejects %s", async (line, message) => {
    expect(await run(line)).toEqual({ code: 2, out: "", err: expect.stringContaining(`error: ${message}`) as string });
  });

  describe("for a user with one namespace", () => {
    const NOTE = "note: you cannot read all namespaces: showing only shop, the namespace of your context\n";

    it.each(["jobs", "cronjobs", "controllers"])("%s shows that of the context", async (command) => {
      const limited = await run(`${command} -o json ${await inCluster("shop")}`);
      expect(limited).toMatchObject({ code: 0, err: expect.stringContaining(NOTE) as string });
      expect(JSON.parse(limited.out)).toMatchObject({ namespaces: ["shop"] });
      expect(limited.out).toMatch(/"namespace": "shop"/);
      const unlimited = await run(`${command} -o json ${await inCluster()}`);
      expect(unlimited.err).toBe("");
      expect(JSON.parse(unlimited.out)).not.toHaveProperty("namespaces");
    });

    it.each([
      ["jobs", 1],
      ["jobs -n shop", 0],
      ["controllers", 1],
      ["controllers -n shop", 0],
    ])("%s --exit-code exits with %i if nothing is wrong there", async (line, code) => {
      expect(await run(`${line} -l team=b --exit-code ${await inCluster("shop")}`)).toMatchObject({ code });
    });

    it.each([
      ["-A", "shop", /^error: list jobs.* ClusterRole: \{.*\}\n$/],
      ["--all", "bank", /^error: list jobs.*, or select a namespace with --namespace\n$/],
    ])("jobs %s fails if the user may read only %s", async (flag, namespace, err) => {
      expect(await run(`jobs ${flag} ${await inCluster(namespace)}`)).toEqual({
        code: 1,
        out: "",
        err: expect.stringMatching(err) as string,
      });
    });
  });

  it("shows the progress of a long list only on the standard error of a terminal", async () => {
    const spec = { schedule: "@daily", suspend: true };
    for (let i = 0; i < 500; i++)
      cluster.objects.create(cronJobs, { metadata: { name: `c${i}`, namespace: "shop" }, spec });
    const line = `cronjobs -o name ${await inCluster()}`;
    const [piped, watched] = [await run(line), await run(line, { ...memoryTerminal(), interactive: true })];
    expect(piped.err).toBe("");
    expect(watched.out).toBe(piped.out);
    const lines = watched.err.split("\r\u001b[K");
    expect(lines).toContainEqual(expect.stringMatching(/^Reading the cluster.*\b500 cronjobs/));
    expect(lines.at(-1)).toBe("");
  });

  describe("--watch", () => {
    it("prints the changes of Jobs, CronJobs and controllers without listing them again", async () => {
      const source = await inCluster();
      await using ofJobs = watch(`jobs -w -n shop -l team=a ${source}`);
      await using ofJob = watch(`jobs -w export ${source}`);
      await using ofCronJobs = watch(`cronjobs -w -l team=a ${source}`);
      await using ofControllers = watch(`controllers -w -l team=a ${source}`);
      await ofJobs.sees(/^NAMESPACE .*\nshop +Job\/export +warning .*\n$/);
      await ofJob.sees(/^Name: +export\n/);
      await ofCronJobs.sees(/^NAMESPACE .*\nshop +a +suspended .*\n$/);
      await ofControllers.sees(/^CONTROLLER .*\ndeployment +warning .*\n$/);
      requests = [];
      cluster.objects.delete(jobs, "shop/export");
      cluster.objects.delete(cronJobs, "shop/a");
      cluster.objects.patch(deployments, "shop/a", { status: { observedGeneration: 1 } });
      await ofJobs.sees(/\nshop +Job\/export +cleared .*\n$/);
      await ofJob.sees(/\n\nJob export not found\.\n$/);
      await ofCronJobs.sees(/\nshop +a +gone .*\n$/);
      await ofControllers.sees(/\ndeployment +ok .*\n$/);
      expect(
        requests.filter((url) => /\/(jobs|cronjobs|pods|deployments)\?/.test(url) && !/watch=|limit=1\b/.test(url)),
      ).toEqual([]);
      expect(ofJobs.terminal.stderr() + ofCronJobs.terminal.stderr()).toBe("");
    }, 60_000);

    it("uses the namespace of a user who may read no other", async () => {
      await using watching = watch(`jobs -w -o name ${await inCluster("shop")}`);
      await watching.sees(/^job\.batch\/export\n$/);
      expect(watching.terminal.stderr()).toContain("showing only shop");
    }, 60_000);

    it("evaluates Jobs before its first report, also without leases and with slow events", async () => {
      cluster.forbid({ resource: "leases" });
      cluster.faults.slowRequests({ match: { resource: "events" }, ms: 100 });
      await using watching = watch(`jobs -w -n shop -o json --request-timeout=10m ${await inCluster()}`);
      await watching.sees(/^\}/m);
      expect(watching.terminal.stdout().split(/^\}/m)[0]).toContain('"check": "image-pull"');
    }, 60_000);

    it("says at once what it cannot read", async () => {
      cluster.forbid({ resource: "pods" });
      await using watching = watch(`jobs -w --request-timeout=10m ${await inCluster()}`);
      expect(await watching.terminal.whenErr(/Watching/)).toMatch(
        /^Cannot determine whether Jobs are stuck.* Not read: pods\./,
      );
    }, 60_000);

    it("says when it may no longer watch", async () => {
      const source = await inCluster();
      await using ofJob = watch(`jobs -w import -n shop ${source}`);
      await using ofCronJobs = watch(`cronjobs -w ${source}`);
      await using ofControllers = watch(`controllers -w ${source}`);
      const all = [ofJob, ofCronJobs, ofControllers];
      await Promise.all(all.map(({ sees }) => sees(/\n/)));
      cluster.forbid({ resource: "jobs" });
      cluster.faults.breakWatches(jobs);
      for (const { terminal } of [ofJob, ofCronJobs])
        await expect.poll(() => terminal.stderr(), GENEROUS).toMatch(/warning: .*jobs.* is not up to date/);
      await ofControllers.sees(/\njob +unknown /);
      await ofJob.sees(/Cannot determine whether the Job has a problem/);
    }, 60_000);

    it("fails if it has nothing to watch", async () => {
      const source = await inCluster();
      expect(await run(`jobs -w missing ${source}`)).toMatchObject({
        code: 1,
        err: expect.stringContaining("Job missing not found") as string,
      });
      cluster.forbid({ resource: "jobs" });
      expect(await run(`jobs -w ${source}`)).toMatchObject({
        code: 1,
        err: expect.stringMatching(/^error: list jobs/) as string,
      });
    });
  });
});
