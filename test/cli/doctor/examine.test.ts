import { Readable } from "node:stream";
import { parse } from "yaml";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { type Clock, systemClock, type Transport } from "../../../src/library/base/index.ts";
import { resources } from "../../../src/library/kube/index.ts";
import { genericOwner } from "../../../src/cluster/objects/index.ts";
import { apiServices } from "../../../src/lag/index.ts";
import { ScrapeError } from "../../../src/lag/targets/index.ts";
import { type DoctorResult, type DoctorOptions, examine } from "../../../src/cli/doctor/index.ts";
import { EmbeddedCluster, type ResourceDefinition, VirtualClock } from "../../../src/testing/index.ts";
import { FakeTarget } from "../../sidecar/fake-target.ts";

let cluster: EmbeddedCluster;
beforeEach(async () => {
  cluster = await EmbeddedCluster.start({ clock: systemClock, users: { valid: "somebody" } });
});
afterEach(() => cluster[Symbol.asyncDispose]());

/** Adds headers to requests and responses. */
function withHeaders(
  transport: Transport,
  sent: Record<string, string>,
  received: Record<string, string> = {},
): Transport {
  return {
    async exchange(request) {
      const response = await transport.exchange({ ...request, headers: { ...request.headers, ...sent } });
      return { ...response, headers: { ...response.headers, ...received } };
    },
    close: () => transport.close(),
  };
}

async function diagnoses(more: Partial<DoctorOptions> = {}): Promise<DoctorResult[]> {
  const found: DoctorResult[] = [];
  const options: DoctorOptions = {
    cluster: { server: "https://kube.example:6443", transport: cluster.transport() },
    namespaces: [],
    watchResources: [],
    variables: {},
    clock: systemClock,
    signal: new AbortController().signal,
    ...more,
  };
  for await (const diagnosis of examine(options)) found.push(diagnosis);
  return found;
}

async function diagnosis(check: string, more?: Partial<DoctorOptions>): Promise<DoctorResult | undefined> {
  return (await diagnoses(more)).find((each) => each.check === check);
}

async function remediesIn(namespaces: readonly string[]): Promise<unknown[]> {
  return (await diagnoses({ namespaces })).filter(({ ok }) => !ok).map(({ remedy }) => remedy);
}

describe("stalewatch doctor", () => {
  it.each([
    [[], 1],
    [["ops"], 1],
    [["shop"], 0],
  ])("checks the permission for the logs of controllers in %j", async (controllerLogsNamespaces, count) => {
    cluster.forbid({ subresource: "log", ...(controllerLogsNamespaces.length > 0 && { namespace: "ops" }) });
    const found = await diagnoses({ controllerLogs: true, controllerLogsNamespaces });
    expect(found.filter(({ remedy }) => remedy?.includes("pods/log"))).toHaveLength(count);
  });

  it.each([
    ["prometheus", undefined],
    ["statsd", false],
  ])("knows whether %s is an exporter of metrics", async (exporter, ok) => {
    expect((await diagnosis("metrics", { variables: { OTEL_METRICS_EXPORTER: exporter } }))?.ok).toBe(ok);
  });

  it.each([
    ["keeps", []],
    ["ignores", [{ check: "lag", ok: true, message: expect.stringContaining("lag has no upper bound") }]],
  ])(
    "reports once what prevents an upper bound of lag, behind a proxy that %s connections",
    async (proxy, expected) => {
      await using three = await EmbeddedCluster.start({ replicas: 3, progressNotifyMs: 600_000 });
      three.objects.create(resources.configMaps, { metadata: { name: "first", namespace: "shop" } });
      await three.settle({ advance: 601_000 });
      three.objects.create(resources.configMaps, { metadata: { name: "other", namespace: "shop" } });
      let turn = 0;
      const balanced = three.transport({ replica: () => (turn += 1) % 3 });
      const transport: Transport = {
        exchange: ({ connection, ...rest }) =>
          balanced.exchange(proxy === "keeps" && connection ? { ...rest, connection } : rest),
        close: () => balanced.close(),
      };
      const found = await diagnoses({ cluster: { server: "https://kube.example:6443", transport } });
      expect(found.filter(({ check }) => check === "lag")).toEqual(expected);
    },
  );

  it("reports no problems in a healthy cluster", async () => {
    expect(await diagnoses({ watchResources: [{ group: "", version: "v1", resource: "configmaps" }] })).toEqual([
      { check: "tracing", ok: true, message: "disabled: the OTEL_* variables do not turn it on" },
      { check: "cluster", ok: true, message: "https://kube.example:6443 is reachable" },
      { check: "version", ok: true, message: expect.stringMatching(/^Kubernetes v1\.\d+\.\d+/) as string },
      { check: "clock", ok: true, skipped: true, message: "skipped: the API server does not report its time" },
      { check: "access", ok: true, message: "can list and watch jobs.batch in all namespaces" },
      { check: "access", ok: true, message: "can list and watch pods in all namespaces" },
      { check: "access", ok: true, message: "can list and watch cronjobs.batch in all namespaces" },
      { check: "access", ok: true, message: "can list and watch leases.coordination.k8s.io in all namespaces" },
      {
        check: "profiles",
        ok: true,
        message: "installed types with a profile: daemonsets.apps, deployments.apps, pods, statefulsets.apps",
      },
      ...["deployments", "statefulsets", "daemonsets"].map((resource) => ({
        check: "access",
        ok: true,
        message: `can list and watch ${resource}.apps in all namespaces to check their controller`,
      })),
      {
        check: "coverage",
        ok: true,
        message: expect.stringMatching(/^can list and watch \d+ other types? with a status$/) as string,
      },
      { check: "access", ok: true, message: "can list events in all namespaces to explain stuck Jobs" },
      { check: "access", ok: true, message: "can list nodes in the cluster to explain stuck Jobs" },
      { check: "access", ok: true, message: "can list namespaces in the cluster to explain stuck Jobs" },
      {
        check: "access",
        ok: true,
        message: "can list apiservices.apiregistration.k8s.io in the cluster to explain caches that never sync",
      },
      { check: "access", ok: true, message: "can list and watch configmaps in all namespaces" },
    ]);
  });

  it("prints the missing RBAC rule for each namespace", async () => {
    cluster.forbid({ verb: "watch", resource: "jobs", namespace: "bank" });
    cluster.forbid({ resource: "pods" });
    const ofJobsAndPods = /\b(jobs\.batch|pods)\b/;
    const access = (await diagnoses({ namespaces: ["shop", "bank"] })).filter(
      ({ check, message }) => check === "access" && ofJobsAndPods.test(message),
    );
    const pods = '{apiGroups: [""], resources: ["pods"], verbs: ["list", "watch"]}';
    expect(access.map(({ ok, message, remedy }) => [ok, message, remedy])).toEqual([
      [true, "can list and watch jobs.batch in namespace shop", undefined],
      [
        false,
        "cannot watch jobs.batch in namespace bank",
        'add to a Role in bank: {apiGroups: ["batch"], resources: ["jobs"], verbs: ["list", "watch"]}',
      ],
      [false, "cannot list or watch pods in namespace shop", `add to a Role in shop: ${pods}`],
      [false, "cannot list or watch pods in namespace bank", `add to a Role in bank: ${pods}`],
    ]);
  });

  it("requires events in watched namespaces, and nodes only if all namespaces are watched", async () => {
    cluster.forbid({ resource: "events" });
    cluster.forbid({ resource: "nodes" });
    const events = '{apiGroups: [""], resources: ["events"], verbs: ["list"]}';
    expect(await remediesIn(["shop"])).toEqual([`add to a Role in shop: ${events}`]);
    expect(await remediesIn([])).toEqual([
      `add to a ClusterRole: ${events}`,
      'add to a ClusterRole: {apiGroups: [""], resources: ["nodes"], verbs: ["list"]}',
    ]);
  });

  it("requires permissions for optional types only if they are installed", async () => {
    const runs = { group: "example.com", version: "v1", kind: "Run", resource: "runs", namespaced: true };
    const installed = [{ group: "kueue.x-k8s.io", version: "v1beta1", kind: "Workload", resource: "workloads" }, runs];
    const ownerRules = [genericOwner(runs)];
    const denied = async (): Promise<unknown[]> => {
      const all = await diagnoses({ ownerRules });
      return all.filter(({ ok }) => !ok).map(({ message }) => message);
    };
    for (const { resource } of installed) cluster.forbid({ resource });
    expect(await denied()).toEqual([]);
    for (const kind of installed) cluster.register(kind);
    expect(await denied()).toEqual([
      "cannot list or watch workloads.kueue.x-k8s.io in all namespaces",
      "cannot list or watch runs.example.com in all namespaces",
    ]);
  });

  it("requires permissions for the type of a built-in profile only if it is installed", async () => {
    cluster.forbid({ verb: "watch", resource: "certificates" });
    expect(await remediesIn(["shop"])).toEqual([]);
    cluster.register({ group: "cert-manager.io", version: "v1", kind: "Certificate", resource: "certificates" });
    expect((await diagnosis("profiles"))?.message).toContain("certificates.cert-manager.io");
    expect(await remediesIn(["shop"])).toEqual([
      'add to a Role in shop: {apiGroups: ["cert-manager.io"], resources: ["certificates"], verbs: ["list", "watch"]}',
    ]);
  });

  it("requires the type of a profile of the user, and permissions for it", async () => {
    const runs = { group: "example.com", resource: "runs" };
    const failures = async (): Promise<DoctorResult[]> =>
      (await diagnoses({ profiles: [runs] })).filter(({ ok }) => !ok);
    expect(await failures()).toEqual([
      {
        check: "profiles",
        ok: false,
        message: "the API server does not serve runs.v1.example.com",
        remedy: expect.stringMatching(/\w/) as string,
      },
    ]);
    cluster.register({ ...runs, version: "v1", kind: "Run" });
    expect(await failures()).toEqual([]);
    cluster.forbid({ resource: "runs" });
    expect(await failures()).toMatchObject([
      { message: "cannot list or watch runs.example.com in all namespaces to check their controller" },
    ]);
  });

  it("supports cluster-scoped types", async () => {
    const nodes = [{ group: "", version: "v1", resource: "namespaces" }];
    const access = await diagnoses({ namespaces: ["shop"], watchResources: nodes });
    expect(access.at(-1)).toEqual({
      check: "access",
      ok: true,
      message: "can list and watch namespaces in the cluster",
    });
  });

  it("suggests the right group and version of a type", async () => {
    const watchResources = [{ group: "apps", version: "v1", resource: "cronjobs" }];
    expect(await diagnosis("resource", { watchResources })).toEqual({
      check: "resource",
      ok: false,
      message: "the API server does not serve cronjobs.v1.apps",
      remedy: "did you mean batch/v1/cronjobs?",
    });
  });

  describe("with an aggregated API", () => {
    const [widgets, gadgets] = ["Widget", "Gadget"].map((kind) => {
      return { group: "example.com", version: "v1", kind, resource: `${kind.toLowerCase()}s` };
    }) as [ResourceDefinition, ResourceDefinition];
    const title = "APIService v1.example.com (Service shop/api)";
    const clock = new VirtualClock();

    beforeEach(async () => {
      await cluster[Symbol.asyncDispose]();
      cluster = await EmbeddedCluster.start({ clock });
      for (const type of [widgets, gadgets]) cluster.register(type);
      cluster.objects.create(apiServices, {
        metadata: { name: "v1.example.com" },
        spec: { group: "example.com", version: "v1", service: { namespace: "shop", name: "api" } },
      });
      for (let index = 0; index < 20; index += 1) {
        cluster.objects.create(widgets, { metadata: { name: `w${index}`, namespace: "shop" } });
      }
    });

    async function diagnoseApi(): Promise<DoctorResult | undefined> {
      const running = diagnosis("api", { clock });
      await cluster.settle({ advance: 10_000 });
      return running;
    }

    it("names the resource types that informers never sync", async () => {
      cluster.faults.omitInitialEventsEnd(widgets);
      expect(await diagnoseApi()).toEqual({
        check: "api",
        ok: false,
        message: `informers never sync widgets: ${title} does not end the initial events of a watch (WatchList)`,
        remedy: expect.stringContaining("KUBE_FEATURE_WatchListClient=false") as string,
      });
    });

    it("accepts one that supports WatchList", async () => {
      const message = `informers can sync the resource types of ${title}`;
      expect(await diagnoseApi()).toEqual({ check: "api", ok: true, message });
    });

    it.each(["apiservices", "widgets"])("skips what needs a missing permission for %s", async (resource) => {
      cluster.forbid({ resource });
      expect(await diagnoseApi()).toMatchObject({ ok: true, message: expect.stringMatching(/^skipped .*forbidden/i) });
    });
  });

  it("skips the remaining checks if the API server is unreachable", async () => {
    cluster.faults.unreachable(true);
    const all = await diagnoses();
    expect(all.map(({ check }) => check)).toEqual(["tracing", "cluster"]);
    expect(all[1]).toMatchObject({
      ok: false,
      message: expect.stringMatching(/ECONNREFUSED/) as string,
      remedy: expect.stringContaining("API server") as string,
    });
  });

  it("reports rejected credentials", async () => {
    const transport = withHeaders(cluster.transport(), { authorization: "Bearer expired" });
    const all = await diagnoses({ cluster: { server: "https://kube.example:6443", transport } });
    expect(all.at(-1)).toEqual({
      check: "credentials",
      ok: false,
      message: expect.stringMatching(/401/) as string,
      remedy: "renew the token or client certificate of this user",
    });
  });

  it.each([
    [0, /^agrees/],
    [-4_000, /^agrees/],
    [-60_000, /^6[01]s behind the API server, so Stalewatch uses/],
    [60_000, /^(59|60)s ahead of the API server, so Stalewatch uses/],
  ])("compares clocks that differ by %i ms", async (offMs, message) => {
    const serverTime = Date.UTC(2026, 0, 2, 3, 4, 5);
    const clock: Clock = { ...systemClock, now: () => serverTime + offMs };
    const transport = withHeaders(cluster.transport(), {}, { date: new Date(serverTime).toUTCString() });
    const clockDiagnosis = await diagnosis("clock", { clock, cluster: { server: "https://kube.example", transport } });
    expect(clockDiagnosis).toMatchObject({ ok: true, message: expect.stringMatching(message) as string });
  });

  it("reads each target once and checks that it exports the versions of its caches", async () => {
    const kcm = new FakeTarget(systemClock);
    kcm.store({ resource: "pods", value: 5 });
    const follower = new FakeTarget(systemClock);
    follower.store({ resource: "pods", value: 5 });
    follower.more = 'leader_election_master_status{name="kube-controller-manager"} 0\n';
    const waiting = new FakeTarget(systemClock);
    waiting.more = follower.more;
    const old = new FakeTarget(systemClock);
    const locked = new FakeTarget(systemClock);
    locked.failure = new ScrapeError("unauthorized", "https://locked.test answers 401", "give a token");
    const targets = [kcm.as("kcm"), follower.as("standby"), waiting.as("waiting"), old.as("old"), locked.as("locked")];
    const found = (await diagnoses({ targets })).filter(({ check }) => check === "target");
    expect(found).toEqual([
      { check: "target", ok: true, message: "kcm exports the versions of 1 cache" },
      {
        check: "target",
        ok: true,
        message: "standby exports the versions of 1 cache; it is a standby, so its caches are not evaluated",
      },
      {
        check: "target",
        ok: true,
        message: "skipped waiting: it is a standby, and may not start its caches until it becomes the leader",
      },
      {
        check: "target",
        ok: false,
        message: "old does not export its cache versions",
        remedy: expect.stringMatching(/kube-controller-manager 1\.37 and later.*examples\/cacheversions\.go/) as string,
      },
      { check: "target", ok: false, message: "locked: https://locked.test answers 401", remedy: "give a token" },
    ]);
    expect([kcm.closed, locked.closed, kcm.reads]).toEqual([true, true, 1]);
  });

  it("reports a target that times out", async () => {
    const clock = new VirtualClock();
    const slow = new FakeTarget(clock);
    slow.delayMs = 3_600_000;
    const running = diagnosis("target", { targets: [slow.as("slow")], clock });
    await expect.poll(() => slow.reads).toBe(1);
    await clock.advance(10_000);
    expect(await running).toEqual({
      check: "target",
      ok: false,
      message: "slow: http://slow.test/metrics timed out after 10s",
      remedy: "check its load and the network",
    });
    expect(slow.closed).toBe(true);
  });

  it.each([
    [{ OTEL_EXPORTER_OTLP_ENDPOINT: "http://user:secret@collector:4318/x" }, true, "enabled, to http://collector:4318"],
    [{ OTEL_TRACES_EXPORTER: "console" }, true, "enabled, to standard output"],
    [{ OTEL_TRACES_EXPORTER: "otlp" }, true, "enabled, to http://localhost:4318"],
    [
      { OTEL_EXPORTER_OTLP_ENDPOINT: "collector:4317", OTEL_EXPORTER_OTLP_PROTOCOL: "grpc" },
      true,
      "enabled, to https://collector:4317",
    ],
    [
      { OTEL_TRACES_EXPORTER: "none", OTEL_EXPORTER_OTLP_ENDPOINT: "http://a" },
      true,
      "disabled: the OTEL_* variables do not turn it on",
    ],
    [{ OTEL_EXPORTER_OTLP_ENDPOINT: "collector" }, false, "OTEL_EXPORTER_OTLP_ENDPOINT is not a URL"],
  ])("reports where traces go: %j", async (variables, ok, message) => {
    expect(await diagnosis("tracing", { variables })).toMatchObject({ ok, message });
  });

  it("notes an ignored OTEL_CONFIG_FILE without failing", async () => {
    const results = await diagnoses({ variables: { OTEL_CONFIG_FILE: "otel.yaml" } });
    const about = results.filter(({ message }) => message.includes("OTEL_CONFIG_FILE"));
    expect(about).toMatchObject([{ check: "tracing", ok: true, note: true }]);
  });

  it("reports where metrics are exported to", async () => {
    const variables = { OTEL_EXPORTER_OTLP_METRICS_ENDPOINT: "http://user:secret@collector:4318/x" };
    expect(await diagnosis("metrics", { variables })).toMatchObject({ message: "enabled, to http://collector:4318" });
  });
});

/** Replaces the response to a review of the rules. */
function withRules(status: object): Partial<DoctorOptions> {
  const inner = cluster.transport();
  const transport: Transport = {
    async exchange(request) {
      const response = await inner.exchange(request);
      if (!request.path.includes("rulesreviews")) return response;
      for await (const _ of response.body);
      return { ...response, body: Readable.from([Buffer.from(JSON.stringify({ metadata: {}, status }))]) };
    },
    close: () => inner.close(),
  };
  return { cluster: { server: "https://kube.example:6443", transport } };
}

describe("the types without a profile", () => {
  const group = "example.com";
  const register = (resource: string, more: Partial<ResourceDefinition> = {}): void =>
    cluster.register({ group, version: "v1", kind: resource, resource, subresources: ["status"], ...more });

  it.each([
    [[], ["banks", "gadgets", "globals", "widgets"]],
    [["shop"], ["gadgets", "widgets"]],
    [
      ["shop", "bank"],
      ["banks", "gadgets", "widgets"],
    ],
  ])("prints the values that add them in namespaces %j, and does not fail", async (namespaces, names) => {
    for (const resource of ["widgets", "gadgets", "banks", "allowed"]) register(resource);
    register("globals", { namespaced: false });
    register("settings", { subresources: [] });
    for (const resource of ["widgets", "globals", "settings"]) cluster.forbid({ resource });
    cluster.forbid({ resource: "gadgets", verb: "watch" });
    cluster.forbid({ resource: "banks", ...(namespaces.length > 0 && { namespace: "bank" }) });
    const found = await diagnoses({ namespaces });
    expect(found.filter(({ ok }) => !ok)).toEqual([]);
    expect(parse(found.find(({ check }) => check === "coverage")?.values ?? "")).toEqual({
      rbac: { extraRules: [{ apiGroups: [group], resources: names, verbs: ["list", "watch"] }] },
    });
  });

  it.each([
    ["example.com", "status. To check their controllers too, set rbac.installedTypes=true, or add these to"],
    ["policy", "whether the control plane is working. To check their controllers too, add these to"],
  ])("suggests rbac.installedTypes only if it would add a type, for the group %s", async (denied, advice) => {
    register("poddisruptionbudgets", { group: denied });
    cluster.forbid({ group: denied });
    const found = await diagnoses({});
    expect(found.find(({ check }) => check === "coverage")?.message).toContain(advice);
  });

  it("needs no more reviews for 300 types than for one", async () => {
    const reviews = async (): Promise<number> => {
      const inner = cluster.transport();
      let count = 0;
      const transport: Transport = {
        exchange(request) {
          if (request.method === "POST") count += 1;
          return inner.exchange(request);
        },
        close: () => inner.close(),
      };
      await diagnoses({ cluster: { server: "https://kube.example:6443", transport } });
      return count;
    };
    register("first");
    const before = await reviews();
    for (let at = 0; at < 300; at += 1) register(`t${at}s`);
    cluster.forbid({ group });
    expect(await reviews()).toBe(before);
  });

  const all = { verbs: ["*"], apiGroups: ["*"], resources: ["*"] };
  it.each([
    [{ resourceRules: [all] }, /^can list and watch /],
    [{ resourceRules: [{ ...all, resourceNames: ["a"] }] }, /^cannot list or watch /],
    [{ resourceRules: [], incomplete: false }, /^cannot list or watch /],
    [{ resourceRules: [], incomplete: true }, /^skipped .* cannot list your permissions/],
  ])("reads the rules %j", async (status, message) => {
    register("widgets");
    expect(await diagnosis("coverage", withRules(status))).toMatchObject({
      ok: true,
      message: expect.stringMatching(message) as string,
    });
  });
});
