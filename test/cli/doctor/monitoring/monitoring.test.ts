// Each case changes one thing in an installation whose alerts arrive.
import { Readable } from "node:stream";
import { parse, stringify } from "yaml";
import { describe, expect, it } from "vitest";
import { Deadline, systemClock, type Transport, VirtualClock } from "../../../../src/library/base/index.ts";
import { Discovery, KubeClient, resources } from "../../../../src/library/kube/index.ts";
import { type DoctorResult, isFailedCheck, summarize } from "../../../../src/cli/doctor/index.ts";
import { examineMonitoring } from "../../../../src/cli/doctor/monitoring/monitoring.ts";
import { alertmanagerFile, stackInhibitionValues } from "../../../../src/alerting/index.ts";
import { EmbeddedCluster } from "../../../../src/testing/index.ts";

const group = "monitoring.coreos.com";
const TYPES = {
  prometheus: { group, version: "v1", kind: "Prometheus", resource: "prometheuses" },
  alertmanager: { group, version: "v1", kind: "Alertmanager", resource: "alertmanagers" },
  serviceMonitor: { group, version: "v1", kind: "ServiceMonitor", resource: "servicemonitors" },
  podMonitor: { group, version: "v1", kind: "PodMonitor", resource: "podmonitors" },
  rules: { group, version: "v1", kind: "PrometheusRule", resource: "prometheusrules" },
  route: { group, version: "v1alpha1", kind: "AlertmanagerConfig", resource: "alertmanagerconfigs" },
};

const PROMETHEUS = "Prometheus monitoring/main";
const ALERTMANAGER = "Alertmanager monitoring/main";
const ROUTE = "AlertmanagerConfig monitoring/stalewatch";
const POOL = "serviceMonitor/monitoring/stalewatch/0";
const RECEIVER = "monitoring/stalewatch/team";
const SECRET_URL = "https://chat.example/hunter2";

interface Installation {
  readonly monitor: "serviceMonitor" | "podMonitor";
  readonly ruleLabels: object;
  readonly alerting: readonly object[];
  /** More fields of the spec. */
  readonly prometheus?: object;
  /** The spec of a second Prometheus. */
  readonly otherPrometheus?: object;
  readonly namespaceSelector?: object;
  /** Adds the Alertmanager `other`, which selects no route, and the Service `alerts`, which selects the named one. */
  readonly serviceOf?: "main" | "other";
  /** Those of a second shard. Undefined if it has no pod. */
  readonly shardTargets?: readonly object[];
  readonly selector: object | undefined;
  readonly strategy: string | undefined;
  /** Undefined if there is no AlertmanagerConfig. */
  readonly routeNamespace: string | undefined;
  readonly forbidden?: string;
  /** The program whose pod is pending. */
  readonly pending?: "prometheus" | "alertmanager";
  readonly targets: readonly object[];
  readonly activeAlertmanagers: readonly object[];
  /** The only container of the Deployment shop/widgets, whose pod holds a Lease. */
  readonly operator?: object;
  /** The type that the role of shop/web names. Its pod holds no Lease. */
  readonly statusOfWeb?: string;
  /** How long each list of roles or bindings takes. */
  readonly rolesMs?: number;
  /** The age of the objects. */
  readonly minutesOld?: number;
  /** The result of a query for `up`. */
  readonly up?: readonly object[];
  /** What Alertmanager exports. */
  readonly metrics?: string;
  /** What Alertmanager returns instead of its status. */
  readonly reply?: { readonly status: number; readonly text: string };
  /** The name label of the Prometheus pod. */
  readonly prometheusName?: string;
  /** What Alertmanager has loaded. */
  readonly config: object | string;
}

function configWith(
  matchers: readonly string[],
  receiver: object = { webhook_configs: [{ url: SECRET_URL }] },
): object {
  return {
    route: { receiver: "null", routes: [{ receiver: RECEIVER, matchers }] },
    receivers: [{ name: "null" }, { name: RECEIVER, ...receiver }],
  };
}

const LOADED = configWith(['alertname=~"Stalewatch.+"']);
const NOT_LOADED = { route: { receiver: "null" }, receivers: [{ name: "null" }] };

const HEALTHY: Installation = {
  monitor: "serviceMonitor",
  ruleLabels: {},
  alerting: [{ namespace: "monitoring", name: "alertmanager-operated" }],
  selector: { matchLabels: { release: "stack" } },
  strategy: "OnNamespaceExceptForAlertmanagerNamespace",
  routeNamespace: "monitoring",
  targets: [{ scrapePool: POOL, health: "up" }],
  activeAlertmanagers: [{ url: "http://alertmanager.example/api/v2/alerts" }],
  metrics: "# No attempts yet\n",
  config: LOADED,
};

function install(cluster: EmbeddedCluster, installation: Installation): void {
  const { monitor, ruleLabels, alerting, selector, strategy, routeNamespace, forbidden, pending } = installation;
  const { namespaceSelector, otherPrometheus, serviceOf, shardTargets } = installation;
  const main = { namespace: "monitoring", name: "main" };
  const own = { ...main, name: "stalewatch", labels: { "app.kubernetes.io/name": "stalewatch", release: "stack" } };
  const selectors = { serviceMonitorSelector: {}, podMonitorSelector: {}, ruleSelector: {} };
  const rule = { expr: "up", labels: { severity: "warning", ...ruleLabels } };
  for (const type of Object.values(TYPES)) cluster.register(type);
  cluster.objects.create(resources.namespaces, { metadata: { name: "monitoring", labels: { alerts: "on" } } });
  cluster.objects.create(TYPES.prometheus, {
    metadata: main,
    spec: { ...selectors, alerting: { alertmanagers: alerting }, ...installation.prometheus },
  });
  cluster.objects.create(TYPES.alertmanager, {
    metadata: main,
    spec: {
      alertmanagerConfigSelector: selector,
      alertmanagerConfigNamespaceSelector: namespaceSelector,
      alertmanagerConfigMatcherStrategy: { type: strategy },
    },
  });
  cluster.objects.create(TYPES[monitor], { metadata: own, spec: {} });
  cluster.objects.create(TYPES.rules, { metadata: own, spec: { groups: [{ rules: [rule] }] } });
  if (routeNamespace) cluster.objects.create(TYPES.route, { metadata: { ...own, namespace: routeNamespace } });
  if (otherPrometheus)
    cluster.objects.create(TYPES.prometheus, { metadata: { ...main, name: "a" }, spec: otherPrometheus });
  if (serviceOf) {
    cluster.objects.create(TYPES.alertmanager, { metadata: { ...main, name: "other" }, spec: {} });
    const spec = { selector: { "app.kubernetes.io/instance": serviceOf }, ports: [{ port: 9093 }] };
    cluster.objects.create({ group: "", resource: "services" }, { metadata: { ...main, name: "alerts" }, spec });
  }
  // The pods have no podIP, so only the API server is asked.
  for (const name of ["prometheus", "alertmanager", ...(shardTargets ? ["shard"] : [])]) {
    const program = name === "alertmanager" ? name : (installation.prometheusName ?? "prometheus");
    const labels = { "app.kubernetes.io/name": program, "app.kubernetes.io/instance": "main" };
    const podIPs = name === "alertmanager" ? [{ ip: "192.0.2.1" }, { ip: "2001:db8::1" }] : [];
    const status = { phase: name === pending ? "Pending" : "Running", podIPs };
    cluster.objects.create(resources.pods, { metadata: { ...main, name, labels }, status });
  }
  if (installation.operator) addOperator(cluster, installation.operator);
  if (installation.statusOfWeb) allowStatus(cluster, installation.statusOfWeb);
  if (forbidden) cluster.forbid({ resource: forbidden });
}

const OPERATOR_POD = "widgets-7d4b9c8f6d-x2k9p";

function addOperator(cluster: EmbeddedCluster, container: object): void {
  const deployments = { group: "apps", version: "v1", kind: "Deployment", resource: "deployments" };
  cluster.register(deployments);
  cluster.register({ ...deployments, kind: "StatefulSet", resource: "statefulsets" });
  for (const name of ["widgets", "web"]) {
    const template = { spec: { serviceAccountName: name, containers: [{ name: "manager", ...container }] } };
    const spec = { selector: { matchLabels: { app: name } }, template };
    cluster.objects.create(deployments, { metadata: { namespace: "shop", name }, spec });
  }
  cluster.objects.create(resources.leases, {
    metadata: { namespace: "shop", name: "1a2b3c4d.example.com" },
    spec: {
      holderIdentity: `${OPERATOR_POD}_0f8fad5b-d9cb-469f-a165-70867728950e`,
      leaseDurationSeconds: 15,
      acquireTime: "2026-01-01T00:00:00.000000Z",
      renewTime: "2026-01-01T01:00:00.000000Z",
    },
  });
}

function allowStatus(cluster: EmbeddedCluster, resource: string): void {
  cluster.register({ group: "example.com", version: "v1", kind: "Site", resource: "sites" });
  const rbac = { group: "rbac.authorization.k8s.io", version: "v1", namespaced: false };
  const roles = { ...rbac, kind: "ClusterRole", resource: "clusterroles" };
  const bindings = { ...rbac, kind: "ClusterRoleBinding", resource: "clusterrolebindings" };
  for (const type of [roles, bindings]) cluster.register(type);
  const metadata = { name: "web" };
  const rules = [{ apiGroups: ["example.com"], resources: [resource], verbs: ["update"] }];
  cluster.objects.create(roles, { metadata, rules });
  const subjects = [{ kind: "ServiceAccount", namespace: "shop", name: "web" }];
  cluster.objects.create(bindings, { metadata, roleRef: { kind: "ClusterRole", name: "web" }, subjects });
}

/** Responses for the pods of Prometheus and Alertmanager. */
function withPodApis(
  others: Transport,
  { targets, shardTargets, activeAlertmanagers, config, metrics, reply, up = [] }: Installation,
): Transport {
  const original = typeof config === "string" ? config : stringify(config);
  const responses: Record<string, object | string | undefined> = {
    "prometheus:9090/proxy/api/v1/targets": { data: { activeTargets: targets } },
    "prometheus:9090/proxy/api/v1/query": { data: { result: up } },
    "shard:9090/proxy/api/v1/targets": { data: { activeTargets: shardTargets } },
    "prometheus:9090/proxy/api/v1/status/config": { data: { yaml: "global: {external_labels: {shard: 0}}" } },
    "prometheus:9090/proxy/api/v1/alertmanagers": { data: { activeAlertmanagers } },
    "alertmanager:9093/proxy/api/v2/status": { config: { original } },
    "alertmanager:9093/proxy/metrics": metrics,
  };
  return {
    async exchange(request) {
      if (reply && request.path.endsWith("/api/v2/status"))
        return { status: reply.status, headers: {}, body: Readable.from([Buffer.from(reply.text)]) };
      const response = responses[/\/pods\/([^?]+)/.exec(request.path)?.[1] ?? ""];
      if (!response) return await others.exchange(request);
      const text = typeof response === "string" ? response : JSON.stringify(response);
      return { status: 200, headers: {}, body: Readable.from([Buffer.from(text)]) };
    },
    close: () => others.close(),
  };
}

function withSlowRoles(others: Transport, clock: VirtualClock, { rolesMs }: Installation): Transport {
  return {
    async exchange(request) {
      if (rolesMs && /rbac.*(?:roles|bindings)/.test(request.path) && !request.signal?.aborted)
        await clock.advance(rolesMs);
      return await others.exchange(request);
    },
    close: () => others.close(),
  };
}

async function diagnoses(change: Partial<Installation>): Promise<DoctorResult[]> {
  const installation = { ...HEALTHY, ...change };
  await using cluster = await EmbeddedCluster.start({ clock: systemClock });
  install(cluster, installation);
  const clock = new VirtualClock();
  const transport = withSlowRoles(withPodApis(cluster.transport(), installation), clock, installation);
  // The command's own time limit.
  const { signal } = new Deadline(clock).set(30_000);
  const served = await new Discovery({ transport }).read(signal);
  clock.now = () => Date.now() + (installation.minutesOld ?? 10) * 60_000;
  const options = { cluster: { transport }, clock, signal };
  const found = await Array.fromAsync(examineMonitoring(new KubeClient({ transport }), served, options));
  expect(JSON.stringify(found)).not.toContain(SECRET_URL);
  return found;
}

async function problems(change: Partial<Installation>): Promise<DoctorResult[]> {
  return (await diagnoses(change)).filter(({ ok }) => !ok);
}

function failure(check: DoctorResult["check"], message: string, remedy: string): DoctorResult {
  return { check, ok: false, message, remedy: expect.stringContaining(remedy) as string };
}

/** Only the address shows which Alertmanager gets the alerts. */
function sendingTo(host: string): Partial<Installation> {
  return { forbidden: "services", activeAlertmanagers: [{ url: `http://${host}:9093/api/v2/alerts` }] };
}

function down(lastError: string): object {
  return { scrapePool: POOL, health: "down", lastError };
}

describe("the way of an alert", () => {
  it("is confirmed link by link", async () => {
    const found = await diagnoses({});
    expect(found.map(({ ok, check, message }) => [ok, check, message])).toEqual([
      [true, "scrape", `${PROMETHEUS} selects ServiceMonitor monitoring/stalewatch`],
      [true, "scrape", `${PROMETHEUS} scrapes the sidecar`],
      [true, "rules", `${PROMETHEUS} selects PrometheusRule monitoring/stalewatch`],
      [true, "alerting", `${PROMETHEUS} sends its alerts to an Alertmanager`],
      [true, "receiver", `${ALERTMANAGER} sends warnings to ${RECEIVER}, and critical alerts to ${RECEIVER}`],
      [true, "inhibitions", expect.stringContaining("does not hide warnings")],
    ]);
    expect(found.filter(({ values }) => values)).toEqual([]);
  });

  it("is confirmed if the pods of Prometheus are labeled as agents", async () => {
    expect(await problems({ prometheusName: "prometheus-agent" })).toEqual([]);
  });

  it("says once that it can't count the failed notifications", async () => {
    const lines = await Promise.all([{ metrics: undefined }, { pending: "alertmanager" } as const].map(diagnoses));
    expect(lines.map((found) => found.filter(({ skipped }) => skipped).map(({ check }) => check))).toEqual([
      ["delivery"],
      ["receiver"],
    ]);
  });

  it("has a note for each kind of receiver that Alertmanager has failed to notify", async () => {
    const metrics = `alertmanager_notification_requests_total{integration="webhook",receiver_name="a"} 7
alertmanager_notification_requests_total{integration="webhook",receiver_name="b"} 2
alertmanager_notification_requests_failed_total{integration="webhook",receiver_name="a"} 6
alertmanager_notification_requests_total{integration="slack"} 5
alertmanager_notification_requests_failed_total{integration="slack"} 0
`;
    const message = expect.stringMatching(
      / 6 of its 9 attempts .*webhook.*kubectl -n monitoring logs .*instance=main'$/,
    );
    expect((await diagnoses({ metrics })).filter(({ check }) => check === "delivery")).toEqual([
      { check: "delivery", ok: true, note: true, message },
    ]);
  });

  it.each<[string, Partial<Installation>, DoctorResult["check"][], string]>([
    ["Prometheus does not run", { pending: "prometheus" }, ["scrape", "alerting"], "none of its pods is running"],
    ["the first scrape is to come", { targets: [{ scrapePool: POOL, health: "unknown" }] }, ["scrape"], "yet"],
    ["the monitor is new", { targets: [], minutesOld: 2 }, ["scrape"], "yet"],
    ["the route is new", { config: NOT_LOADED, minutesOld: 2 }, ["receiver"], "yet"],
    ["a shard does not run", { prometheus: { shards: 2 }, targets: [] }, ["scrape"], "only 1 of its 2 shards"],
    ["another one scrapes", { otherPrometheus: { serviceMonitorSelector: {} } }, ["scrape", "rules"], "monitoring/a"],
    ["a Secret relabels", { prometheus: { additionalAlertRelabelConfigs: { key: "a" } } }, ["alerting"], "or drop"],
    ["the spec relabels", { alerting: [{ ...HEALTHY.alerting[0], alertRelabelings: [{}] }] }, ["alerting"], "or drop"],
    ["Alertmanagers are forbidden", { forbidden: "alertmanagers" }, ["route"], "forbidden"],
    ["AlertmanagerConfigs are forbidden", { forbidden: "alertmanagerconfigs" }, ["route"], "forbidden"],
    ["another Alertmanager is used", { alerting: [{ namespace: "other" }] }, ["route"], "not managed by Prometheus"],
    ["Alertmanager does not run", { pending: "alertmanager" }, ["receiver"], "none of its pods is running"],
    ["the proxy refuses", { reply: { status: 403, text: "{}" } }, ["receiver"], "status 403"],
    ["a login page responds", { reply: { status: 200, text: "<html>" } }, ["receiver"], "return JSON"],
    ["the configuration is not YAML", { config: `url: [${SECRET_URL}` }, ["receiver"], "cannot be evaluated"],
    ["a pattern works only in Go", { config: configWith(['a=~"(?P<b>c)"']) }, ["receiver"], "cannot be evaluated"],
  ])("is neither confirmed nor broken if %s", async (_, change, checks, why) => {
    const message = expect.stringContaining(why) as string;
    expect(await problems(change)).toEqual(checks.map((check) => ({ check, ok: false, skipped: true, message })));
  });

  it.each<[Partial<Installation>, string]>([
    [{}, "No check failed. Alerts are routed to a receiver."],
    [
      { pending: "prometheus" },
      "No check failed, 2 could not run (scrape, alerting). Cannot determine whether alerts arrive.",
    ],
    [{ targets: [] }, "1 check failed (scrape). Alerts may not arrive."],
    [
      { config: { ...LOADED, inhibit_rules: [{}] } },
      "No check failed, 2 notes to read. Alerts are routed to a receiver.",
    ],
  ])("with %j ends with: %s", async (change, summary) => {
    expect(summarize(await diagnoses(change))).toBe(summary);
  });
});

const results = async (change) => (await diagnoses(change)).filter(({ check }) => check === "operators");
const target = (value, namespace = "shop") => ({ metric: { namespace, pod: OPERATOR_POD }, value: [0, value] });
const endpointFor = async (operator) => parse((await results({ operator }))[0].values).spec.podMetricsEndpoints[0];

describe("an operator", () => {
  it("that Prometheus scrapes needs nothing", async () => {
    const message = `${PROMETHEUS} scrapes the 1 operator that Stalewatch has found`;
    expect(await results({ operator: {}, up: [target("1")] })).toEqual([{ check: "operators", ok: true, message }]);
  });

  it.each([
    [[target("0")], "cannot scrape Deployment shop/widgets"],
    [[target("1", "other")], "no target for the pods of Deployment shop/widgets, which show no metrics port"],
  ])("with the targets %j gets a note", async (up, text) => {
    const operator = { args: ["--metrics-bind-address=127.0.0.1:8080"] };
    const message = expect.stringContaining(text);
    expect(await results({ operator, up })).toEqual([{ check: "operators", ok: true, note: true, message }]);
  });

  it.each([
    ["sites/status", "no target for the pods of Deployment shop/web"],
    ["others/status", "scrapes the 1 operator"],
  ])("without a Lease that may write %s leads to: %s", async (statusOfWeb, text) => {
    const found = await results({ operator: {}, up: [target("1")], statusOfWeb });
    expect(found).toMatchObject([{ message: expect.stringContaining(text) }]);
  });

  it.each([
    [1_000, "no target for the pods of Deployment shop/web"],
    [20_000, "scrapes the 1 operator"],
  ])("leaves time for the other checks if each list of roles takes %i ms", async (rolesMs, text) => {
    const found = await diagnoses({ operator: {}, up: [target("1")], statusOfWeb: "sites/status", rolesMs });
    expect(found.find(({ check }) => check === "operators")?.message).toContain(text);
    expect(found.filter(({ ok }) => !ok)).toEqual([]);
  });

  it("with a named port gets a PodMonitor that Prometheus selects", async () => {
    const operator = { ports: [{ name: "http-prom", containerPort: 8080 }], env: [{ name: "A", value: SECRET_URL }] };
    const prometheus = { podMonitorSelector: { matchLabels: { release: "stack" } } };
    expect(parse((await results({ operator, prometheus }))[0].values)).toEqual({
      apiVersion: "monitoring.coreos.com/v1",
      kind: "PodMonitor",
      metadata: { namespace: "shop", name: "widgets", labels: { release: "stack" } },
      spec: { selector: { matchLabels: { app: "widgets" } }, podMetricsEndpoints: [{ port: "http-prom" }] },
    });
  });

  it.each([
    [["--leader-elect", "--metrics-bind-address=:8443"], "$1:8443", "metrics-token"],
    [["--metrics-bind-address=:8443", "--metrics-secure=false"], "$1:8443", undefined],
    [["--metrics-bind-address", ":8080", "--metrics-secure"], "$1:8080", "metrics-token"],
    [["--metrics-addr=0.0.0.0:8080"], "$1:8080", undefined],
  ])("with %j and no declared port is scraped at %s", async (args, address, secret) => {
    const { relabelings, authorization } = await endpointFor({ args });
    expect([relabelings.at(-1).replacement, authorization?.credentials.name]).toEqual([address, secret]);
  });

  it.each([[{ forbidden: "deployments" }], [{ pending: "prometheus" }]])("is not checked with %j", async (change) => {
    expect(await results({ operator: {}, ...change })).toMatchObject([{ ok: true, skipped: true }]);
  });
});

describe("Prometheus", () => {
  it.each([
    ["server returned HTTP status 401 Unauthorized", "monitoring.tokenSecret"],
    ["server returned HTTP status 403 Forbidden", "monitoring.tokenSecret"],
    ["context deadline exceeded", "NetworkPolicy"],
    ["dial tcp: i/o timeout", "NetworkPolicy"],
    ["x509: certificate signed by unknown authority", "monitoring.tlsConfig"],
    ["tls: handshake failure", "monitoring.tlsConfig"],
    ["connection refused", "the sidecar's pod is ready"],
  ])("cannot scrape with the error %j, unless another target is up", async (error, remedy) => {
    const message = `${PROMETHEUS} cannot scrape the sidecar (${error})`;
    expect(await problems({ targets: [down(error)] })).toEqual([failure("scrape", message, remedy)]);
    expect(await problems({ targets: [down(error), ...HEALTHY.targets] })).toEqual([]);
  });

  it("needs a target from the monitor itself", async () => {
    const message = `${PROMETHEUS} has no target from PodMonitor monitoring/stalewatch`;
    const targets = [{ scrapePool: "podMonitor/monitoring/stalewatch/0", health: "up" }];
    expect(await problems({ monitor: "podMonitor" })).toEqual([
      failure("scrape", message, "is allowed to list pods, services and endpoints in namespace monitoring"),
    ]);
    expect(await problems({ monitor: "podMonitor", targets })).toEqual([]);
  });

  it.each([
    [[], "set its spec.alerting.alertmanagers"],
    [HEALTHY.alerting, "is running, and that this Prometheus is allowed to list endpoints"],
  ])("reaches no Alertmanager with %j, which ends the way", async (alerting, remedy) => {
    const found = await diagnoses({ alerting, activeAlertmanagers: [] });
    expect(found.at(-1)).toEqual(
      failure("alerting", `${PROMETHEUS} does not send its alerts to any Alertmanager`, remedy),
    );
  });

  it("may have the target in any shard", async () => {
    const sharded = { prometheus: { shards: 2 }, targets: [] };
    expect(await problems({ ...sharded, shardTargets: HEALTHY.targets })).toEqual([]);
    expect(await problems({ ...sharded, shardTargets: [] })).toEqual([
      failure(
        "scrape",
        `${PROMETHEUS} has no target from ServiceMonitor monitoring/stalewatch`,
        "check that the sidecar",
      ),
    ]);
  });

  it.each([
    ["serviceMonitorNamespaceSelector", "scrape", "ServiceMonitor"],
    ["ruleNamespaceSelector", "rules", "PrometheusRule"],
  ] as const)("looks only in the namespaces of its %s", async (field, check, kind) => {
    expect(await problems({ prometheus: { [field]: { matchLabels: { alerts: "on" } } } })).toEqual([]);
    expect(await problems({ prometheus: { [field]: { matchLabels: { alerts: "off" } } } })).toEqual([
      failure(check, `no Prometheus selects ${kind} monitoring/stalewatch`, "namespace monitoring to match alerts=off"),
    ]);
  });

  it.each<[string, Partial<Installation>, string[]]>([
    ["the Service selects main", {}, ["main"]],
    ["the Service selects other", { serviceOf: "other" }, ["other"]],
    ["it names the governing Service", { alerting: HEALTHY.alerting }, ["main", "other"]],
    ["it has the address of main", sendingTo("192.0.2.1"), ["main"]],
    ["it has the IPv6 address of main", sendingTo("[2001:db8::1]"), ["main"]],
    ["it has another address", sendingTo("192.0.2.2"), []],
    ["neither it nor the Service can be read", { forbidden: "services", pending: "prometheus" }, []],
  ])("has two Alertmanagers in its namespace, and %s", async (_, change, expected) => {
    const found = await diagnoses({ alerting: [{ name: "alerts" }], serviceOf: "main", ...change });
    const examined = found.filter(({ check }) => check === "receiver");
    expect(examined.map(({ message }) => /Alertmanager monitoring\/(\w+)/.exec(message)?.[1])).toEqual(expected);
    expect(found.some(({ message }) => message.includes("where the alerts go"))).toBe(expected.length === 0);
  });

  it("finds an Alertmanager without a namespace in its own", async () => {
    expect(await problems({ alerting: [{ name: "alertmanager-operated" }] })).toEqual([]);
  });
});

describe("Alertmanager", () => {
  const onlyItsNamespace = failure(
    "route",
    `${ALERTMANAGER} sends ${ROUTE} only the alerts for namespace monitoring`,
    "alertmanagerConfigMatcherStrategy.type to OnNamespaceExceptForAlertmanagerNamespace",
  );
  const loses = (what: string, remedy: string): DoctorResult =>
    failure("receiver", `${ALERTMANAGER} does not route Stalewatch's ${what} to any receiver`, remedy);

  describe.each<[Partial<Installation>, DoctorResult]>([
    [
      { selector: undefined },
      failure("route", `${ALERTMANAGER} does not select any AlertmanagerConfig`, "set its alertmanagerConfigSelector"),
    ],
    [
      { selector: { matchLabels: { release: "other" } } },
      failure("route", `${ALERTMANAGER} does not select ${ROUTE}`, "label it to match release=other"),
    ],
    [
      { routeNamespace: "ops" },
      failure(
        "route",
        `AlertmanagerConfig ops/stalewatch is not in the namespace of ${ALERTMANAGER}`,
        "monitoring.alertmanagerNamespace=monitoring",
      ),
    ],
    [
      { routeNamespace: "ops", strategy: "None" },
      failure("route", `AlertmanagerConfig ops/stalewatch is not in the namespace of ${ALERTMANAGER}`, "=monitoring"),
    ],
    [
      { namespaceSelector: { matchLabels: { alerts: "off" } } },
      failure("route", `${ALERTMANAGER} does not select the namespace of ${ROUTE}`, "monitoring to match alerts=off"),
    ],
    [{ strategy: undefined }, onlyItsNamespace],
    [{ strategy: "OnNamespace" }, onlyItsNamespace],
  ])("with %o", (change, expected) => {
    it("loses the alerts, unless its own configuration routes them", async () => {
      expect(await problems({ ...change, config: NOT_LOADED })).toEqual([expected]);
      expect(await problems(change)).toEqual([]);
    });

    it("fails even if it cannot be asked", async () => {
      expect((await diagnoses({ ...change, pending: "alertmanager" })).filter(isFailedCheck)).toEqual([expected]);
    });
  });

  it.each<Partial<Installation>>([
    { routeNamespace: "ops", strategy: "None", namespaceSelector: {} },
    { namespaceSelector: { matchLabels: { alerts: "on" } } },
  ])("takes the AlertmanagerConfig with %j", async (change) => {
    expect((await diagnoses({ ...change, pending: "alertmanager" })).filter(isFailedCheck)).toEqual([]);
  });

  it.each<[string, Partial<Installation>, object, string]>([
    ["no route", { routeNamespace: undefined }, NOT_LOADED, "set monitoring.receiver in the chart"],
    ["a route that is not loaded", {}, NOT_LOADED, "kubectl -n monitoring events --for alertmanagerconfig/stalewatch"],
    ["a receiver without an integration", {}, configWith([], {}), `add an integration to the receivers of ${ROUTE}`],
  ])("has no receiver with %s", async (_, change, config, remedy) => {
    expect(await problems({ ...change, config })).toEqual([loses("warnings and critical alerts", remedy)]);
    expect(await problems(change)).toEqual([]);
  });

  it.each([
    ['severity="critical"', "warnings"],
    ['namespace=~".+"', "critical alerts"],
  ])("with the matcher %s loses only the %s", async (matcher, lost) => {
    expect(await problems({ config: configWith([matcher]) })).toEqual([loses(lost, "monitoring.receiver")]);
  });

  it("routes by the labels that the user has added to the rules", async () => {
    const config = configWith(['team="shop"']);
    expect(await problems({ config })).toEqual([loses("warnings and critical alerts", "monitoring.receiver")]);
    expect(await problems({ config, ruleLabels: { team: "shop" } })).toEqual([]);
  });

  it.each<[string, object, object?]>([
    ['env="prod"', { externalLabels: { env: "prod" } }],
    ['env="dev"', { externalLabels: { env: "prod" } }, { env: "dev" }],
    ['prometheus="monitoring/main"', { externalLabels: { prometheus: "reserved" } }],
    ['source="monitoring/main"', { prometheusExternalLabelName: "source" }],
    ['prometheus=""', { prometheusExternalLabelName: "" }],
    ['prometheus_replica=""', { externalLabels: { prometheus_replica: "dropped" } }],
    ['shard="0"', { externalLabels: { shard: "$(SHARD)" } }],
  ])("sees %s from a Prometheus with %j", async (matcher, prometheus, ruleLabels = {}) => {
    expect(await problems({ prometheus, ruleLabels, config: configWith([matcher]) })).toEqual([]);
    expect(await problems({ prometheus, ruleLabels, config: configWith([matcher.replace("=", "!=")]) })).toEqual([
      loses("warnings and critical alerts", "monitoring.receiver"),
    ]);
  });

  it.each([
    [["alertname"], "would hide the warnings", stackInhibitionValues()],
    [["alertname", "program"], "does not hide warnings", undefined],
  ])("remarks on an inhibition by %j, and does not fail", async (equal, text, values) => {
    const rule = { source_matchers: ['severity="critical"'], target_matchers: ['severity="warning"'], equal };
    const found = await diagnoses({ config: { ...LOADED, inhibit_rules: [rule] } });
    expect(found.at(-1)).toEqual({ check: "inhibitions", ok: true, message: expect.stringContaining(text), values });
  });

  const SHIPPED = alertmanagerFile();
  const receivers = SHIPPED.receivers.map((receiver) => ({ ...receiver, webhook_configs: [{ url: SECRET_URL }] }));
  const clusterWide = { source_matchers: ['alertname="StalewatchApiServerUnreachable"'], equal: ["cluster"] };

  it.each<[string, object, string[]]>([
    ["the shipped configuration", {}, []],
    [
      "an inhibition for the whole cluster",
      { inhibit_rules: [...SHIPPED.inhibit_rules, clusterWide] },
      ["dead controller"],
    ],
    ["the shipped routes alone", { inhibit_rules: [] }, ["alerts/inhibitions.yaml"]],
    [
      "one route that groups by namespace",
      { inhibit_rules: [], route: { receiver: "on-call", group_by: ["namespace"] } },
      [],
    ],
    ["groups by alert name", { route: { receiver: "on-call", group_by: ["alertname"] } }, ["program_id"]],
    ["no grouping", { route: { receiver: "on-call", group_by: ["..."] } }, ["program_id"]],
  ])("has the right notes for %s", async (_, change, texts) => {
    const found = await diagnoses({ config: { ...SHIPPED, receivers, ...change } });
    const notes = found.filter(({ note }) => note).map(({ ok, message }) => ok && message);
    expect(notes).toEqual(texts.map((text) => expect.stringContaining(text) as string));
  });
});
