import { readFileSync } from "node:fs";
import { join } from "node:path";
import { kubectl, objectsOf } from "../../../real/chart/tools.ts";
import { type Json, persistently } from "../../../real/harness/index.ts";
import type { NodeAccess } from "../../../real/harness/node/index.ts";
import { apply, base64, selfSigned } from "../../../real/node/operators/manifests.ts";
import { generationOf, type Operator } from "../../../real/node/operators/operator.ts";
import { Workload } from "../../../real/node/operators/workload.ts";
import { pushProgram, shipped } from "./programs.ts";

const NAMESPACE = "capi-system";
const OBJECT_NAMESPACE = "fleet";
const GROUP = "cluster.x-k8s.io";
const INFRASTRUCTURE = `infrastructure.${GROUP}`;
const DEPLOYMENTS = `/apis/${GROUP}/v1beta2/namespaces/${OBJECT_NAMESPACE}/machinedeployments`;
const CHANGED = ["edge", "prod"];

export const clusterApi: Operator = {
  name: "cluster-api",
  namespace: NAMESPACE,
  deployment: "capi-controller-manager",
  objectNamespace: OBJECT_NAMESPACE,
  types: ["clusters", "machinedeployments", "machinesets", "machines"].map((plural) => `${plural}.${GROUP}`),
  badObjects: [`clusters.${GROUP}/broken`],
  neededPermission: { role: "capi-manager-role", group: GROUP, resource: "machinepools", verbs: ["list", "watch"] },
  watchedCrd: `machinepools.${GROUP}`,
  tooLittleMemory: "12Mi",
  electsLeader: true,

  async install(node) {
    const provider = ["DemoCluster", "DemoMachine", "DemoMachineTemplate"].map(providerCrd);
    const manifests = [...(await shippedManifests(node)), ...provider] as Json[];
    await pushProgram(node, "cluster-api", "manager");
    const workload = await Workload.start(node, clusterApi, manifests);
    // The Service of the webhooks follows the pod a moment later.
    const createObjects = (): Promise<void> =>
      persistently(() => apply(node, [...CHANGED.flatMap(healthyCluster), cluster("broken")]));
    await createObjects();
    return {
      workload,
      createObjects,
      async change() {
        for (const name of CHANGED) await resize(node, `${DEPLOYMENTS}/${name}`);
      },
      async reconciled() {
        const objects = await Promise.all(CHANGED.map((name) => node.raw.get(`${DEPLOYMENTS}/${name}`)));
        return objects.every(isResized);
      },
    };
  },
};

function isResized(object: Json): boolean {
  const { spec, status } = object;
  return status?.observedGeneration === generationOf(object) && status.replicas === spec.replicas;
}

/** While the webhooks fail, only the subresource `scale` accepts a change. It records no time in `managedFields`. */
async function resize(node: NodeAccess, path: string): Promise<void> {
  const spec = { replicas: (await node.raw.get(path))["spec"].replicas === 1 ? 2 : 1 };
  try {
    await node.raw.patch(path, { spec });
  } catch (thrown) {
    if (!String(thrown).includes("failed calling webhook")) throw thrown;
    await node.raw.patch(`${path}/scale`, { spec });
  }
}

/** Does the work of clusterctl, which fills in variables, and of cert-manager. */
async function shippedManifests(node: NodeAccess): Promise<object[]> {
  const file = join(node.directory, "cluster-api.yaml");
  await kubectl(node, "kustomize", shipped("cluster-api.manifests/default"), `--output=${file}`);
  const manifests = objectsOf(readFileSync(file, "utf8").replaceAll(/\$\{\w+:=([^}]*)\}/g, "$1"));
  const metadata = { namespace: NAMESPACE, name: "capi-webhook-service-cert" };
  const { certificate, secret } = await selfSigned(node, `capi-webhook-service.${NAMESPACE}.svc`, metadata);
  for (const { webhooks = [], spec } of manifests) {
    const conversions = spec?.conversion?.webhook ? [spec.conversion.webhook] : [];
    for (const { clientConfig } of [...webhooks, ...conversions]) clientConfig.caBundle = base64(certificate);
  }
  return [secret, ...manifests.filter(({ apiVersion }) => apiVersion !== "cert-manager.io/v1")];
}

/** A type of an infrastructure provider that does not run, so Machines never get a node. */
function providerCrd(kind: string): object {
  const plural = `${kind.toLowerCase()}s`;
  const schema = { openAPIV3Schema: { type: "object", "x-kubernetes-preserve-unknown-fields": true } };
  const versions = [{ name: "v1", served: true, storage: true, schema }];
  return {
    apiVersion: "apiextensions.k8s.io/v1",
    kind: "CustomResourceDefinition",
    metadata: { name: `${plural}.${INFRASTRUCTURE}`, labels: { [`${GROUP}/v1beta2`]: "v1" } },
    spec: { group: INFRASTRUCTURE, scope: "Namespaced", names: { kind, plural }, versions },
  };
}

function cluster(name: string): object {
  return {
    apiVersion: `${GROUP}/v1beta2`,
    kind: "Cluster",
    metadata: { namespace: OBJECT_NAMESPACE, name },
    spec: { infrastructureRef: { apiGroup: INFRASTRUCTURE, kind: "DemoCluster", name } },
  };
}

function healthyCluster(name: string): object[] {
  const apiVersion = `${INFRASTRUCTURE}/v1`;
  const metadata = { namespace: OBJECT_NAMESPACE, name };
  const infrastructureRef = { apiGroup: INFRASTRUCTURE, kind: "DemoMachineTemplate", name };
  const machine = { clusterName: name, bootstrap: { dataSecretName: "bootstrap" }, infrastructureRef };
  return [
    { apiVersion, kind: "DemoCluster", metadata, spec: {}, status: { initialization: { provisioned: true } } },
    { apiVersion, kind: "DemoMachineTemplate", metadata, spec: { template: { spec: { size: "small" } } } },
    cluster(name),
    {
      apiVersion: `${GROUP}/v1beta2`,
      kind: "MachineDeployment",
      metadata,
      spec: {
        clusterName: name,
        replicas: 1,
        selector: { matchLabels: { pool: name } },
        template: { metadata: { labels: { pool: name } }, spec: machine },
      },
    },
  ];
}
