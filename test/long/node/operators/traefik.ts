import { globSync, readFileSync } from "node:fs";
import { objectsOf } from "../../../real/chart/tools.ts";
import type { Json } from "../../../real/harness/index.ts";
import { apply } from "../../../real/node/operators/manifests.ts";
import { type Condition, generationOf, type Operator } from "../../../real/node/operators/operator.ts";
import { Workload } from "../../../real/node/operators/workload.ts";
import { pushProgram, shipped } from "./programs.ts";

const NAME = "traefik";
const OBJECT_NAMESPACE = "web";
const GROUP = "gateway.networking.k8s.io";
const ROUTES = `/apis/${GROUP}/v1/namespaces/${OBJECT_NAMESPACE}/httproutes`;
const CHANGED = ["shop", "blog"];
const PORT = 8000;
const READ = ["get", "list", "watch"];
const RECONCILED_TYPES = ["gatewayclasses", "gateways", "httproutes", "grpcroutes", "tlsroutes", "backendtlspolicies"];

export const traefik: Operator = {
  name: NAME,
  namespace: NAME,
  deployment: NAME,
  objectNamespace: OBJECT_NAMESPACE,
  types: [`gatewayclasses.${GROUP}`, `gateways.${GROUP}`, `httproutes.${GROUP}`],
  badObjects: [`httproutes.${GROUP}/wrong-service`, `httproutes.${GROUP}/wrong-gateway`],
  neededPermission: { role: NAME, group: "discovery.k8s.io", resource: "endpointslices", verbs: ["list", "watch"] },
  watchedCrd: `tlsroutes.${GROUP}`,
  tooLittleMemory: "12Mi",
  electsLeader: false,

  async install(node) {
    const crds = globSync(shipped("gateway-crds/*.yaml"))
      .flatMap((file) => objectsOf(readFileSync(file, "utf8")))
      .filter(({ kind }) => kind === "CustomResourceDefinition");
    const manifests = [...crds, ...(permissions() as Json[]), deployment() as Json];
    await pushProgram(node, NAME, "bin/traefik");
    const workload = await Workload.start(node, traefik, manifests);
    const createObjects = (): Promise<void> => apply(node, objects());
    await createObjects();
    let changes = 0;
    return {
      workload,
      createObjects,
      async change() {
        changes += 1;
        for (const name of CHANGED) {
          await node.raw.patch(`${ROUTES}/${name}`, { spec: { hostnames: [`${name}-${changes}.example.com`] } });
        }
      },
      async reconciled() {
        return (await Promise.all(CHANGED.map((name) => node.raw.get(`${ROUTES}/${name}`)))).every(isAccepted);
      },
    };
  },
};

function isAccepted(object: Json): boolean {
  const conditions: Condition[] = object["status"]?.parents[0]?.conditions ?? [];
  const holds = ({ status, observedGeneration }: Condition): boolean =>
    status === "True" && observedGeneration === generationOf(object);
  return conditions.length > 0 && conditions.every(holds);
}

/** The package of Traefik has no manifests. */
function permissions(): object[] {
  const apiGroup = "rbac.authorization.k8s.io";
  const rules = [
    { apiGroups: [""], resources: ["namespaces", "services", "secrets", "configmaps"], verbs: READ },
    { apiGroups: ["discovery.k8s.io"], resources: ["endpointslices"], verbs: READ },
    { apiGroups: [GROUP], resources: [...RECONCILED_TYPES, "referencegrants"], verbs: READ },
    { apiGroups: [GROUP], resources: RECONCILED_TYPES.map((type) => `${type}/status`), verbs: ["update"] },
  ];
  return [
    { apiVersion: "v1", kind: "ServiceAccount", metadata: { namespace: NAME, name: NAME } },
    { apiVersion: `${apiGroup}/v1`, kind: "ClusterRole", metadata: { name: NAME }, rules },
    {
      apiVersion: `${apiGroup}/v1`,
      kind: "ClusterRoleBinding",
      metadata: { name: NAME },
      roleRef: { apiGroup, kind: "ClusterRole", name: NAME },
      subjects: [{ kind: "ServiceAccount", namespace: NAME, name: NAME }],
    },
  ];
}

function deployment(): object {
  const labels = { "app.kubernetes.io/name": NAME };
  const args = [
    "--providers.kubernetesgateway",
    `--entrypoints.web.address=:${PORT}`,
    "--ping",
    "--log.level=INFO",
    "--global.checknewversion=false",
  ];
  const readinessProbe = { httpGet: { path: "/ping", port: 8080 }, periodSeconds: 2 };
  const pod = { serviceAccountName: NAME, containers: [{ name: NAME, command: [NAME], args, readinessProbe }] };
  return {
    apiVersion: "apps/v1",
    kind: "Deployment",
    metadata: { namespace: NAME, name: NAME, labels },
    spec: { selector: { matchLabels: labels }, template: { metadata: { labels }, spec: pod } },
  };
}

function objects(): object[] {
  const apiVersion = `${GROUP}/v1`;
  const namespace = OBJECT_NAMESPACE;
  const controllerName = "traefik.io/gateway-controller";
  const listeners = [{ name: "web", protocol: "HTTP", port: PORT }];
  return [
    { apiVersion, kind: "GatewayClass", metadata: { name: NAME }, spec: { controllerName } },
    { apiVersion, kind: "Gateway", metadata: { namespace, name: "edge" }, spec: { gatewayClassName: NAME, listeners } },
    {
      apiVersion: "v1",
      kind: "Service",
      metadata: { namespace, name: "site" },
      spec: { selector: { app: "site" }, ports: [{ name: "http", port: 80 }] },
    },
    ...[...CHANGED, "docs"].map((name) => route(name, "edge", "site")),
    route("wrong-service", "edge", "missing"),
    route("wrong-gateway", "missing", "site"),
  ];
}

function route(name: string, gateway: string, service: string): object {
  const rules = [{ backendRefs: [{ name: service, port: 80 }] }];
  return {
    apiVersion: `${GROUP}/v1`,
    kind: "HTTPRoute",
    metadata: { namespace: OBJECT_NAMESPACE, name },
    spec: { parentRefs: [{ name: gateway }], hostnames: [`${name}.example.com`], rules },
  };
}
