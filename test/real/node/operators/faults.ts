import { kubectl } from "../../chart/tools.ts";
import type { Json, Rule } from "../../harness/index.ts";
import { apply, base64, whenEstablished } from "./manifests.ts";
import type { Installation, Operator, Permission } from "./operator.ts";
import type { Workload } from "./workload.ts";

const ROLES = "/apis/rbac.authorization.k8s.io/v1/clusterroles";

interface Fault {
  /** The operator's objects are gone until the repair, so none can be changed or wait. */
  readonly deletesObjects?: boolean;
  /** The symptom can follow some seconds later. */
  cause(): Promise<void>;
  /** The part of the fix that Stalewatch cannot print as a command. */
  fixByHand?(): Promise<void>;
  /** Resolves when the pod is ready. It also works after another fix. */
  repair(): Promise<void>;
}

export type FaultOf = (operator: Operator, installation: Installation) => Fault;

export const lostPermission: FaultOf = ({ neededPermission }, { workload }) => {
  const { role, verbs } = neededPermission;
  const rules: Rule[] = named(workload.manifestsOf("ClusterRole"), role)["rules"];
  const path = `${ROLES}/${role}`;
  const restore = async (): Promise<void> => void (await workload.node.raw.patch(path, { rules }));
  return {
    ...(neededPermission.resource === "secrets" && { fixByHand: restore }),
    async cause() {
      await workload.node.raw.patch(path, { rules: rules.flatMap((rule) => without(rule, neededPermission)) });
      if (verbs.includes("watch")) await workload.restart(); // an open watch keeps working
    },
    async repair() {
      await restore();
      await workload.whenRolledOut();
    },
  };
};

export const lostCrd: FaultOf = ({ watchedCrd, types, objectNamespace }, installation) => {
  const { workload } = installation;
  const deletesObjects = types.includes(watchedCrd);
  const install = async (): Promise<void> => {
    await apply(workload.node, [named(workload.manifestsOf("CustomResourceDefinition"), watchedCrd)]);
    await whenEstablished(workload.node, watchedCrd);
    if (deletesObjects) await installation.createObjects();
  };
  return {
    deletesObjects,
    async cause() {
      const inNamespace = (...args: string[]): Promise<string> =>
        kubectl(workload.node, "-n", objectNamespace, ...args);
      if (deletesObjects) {
        // Finalizers would keep the CRD.
        const names = (await inNamespace("get", watchedCrd, "--output=name")).trim().split("\n");
        await inNamespace("delete", "--wait=false", ...names);
        const left = (await inNamespace("get", watchedCrd, "--output=name")).split("\n").filter(Boolean);
        if (left.length > 0)
          await inNamespace("patch", ...left, "--type=merge", '--patch={"metadata":{"finalizers":null}}');
      }
      await kubectl(workload.node, "delete", "crd", watchedCrd);
      await workload.restart(); // a cache that has synced once stays usable
    },
    fixByHand: install,
    async repair() {
      await install();
      await replacePod(workload); // the kubelet waits up to five minutes after a crash
    },
  };
};

export const outOfMemory: FaultOf = ({ tooLittleMemory }, { workload }) => ({
  cause: () => workload.set("resources", `--limits=memory=${tooLittleMemory}`),
  async repair() {
    await workload.set("resources", "--limits=memory=1Gi");
    await workload.whenRolledOut();
  },
});

export const badImage: FaultOf = (_, { workload }) => ({
  cause: () => workload.set("image", `*=${workload.image}-missing`),
  async repair() {
    await workload.set("image", `*=${workload.image}`);
    await workload.whenRolledOut();
  },
});

export const frozenWatches: FaultOf = (_, { workload }) => ({
  cause: () => workload.freezeWatches(),
  repair: () => replacePod(workload),
});

/** Only for an operator with admission webhooks. */
export const wrongWebhookCa: FaultOf = (_, { workload }) => {
  const { node } = workload;
  const kinds = ["MutatingWebhookConfiguration", "ValidatingWebhookConfiguration"];
  const configurations = kinds.flatMap((kind) => workload.manifestsOf(kind));
  return {
    async cause() {
      const wrong = structuredClone(configurations);
      for (const { clientConfig } of wrong.flatMap(({ webhooks }) => webhooks)) {
        clientConfig.caBundle = base64(node.authority.ca.cert);
      }
      await apply(node, wrong);
    },
    fixByHand: () => apply(node, configurations),
    repair: () => apply(node, configurations),
  };
};

async function replacePod(workload: Workload): Promise<void> {
  await workload.restart();
  await workload.whenReady();
}

function named(manifests: readonly Json[], name: string): Json {
  const found = manifests.find(({ metadata }) => metadata.name === name);
  if (!found) throw new Error(`no manifest is named ${name}`);
  return found;
}

/** Returns rules that grant all that this one does, except the permission. */
function without(rule: Rule, { group, resource, verbs: lost }: Permission): Rule[] {
  const { apiGroups = [], resources = [], verbs } = rule;
  if (!apiGroups.includes(group) || !resources.includes(resource)) return [rule];
  const reduced = { ...rule, resources: [resource], verbs: verbs.filter((verb) => !lost.includes(verb)) };
  const others = resources.filter((other) => other !== resource);
  return others.length > 0 ? [{ ...rule, resources: others }, reduced] : [reduced];
}
