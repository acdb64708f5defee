// Creates the objects of an installation in the cluster of a run, and starts the program in place of its container.
import { type Json, recordsIn } from "../../../runtime/base/index.ts";
import {
  addNode,
  type Api,
  type ApiType,
  fieldsAt,
  isSuccess,
  notTriedIfAny,
  pathOf,
  statusMessage,
  type TrialSetup,
} from "../../trial/index.ts";
import { DEFINITIONS } from "../custom-types.ts";
import { startBehindProxy } from "../program.ts";
import type { EnvVars } from "../variables.ts";
import type { Installation } from "./installation.ts";
import { launchAsContainer } from "./launch.ts";
import { badInstallation, readName, namespaceOf } from "./objects.ts";
import { findUnshare } from "./pod-root.ts";
import { firstUnreachable, webhooksIn } from "./webhooks.ts";

/** The types that the trial's cache always watches: the container reads the first three, and the simulation must see the workloads. */
const FOLLOWED: readonly ApiType[] = [
  ...["configmaps", "secrets", "pods"].map((resource) => ({ group: "", version: "v1", resource })),
  ...["deployments", "statefulsets", "daemonsets"].map((resource) => ({ group: "apps", version: "v1", resource })),
];

const WEBHOOKS: ApiType = {
  group: "admissionregistration.k8s.io",
  version: "v1",
  resource: "mutatingwebhookconfigurations",
};

export function startInstalled(
  installation: Installation,
  program: readonly string[],
  variables: EnvVars,
  note: (message: string) => void,
): TrialSetup["startProgram"] {
  const { types, objects, workload } = installation;
  // A type with one version is never converted, so its webhook may lack a caBundle for good.
  const converted = types.filter(
    (type) => hasWebhooks(type) && recordsIn(fieldsAt(type, "spec")["versions"]).length > 1,
  );
  const webhookNames = [...converted, ...objects].flatMap(webhooksIn).map(({ name }) => name);
  const unshare = workload && findUnshare(variables);
  if (workload && !unshare)
    note(
      "this system allows no mount namespace, so the program gets no service account, other paths for its volumes, and --leader-elect=false. A path that is built into it leads to your files",
    );
  return async (access, direct) => {
    const namespace = workload?.namespace ?? access.namespace;
    const unserved = new Set<string>();
    const callsWebhooks = (await direct.api.served(WEBHOOKS)) !== undefined;
    const withWebhooks = (callsWebhooks ? converted : []).map(
      (type) => `${DEFINITIONS}/${encodeURIComponent(readName(type))}`,
    );
    // A pod runs on a node, so an operator may rely on finding one.
    if (workload) await addNode(direct.api);
    for (const object of objects) {
      const path = await ensureObject(object, namespace, direct.api);
      if (path === undefined) unserved.add(String(object["kind"]));
      else if (hasWebhooks(object)) withWebhooks.push(path);
    }
    await Promise.all(FOLLOWED.map((type) => direct.mirror.follow(type)));
    const started = await startBehindProxy(program, variables, { ...access, namespace }, (launch) =>
      workload ? launchAsContainer(workload, direct.mirror, unshare, launch) : launch,
    );
    return Object.assign(started, {
      notTried: [
        ...installation.notTried,
        ...notTriedIfAny("calling the webhook", callsWebhooks ? [] : webhookNames, "that needs a real API server"),
        ...notTriedIfAny("installing", [...unserved].toSorted(), "the API server lacks such a type"),
      ],
      // The program may write the caBundle itself.
      async silentWebhook() {
        const answers = await Promise.all(withWebhooks.map((path) => direct.api.send("GET", path)));
        return await firstUnreachable(answers.flatMap(({ body }) => webhooksIn(body)));
      },
    });
  };
}

function hasWebhooks(object: Json): boolean {
  return webhooksIn(object).length > 0;
}

/** Creates an object unless it exists. Returns its path, or undefined if its type is not served. */
async function ensureObject(object: Json, fallback: string, api: Api): Promise<string | undefined> {
  const [version = "", group = ""] = String(object["apiVersion"]).split("/").toReversed();
  const type = await api.findType(group, version, ({ kind }) => kind === object["kind"]);
  if (!type) return undefined;
  const namespace = type.namespaced ? namespaceOf(object, fallback) : undefined;
  if (namespace) await api.send("POST", "/api/v1/namespaces", { metadata: { name: namespace } });
  const metadata = { ...fieldsAt(object, "metadata"), namespace, resourceVersion: undefined };
  const answer = await api.send("POST", pathOf(type, namespace), { ...object, metadata });
  if (!isSuccess(answer) && answer.status !== 409) {
    const message = `the API server has refused the ${type.kind} ${readName(object)}: ${statusMessage(answer)}`;
    throw badInstallation(message, "correct the file of --install");
  }
  return pathOf(type, namespace, readName(object));
}
