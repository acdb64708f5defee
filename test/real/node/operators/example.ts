// The controller of the tutorial as an operator. Each copy has its own API group, so that they can have different faults.
import { cpSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "vitest";
import { codeBlocks, read } from "../../../docs/markdown.ts";
import { kubectl, objectsOf } from "../../chart/tools.ts";
import { type Json, packedProduct } from "../../harness/index.ts";
import { BUSYBOX, crane, pushImage, type NodeAccess } from "../../harness/node/index.ts";
import { expectCauseAndFix, expectReconciles, problemsOf } from "./diagnosis.ts";
import { apply } from "./manifests.ts";
import type { Installation, Operator } from "./operator.ts";
import { type Scenario, WRONG_WEBHOOK_CA } from "./scenarios.ts";
import { Workload } from "./workload.ts";

export const EXAMPLE = "examples/backup";

/** Needs the image of Stalewatch. */
export async function pushExample({ registry }: NodeAccess): Promise<void> {
  const settings = ["--workdir=/controller", "--entrypoint=/usr/local/bin/node", "--cmd=main.ts"];
  await pushImage(`${registry}/backup-controller:test`, copyController, settings, `${registry}/stalewatch:test`);
}

/** The files that the Dockerfile of the example puts into its image. */
function copyController(root: string): void {
  const folder = join(root, "controller");
  cpSync(join(packedProduct().project, "node_modules"), join(folder, "node_modules"), {
    recursive: true,
    verbatimSymlinks: true,
  });
  for (const name of ["controller.ts", "plan.ts"]) cpSync(join(EXAMPLE, name), join(folder, name));
  const type = readFileSync(join(EXAMPLE, "backup.ts"), "utf8");
  writeFileSync(
    join(folder, "backup.ts"),
    type.replace('group: "example.com"', 'group: process.env.GROUP ?? "example.com"'),
  );
  const main = codeBlocks(read("docs/runtime.md")).find(({ text }) => text.includes("leaderElection"));
  writeFileSync(join(folder, "main.ts"), main?.text ?? "");
  writeFileSync(join(folder, "package.json"), '{ "type": "module" }');
}

/** Gives a new copy the fault of the scenario, and checks the cause and the fix that Stalewatch names. */
export async function expectCopyToRecover(node: NodeAccess, prefix: string, scenario: Scenario): Promise<void> {
  const operator = copyOfExample(prefix);
  const installation = await operator.install(node);
  await using _ = installation.workload;
  await expectCauseAndFix(scenario, operator, installation);
  await kubectl(node, "-n", operator.namespace, "delete", "deployment", operator.deployment);
}

/** Freezes the watches of a new copy, which must reconcile later changes all the same, without a restart. */
export async function expectCopyToHeal(node: NodeAccess, prefix: string): Promise<void> {
  const operator = copyOfExample(prefix);
  const installation = await operator.install(node);
  await using workload = installation.workload;
  await expectReconciles(operator, installation);
  const { containerID } = await workload.container();
  await workload.freezeWatches();
  await expectReconciles(operator, installation);
  expect(await workload.container()).toMatchObject({ containerID });
  expect(await problemsOf(operator, installation)).toEqual([]);
  await kubectl(node, "-n", operator.namespace, "delete", "deployment", operator.deployment);
}

function copyOfExample(prefix: string): Operator {
  const name = `${prefix}-backups`;
  const group = `${prefix}.test`;
  const operator: Operator = {
    name,
    namespace: name,
    deployment: name,
    objectNamespace: `${prefix}-photos`,
    types: [`backups.${group}`],
    badObjects: [],
    neededPermission: { role: name, group: "batch", resource: "jobs", verbs: ["create"] },
    watchedCrd: `backups.${group}`,
    tooLittleMemory: "24Mi",
    electsLeader: true,
    // With a profile, the threshold starts at once.
    profiles: [{ group, resource: "backups", reconciled: ["status.activeJob"] }],
    install: (node) => install(node, operator, group),
  };
  return operator;
}

async function install(node: NodeAccess, operator: Operator, group: string): Promise<Installation> {
  const { name, objectNamespace } = operator;
  await crane(
    "mutate",
    `${node.registry}/backup-controller:test`,
    `--env=GROUP=${group}`,
    `--tag=${node.registry}/${name}:test`,
  );
  const text = ["crd.yaml", "deploy.yaml"].map((file) => readFileSync(join(EXAMPLE, file), "utf8")).join("---\n");
  const manifests = objectsOf(text.replaceAll("backup-controller", name).replaceAll("example.com", group));
  const { spec } = manifests.find(({ kind }) => kind === "Deployment") as Json;
  spec.replicas = 1;
  delete spec.template.spec.containers[0].resources;
  spec.template.spec.containers[0].readinessProbe.periodSeconds = 2;
  const workload = await Workload.start(node, operator, manifests);
  // Its Jobs get no pods.
  await kubectl(node, "-n", objectNamespace, "create", "quota", "none", "--hard=pods=0");
  const path = `/apis/${group}/v1/namespaces/${objectNamespace}/backups`;
  const backup = {
    apiVersion: `${group}/v1`,
    kind: "Backup",
    metadata: { generateName: "photos-" },
    spec: { image: BUSYBOX },
  };
  const createObjects = async (): Promise<void> => {
    await node.raw.post(path, backup);
    await node.raw.post(path, backup);
  };
  const reconciled = async (): Promise<boolean> => {
    const { items = [] } = await node.raw.get(path);
    return items.every(({ status }) => status?.activeJob !== undefined);
  };
  return { workload, createObjects, change: createObjects, reconciled };
}

/** The example has no webhook. This one leads to its metrics, whose certificate the API server does not trust. */
export const UNTRUSTED_WEBHOOK: Scenario = {
  ...WRONG_WEBHOOK_CA,
  faultOf({ name, namespace, objectNamespace }, { workload: { node } }) {
    const webhook = {
      name: "jobs.example.com",
      admissionReviewVersions: ["v1"],
      sideEffects: "None",
      clientConfig: { service: { namespace, name, port: 8443 } },
      namespaceSelector: { matchLabels: { "kubernetes.io/metadata.name": objectNamespace } },
      rules: [{ apiGroups: ["batch"], apiVersions: ["v1"], resources: ["jobs"], operations: ["CREATE"] }],
    };
    const kind = "ValidatingWebhookConfiguration";
    const remove = async (): Promise<void> => void (await kubectl(node, "delete", kind, name, "--ignore-not-found"));
    return {
      cause: () =>
        apply(node, [{ apiVersion: "admissionregistration.k8s.io/v1", kind, metadata: { name }, webhooks: [webhook] }]),
      fixByHand: remove,
      repair: remove,
    };
  },
};
