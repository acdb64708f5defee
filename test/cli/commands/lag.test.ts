import { describe, expect, it, vi } from "vitest";
import { parse } from "yaml";
import type { CachesReport, CacheView, DelayView } from "../../../src/library/status/index.ts";
import type { TargetView } from "../../../src/lag/targets/index.ts";
import { STATES } from "../../../src/cli/lag-summary.ts";
import { resources } from "../../../src/library/kube/index.ts";
import { EmbeddedCluster } from "../../../src/testing/index.ts";
import { fileOf } from "../../cluster/sources/files.ts";
import { FakeTarget } from "../../sidecar/fake-target.ts";
import { startSidecar } from "../../sidecar/rig.ts";
import { MetricsServer } from "../../lag/targets/metrics-server.ts";
import { memoryTerminal } from "../memory-terminal.ts";
import { runCommand } from "../run-command.ts";
import { serve } from "../serve.ts";

const AT = "2026-01-02T03:04:05.000Z";

function cache(more: Partial<CacheView>): CacheView {
  return {
    target: "kcm",
    name: "kube-controller-manager",
    group: "",
    version: "v1",
    resource: "pods",
    storeResourceVersion: "1234",
    headResourceVersion: "1300",
    state: "fresh",
    lagLowerBoundSeconds: 0,
    lagUpperBoundSeconds: 3.41,
    unsyncedSeconds: null,
    eventsBehind: 0,
    observedAt: AT,
    confirmedBy: "probe",
    confirmedSecondsAgo: 3.4,
    message: null,
    history: [],
    ...more,
  };
}

const nothing = { lagLowerBoundSeconds: null, lagUpperBoundSeconds: null, eventsBehind: null, confirmedBy: null };
const unknown = { ...nothing, state: "unknown", confirmedSecondsAgo: null } as const;
const late = { state: "lagging", eventsBehind: 7, lagLowerBoundSeconds: 41.93, lagUpperBoundSeconds: 43.2 } as const;

const NOT_FOUND = { status: 404, body: { error: { code: "NOT_FOUND" } } };

/** Serves this as the caches of a sidecar. By default it has no route for targets, like a controller that is built with the library. */
function sidecarWith(report: unknown, targets: { status: number; body: unknown } = NOT_FOUND): Promise<string> {
  return serve((request, response) => {
    const { status, body } = request.url === "/api/v1/caches" ? { status: 200, body: report } : targets;
    response.writeHead(status).end(JSON.stringify(body));
  });
}

function run(argv: readonly string[], { interactive = false, until }: { interactive?: boolean; until?: RegExp } = {}) {
  const terminal = { ...memoryTerminal(), interactive };
  const stop = new AbortController();
  if (until) void terminal.whenErr(until).then(() => stop.abort());
  return runCommand(["lag", ...argv], terminal, stop.signal);
}

async function lag(caches: readonly CacheView[], delays: readonly DelayView[] = [], ...argv: readonly string[]) {
  const report: CachesReport = { at: AT, caches, delays, lateRequeues: [] };
  return run(["--sidecar", await sidecarWith(report), ...argv]);
}

describe("stalewatch lag --sidecar", () => {
  it("prints a row per cache with --all, the most urgent first", async () => {
    const message = "the API server does not serve widgets";
    const { code, err, out } = await lag(
      [
        cache({}),
        cache({ group: "batch", resource: "jobs", ...late }),
        cache({
          group: "apps",
          resource: "deployments",
          ...late,
          lagLowerBoundSeconds: 125,
          lagUpperBoundSeconds: null,
        }),
        cache({ resource: "widgets", ...unknown, message }),
        cache({ target: "self", name: "stalewatch", resource: "nodes", ...nothing, state: "stopped" }),
        cache({ resource: "services", lagLowerBoundSeconds: 0.87, lagUpperBoundSeconds: 0.87 }),
      ],
      [],
      "--all",
    );
    expect({ code, err }).toEqual({ code: 0, err: "" });
    expect(out).toBe(`TARGET   NAME                      RESOURCE           STATE     LAG         MISSED      WHY
kcm      kube-controller-manager   deployments.apps   lagging   >=2m5s      7           the lag exceeds --lag-budget
kcm      kube-controller-manager   jobs.batch         lagging   41-44s      7           the lag exceeds --lag-budget
kcm      kube-controller-manager   widgets            unknown   <unknown>   <unknown>   ${message}
self     stalewatch                nodes              stopped   <unknown>   <unknown>   its informer has stopped, or its process is a standby
kcm      kube-controller-manager   services           fresh     0.8-0.9s    0
kcm      kube-controller-manager   pods               fresh     0-3.5s      0

2 of 6 caches are stale: 2 lagging in kcm, 1 unknown in kcm, 1 stopped, 2 fresh. Covers kcm and Stalewatch itself.
`);
  });

  it.each([
    ["a Manager", NOT_FOUND, "controller", "the controller"],
    ["a sidecar", { status: 200, body: { targets: [] } }, "stalewatch", "Stalewatch itself"],
  ])("names the own caches of %s", async (_, targets, name, process) => {
    const caches = [cache({ target: "self", name: "stalewatch", ...late })];
    const { out } = await run(["--sidecar", await sidecarWith({ at: AT, caches, delays: [] }, targets)]);
    expect(out).toMatch(new RegExp(`^self +${name} +pods`, "m"));
    expect(out).toContain(`1 of 1 cache is stale: 1 lagging in ${process}. Covers only ${process}.\n`);
  });

  it("only counts healthy caches, and gives each of their limits one note", async () => {
    const message = "a proxy prevents an upper bound";
    const following = [null, message, message].map((why) => cache({ state: "following", message: why }));
    const secrets = ["kcm", "other"].map((target) => cache({ target, resource: "secrets", ...unknown }));
    const caches = [cache({ target: "self" }), cache({}), ...following, ...secrets];
    expect(await lag(caches, [], "--exit-code")).toEqual({
      code: 0,
      out: "No stale caches found: 2 fresh, 3 following. Covers kcm and Stalewatch itself.\n",
      err: `note: the lag of secrets in kcm and other is not measured: Stalewatch never reads Secrets\nnote: ${message}\n`,
    });
    expect((await lag(caches, [], "--all")).out).not.toContain(message);
    expect(JSON.parse((await lag(caches, [], "-o", "json")).out)).toMatchObject({ caches });
  });

  it.each(STATES)("says why a cache is %s, unless it is fresh", async (state) => {
    const { out } = await lag([cache({ state })], [], "--all");
    expect(/3\.5s +0 +\w/.test(out)).toBe(state !== "fresh");
  });

  it("prints a reason once if many unknown caches share it", async () => {
    const types = ["pods", "nodes", "services", "configmaps"];
    const caches = [
      cache({ target: "self" }),
      ...types.map((resource) => cache({ resource, ...unknown, message: "why" })),
    ];
    expect((await lag(caches)).out)
      .toBe(`TARGET   NAME                      RESOURCE   STATE     LAG         MISSED      WHY
kcm      kube-controller-manager   4 types    unknown   <unknown>   <unknown>   why

Use --all to list each resource type.

Cannot determine whether caches are stale: 4 unknown in kcm, 1 fresh. Covers kcm and Stalewatch itself.
`);
    expect((await lag(caches, [], "--all")).out).not.toContain("4 types");
  });

  it("gives caches one row if a late API server affects them in the same way", async () => {
    const types = ["pods", "nodes", "services", "configmaps"];
    const waiting = { ...unknown, message: "the API server is behind" };
    const ofController = types.map((resource) => cache({ resource, ...waiting }));
    const ofServer = types.map((resource, index) => {
      const bounds = { lagLowerBoundSeconds: 35 + index, lagUpperBoundSeconds: 50 + index, eventsBehind: null };
      return cache({ target: "apiserver", name: "watch-cache", resource, state: "lagging", ...bounds });
    });
    const { out } = await lag([cache({ resource: "jobs", ...late }), ...ofController, ...ofServer]);
    expect(out).toBe(`TARGET      NAME                      RESOURCE   STATE     LAG         MISSED      WHY
apiserver   watch-cache               4 types    lagging   35-53s      <unknown>   the lag exceeds --lag-budget
kcm         kube-controller-manager   jobs       lagging   41-44s      7           the lag exceeds --lag-budget
kcm         kube-controller-manager   4 types    unknown   <unknown>   <unknown>   ${waiting.message}

Use --all to list each resource type.
The API server is behind etcd, so restarting controllers does not help. Next: stalewatch explain StalewatchApiServerStale

5 of 9 caches are stale: 5 lagging in kcm and the API server, 4 unknown in kcm. Covers kcm and the API server.
`);
  });

  it.each([
    [130, "<=2m10s"],
    [null, "<unknown>"],
  ])("shows no lag of 0 for a stalled cache with selectors and the upper bound %s", async (upper, text) => {
    const { out } = await lag([cache({ state: "stalled", lagUpperBoundSeconds: upper, eventsBehind: null })]);
    expect(out).toContain(`stalled   ${text} `);
  });

  it("points to stalewatch controllers if no other controller has a lag in seconds", async () => {
    const own = cache({ target: "self" });
    expect((await lag([own, cache(unknown)])).err).toMatch(/^note: stalewatch controllers .*\n$/);
    expect((await lag([own, cache({})])).err).toBe("");
  });

  it("prints the delays of controllers", async () => {
    const percentiles = {
      p50: { lowerBoundSeconds: 0, upperBoundSeconds: 1 },
      p90: { lowerBoundSeconds: 2, upperBoundSeconds: 4 },
      p99: { lowerBoundSeconds: 69.2, upperBoundSeconds: 74 },
    };
    const about = { group: "batch", version: "v1", resource: "jobs", percentiles };
    const { out } = await lag([], [{ delay: "job_start", ...about, count: 12 }]);
    expect(out).toBe(`DELAY                    RESOURCE     COUNT   P50    P90    P99
Job created -> started   jobs.batch   12      0-1s   2-4s   1m9s-1m14s

No caches found.
`);
  });

  it("prints the whole report in JSON and YAML", async () => {
    const report = { at: AT, caches: [cache({ ...late, more: 1 } as object)], delays: [] };
    const server = await sidecarWith(report);
    const printed = { ...report, conclusion: "problem", unknowns: [] };
    expect(JSON.parse((await run(["--sidecar", server, "-o", "json"])).out)).toEqual(printed);
    expect(parse((await run(["--sidecar", server, "-o", "yaml"])).out)).toEqual(printed);
  });

  it.each([
    [10, "lagging"],
    [10, "stalled"],
    [1, "rewind"],
    [1, "unknown"],
    [0, "stopped"],
    [0, "following"],
    [0, "fresh"],
  ] as const)("exits with %i if a cache is %s, with --exit-code", async (code, state) => {
    expect(await lag([cache({}), cache({ state })], [], "--exit-code")).toMatchObject({ code });
    expect(await lag([cache({}), cache({ state })])).toMatchObject({ code: 0 });
  });

  it("exits with 1 for unknown caches of its own only if no cache is known", async () => {
    const own = cache({ target: "self", ...unknown });
    expect(await lag([own, cache({})], [], "--exit-code")).toMatchObject({ code: 0 });
    expect(await lag([own], [], "--exit-code")).toMatchObject({ code: 1 });
  });

  it("escapes control characters in names", async () => {
    const { out } = await lag([cache({ name: "\u001b[31mred", ...unknown, message: "\u001b[2J and " })]);
    expect(out).not.toContain("\u001b");
    expect(out).toContain("\\x1b[31mred");
  });

  it.each([
    ["--for", "5s"],
    ["--watch-resource", "v1/configmaps"],
    ["-n", "shop"],
    ["-A"],
    ["--lag-budget", "5s"],
    ["--kubeconfig", "x"],
    ["--target", "kcm=http://127.0.0.1:1"],
  ])("rejects flags that have no effect on a sidecar: %s", async (...argv) => {
    const { code, err } = await lag([], [], ...argv);
    expect(code).toBe(2);
    expect(err).toMatch(/^error: --sidecar cannot be used with --[\w-]+: see stalewatch lag --help\n$/);
  });

  it("fails if the server is not a sidecar", async () => {
    const server = await sidecarWith({ at: AT, findings: [] });
    const { code, err } = await run(["--sidecar", server]);
    expect({ code, err }).toEqual({
      code: 1,
      err: `error: ${server} is not a Stalewatch sidecar: no caches in the response: check --sidecar\n`,
    });
  });
});

async function withTarget(more: Partial<TargetView>, caches: readonly CacheView[], argv = ["--exit-code"]) {
  const targets = [{ name: "orders", up: true, message: null, remedy: null, leader: null, caches: 0, ...more }];
  const server = await sidecarWith({ at: AT, caches, delays: [] }, { status: 200, body: { targets } });
  return run(["--sidecar", server, ...argv]);
}

describe("stalewatch lag --sidecar --exit-code", () => {
  const own = cache({ target: "self" });
  const MISSING = "Other controllers' lag can't be measured in seconds";
  const failed = { up: false, message: "timed out", remedy: "check it" };

  it.each([
    [1, failed, "warning: the sidecar cannot scrape target orders: timed out: check it\n"],
    [1, { up: null }, "warning: target orders has not responded to its first scrape yet\n"],
    [1, { leader: false }, "warning: target orders is a standby, and its leader is not measured: add a target for"],
  ])("exits with %i for a target with %j, and does not blame missing versions", async (code, target, line) => {
    const result = await withTarget(target, [own]);
    expect(result).toMatchObject({ code, err: expect.stringContaining(line) });
    expect(result.out).toMatch(/: 1 fresh\. Covers only Stalewatch itself\. Not measured: orders\.\n$/);
    expect(result.out + result.err).not.toContain("cacheversions.go");
  });

  it("points to the recipe if a target has no versions", async () => {
    expect(await withTarget({}, [own])).toEqual({
      code: 1,
      out: expect.stringContaining(MISSING),
      err: expect.stringMatching(/^warning: target orders can't be measured in seconds: .*examples\/cacheversions\.go/),
    });
  });

  const kcm = { name: "kcm", up: true, message: null, leader: true, leases: ["kube-controller-manager"], caches: 1 };
  const standby = { leader: false, leases: kcm.leases };
  const secrets = cache({ target: "orders", resource: "secrets", ...unknown });

  it.each([
    [1, "exports no versions", {}, []],
    [1, "caches only Secrets", { caches: 1 }, [secrets]],
    [0, "caches more than Secrets", { caches: 2 }, [secrets, cache({ target: "orders" })]],
    [0, "is its standby", standby, []],
    [0, "is its standby, with caches", { ...standby, caches: 1 }, [cache({ target: "orders", state: "stopped" })]],
    [1, "is the standby of another program", { ...standby, leases: ["orders"] }, []],
  ])("exits with %i if one target is fine, and another %s", async (code, _, more, caches) => {
    const targets = [kcm, { name: "orders", up: true, message: null, leader: null, caches: 0, ...more }];
    const report = { at: AT, caches: [own, cache({}), ...caches], delays: [] };
    const result = await run([
      "--sidecar",
      await sidecarWith(report, { status: 200, body: { targets } }),
      "--exit-code",
    ]);
    expect(result.code).toBe(code);
    expect(result.out).toMatch(
      code === 0 ? /^No stale caches found/m : /^Cannot determine .* Not measured: orders\.$/m,
    );
  });

  it.each([
    [["runner"], ["stalewatch"], ["runner"]],
    [["runner", "cleaner"], ["stalewatch"], ["cleaner,runner"]],
    [["runner"], ["stalewatch", "stalewatch:shop"], ["runner", "runner:shop"]],
    [
      ["runner", "cleaner"],
      ["stalewatch", "stalewatch:shop"],
      ["orders", "orders:shop"],
    ],
    [["runner"], ["stalewatch-like"], ["stalewatch-like"]],
  ])("with the controllers %j, lists the caches %j of the library as %j", async (controllers, names, shown) => {
    const staleSyncSkips = controllers.map((controller) => ({ controller, group: "", resource: "pods", total: 0 }));
    const caches = names.map((name) => cache({ target: "orders", name, ...late }));
    const { out } = await withTarget({ staleSyncSkips, caches: names.length }, caches);
    expect(Array.from(out.matchAll(/^orders +(\S+)/gm), ([, name]) => name)).toEqual(shown);
    const { out: json } = await withTarget({ staleSyncSkips }, caches, ["-o", "json"]);
    expect(JSON.parse(json)).toMatchObject({ caches });
  });

  it("lets a stale cache win over a failed scrape, and fails only with the flag", async () => {
    expect(await withTarget(failed, [cache({})])).toMatchObject({ code: 1 });
    expect(await withTarget(failed, [cache(late)])).toMatchObject({ code: 10 });
    expect(await withTarget(failed, [cache({})], [])).toMatchObject({ code: 0 });
  });

  it("exits with 1 if the sidecar does not list its targets", async () => {
    const server = await sidecarWith({ at: AT, caches: [cache({})], delays: [] }, { status: 403, body: "denied" });
    const err = expect.stringMatching(/^warning: cannot list the sidecar's targets: .*403/);
    expect(await run(["--sidecar", server, "--exit-code"])).toMatchObject({ code: 1, err });
    expect(await run(["--sidecar", server])).toMatchObject({ code: 0, err });
  });

  it.each([
    [0, "follows its type", 300],
    [1, "follows its type for a minute, and then stands still for four", 60],
  ])("exits with %i if a cache of unknown scope %s", async (code, _, followsSeconds) => {
    await using cluster = await EmbeddedCluster.start();
    const write = (name: string) =>
      cluster.objects.create(resources.configMaps, { metadata: { name } }).metadata.resourceVersion;
    const target = new FakeTarget(cluster.clock);
    const store = target.store({ name: "orders", resource: "configmaps", value: write("first") });
    await using sidecar = await startSidecar(cluster, { targets: [target.as("orders")] });
    for (let second = 0; second < 300; second += 1) {
      const version = write(`at-${second}`);
      if (second < followsSeconds) store.value = version;
      await cluster.settle({ advance: 1_000 });
    }
    const result = await run([`--sidecar=${sidecar.urls.status}`, "--exit-code"]);
    expect(result.code).toBe(code);
    expect(/^orders .* configmaps +unknown .* it is missing changes from the last [34]m/m.test(result.out)).toBe(
      code === 1,
    );
  });

  it("counts a lagging API server as stale, but not as a controller with versions", async () => {
    expect(await lag([own, cache({ ...late, target: "apiserver", name: "watch-cache" })], [], "--exit-code")).toEqual({
      code: 10,
      out: expect.stringContaining(MISSING),
      err: expect.stringMatching(/^note: stalewatch controllers .*\n$/),
    });
    const informer = cache({ ...late, target: "apiserver", name: "kube-apiserver" });
    expect(await lag([own, informer], [], "--exit-code")).toMatchObject({ code: 10, err: "" });
  });
});

describe("stalewatch lag", () => {
  it("measures caches like a sidecar, and shows its progress on a terminal", async () => {
    await using cluster = await EmbeddedCluster.start({ http: true });
    const creationTimestamp = new Date(Date.now() - 60_000).toISOString();
    cluster.objects.create(resources.jobs, {
      metadata: { name: "a", namespace: "shop", creationTimestamp },
      status: { startTime: new Date().toISOString() },
    });
    const kubeconfig = fileOf(cluster.kubeconfig());
    const watch = ["--watch-resource", "v1/configmaps", "--watch-resource", "v1/nothings"];
    const target = ["--target", `me=${cluster.url}/metrics`];
    const argv = ["--kubeconfig", kubeconfig, "--for", "1h", ...watch, ...target, "-o", "json"];
    const { code, out, err } = await run(argv, { interactive: true, until: /: 5 of 5 caches known/ });
    const report = JSON.parse(out) as CachesReport;
    expect(code).toBe(0);
    expect(report.caches.map(({ resource, state }) => [resource, state])).toEqual([
      ["jobs", "fresh"],
      ["pods", "fresh"],
      ["cronjobs", "fresh"],
      ["leases", "fresh"],
      ["configmaps", "fresh"],
    ]);
    for (const { lagLowerBoundSeconds, lagUpperBoundSeconds } of report.caches) {
      expect(lagLowerBoundSeconds).toBe(0);
      expect(lagUpperBoundSeconds).toBeGreaterThan(0);
    }
    expect(report.delays).toMatchObject([{ delay: "job_start", count: 1 }]);
    expect(err).not.toContain("without --target");
    expect(err).toContain("Measuring for 1h: 0 of 4 caches known");
    expect(err).toMatch(/warning: cannot cache nothings\.v1: the API server does not serve nothings\.v1/);
    expect(err).toMatch(/^warning: cannot scrape target me: .*404/m);
  });

  it("says at once that it measures only itself, and how long it takes if it does not run on a terminal", async () => {
    await using cluster = await EmbeddedCluster.start({ http: true });
    const kubeconfig = fileOf(cluster.kubeconfig());
    const { code, err } = await run(["--kubeconfig", kubeconfig, "--for", "1h"], { until: /./ });
    expect(code).toBe(0);
    expect(err).toMatch(/^note: without --target .* only Stalewatch's own caches\nMeasuring for 1h\n/);
  });

  it("explains why other controllers have no lag in seconds", async () => {
    await using cluster = await EmbeddedCluster.start({ http: true });
    await using old = await MetricsServer.start('workqueue_depth{name="job"} 0\n');
    await using empty = await MetricsServer.start('{"status":"success","data":{"result":[]}}');
    const kubeconfig = fileOf(cluster.kubeconfig());
    const argv = [`--kubeconfig=${kubeconfig}`, `--target=old=${old.url.href}`, `--prometheus=${empty.url.origin}`];
    await expect
      .poll(() => run(argv, { interactive: true, until: /: 4 of 4 caches known/ }))
      .toMatchObject({
        out: expect.stringContaining("Other controllers' lag can't be measured in seconds"),
        err: expect.stringMatching(
          /target old can't be measured in seconds: kube-controller-manager 1\.37 and later.*\n.*has no cache versions: check that it scrapes/,
        ),
      });
  });

  it("cannot determine the lag of kube-controller-manager 1.34, which exports no versions", async () => {
    await using cluster = await EmbeddedCluster.start({ http: true });
    const leads = 'leader_election_master_status{name="kube-controller-manager"} 1\n';
    await using old = await MetricsServer.start(`${leads}workqueue_depth{name="deployment"} 889\n`);
    const kubeconfig = fileOf(cluster.kubeconfig());
    const argv = [`--kubeconfig=${kubeconfig}`, `--target=kcm=${old.url.href}`, "--exit-code"];
    await vi.waitFor(async () => {
      const { code, out, err } = await run(argv, { interactive: true, until: /: 4 of 4 caches known/ });
      expect(err).toMatch(/target kcm can't be measured in seconds: kube-controller-manager 1\.37 and later/);
      expect(out).toMatch(/^Cannot determine whether caches are stale: .* Not measured: kcm\.$/m);
      expect(out).not.toContain("no --target");
      expect(code).toBe(1);
    }, 30_000);
  });

  it.each([
    [true, "--probe-interval=5s"],
    [false, "--probe-interval=0"],
  ])("advises to measure longer only if that can give an upper bound: %s with %s", async (isAdvised, flag) => {
    await using cluster = await EmbeddedCluster.start({ http: true });
    const create = (name: string) => cluster.objects.create(resources.jobs, { metadata: { name, namespace: "shop" } });
    const { resourceVersion } = create("a").metadata;
    for (const name of ["b", "c"]) create(name);
    const labels = 'name="orders",group="batch",version="v1",resource="jobs"';
    await using idle = await MetricsServer.start(`informer_store_resource_version{${labels}} ${resourceVersion}\n`);
    const kubeconfig = fileOf(cluster.kubeconfig());
    const argv = [`--kubeconfig=${kubeconfig}`, `--target=orders=${idle.url.href}`, flag, "--output=json"];
    await vi.waitFor(async () => {
      const { out, err } = await run(argv, { interactive: true, until: / of 5 caches known/ });
      const unbounded = { target: "orders", lagLowerBoundSeconds: 0, lagUpperBoundSeconds: null };
      expect((JSON.parse(out) as CachesReport).caches).toContainEqual(expect.objectContaining(unbounded));
      expect(err.includes("--for 90s")).toBe(isAdvised);
    }, 30_000);
  });

  it.each(["--target=orders=", "--prometheus="])(
    "exits with 1 if %sURL fails or hangs, with --exit-code",
    async (flag) => {
      await using cluster = await EmbeddedCluster.start({ http: true });
      await using broken = await MetricsServer.start((_, response) => response.writeHead(500).end());
      await using hung = await MetricsServer.start(() => undefined);
      const kubeconfig = fileOf(cluster.kubeconfig());
      const measure = ({ url }: MetricsServer) =>
        run([`--kubeconfig=${kubeconfig}`, flag + url.origin, "--exit-code"], {
          interactive: true,
          until: /: 4 of 4 caches known/,
        });
      await expect
        .poll(() => measure(broken))
        .toMatchObject({ code: 1, err: expect.stringMatching(/cannot scrape target .*500/) });
      await expect
        .poll(() => measure(hung))
        .toMatchObject({
          code: 1,
          err: expect.stringContaining("has not responded to its first scrape"),
        });
    },
  );

  it("fails immediately if the API server is unreachable", async () => {
    const cluster = await EmbeddedCluster.start({ http: true });
    const kubeconfig = fileOf(cluster.kubeconfig());
    await cluster[Symbol.asyncDispose]();
    const { code, out, err } = await run(["--kubeconfig", kubeconfig]);
    expect({ code, out }).toEqual({ code: 1, out: "" });
    expect(err).toMatch(/^error: .*\n$/);
  });
});
