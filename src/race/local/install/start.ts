// Creates an installation's objects in a run's cluster, and starts the program in place of its container.
//
// startInstalled() is called once, and the function that it returns is called for each run. What we learn about the
// webhooks is kept across those runs. A type that the API server doesn't serve is skipped and reported as not tried,
// but a manifest that it rejects ends the trial.
import { type Json, systemClock } from "../../../library/base/index.ts";
import {
  addNode,
  type Api,
  type ApiType,
  fieldsAt,
  isSuccess,
  type NotTried,
  notTriedIfAny,
  pathOf,
  statusMessage,
  type TrialSetup,
} from "../../trial/index.ts";
import { startBehindProxy } from "../program.ts";
import type { ServiceRouter } from "../service-router.ts";
import type { EnvVars } from "../variables.ts";
import type { Installation } from "./installation.ts";
import { launchAsContainer } from "./launch.ts";
import { badInstallation, readName, namespaceOf } from "./objects.ts";
import { findUnshare } from "../unshare.ts";
import { isConverted, MUTATING, WebhookCalls, type WebhookFinding } from "./webhook-calls.ts";
import { webhooksIn } from "./webhooks.ts";

/**
 * The types that the trial's cache always watches: the first four for the container, and the workloads for the
 * simulation.
 */
const FOLLOWED: readonly ApiType[] = [
  ...["configmaps", "secrets", "services", "pods"].map((resource) => ({ group: "", version: "v1", resource })),
  ...["deployments", "statefulsets", "daemonsets"].map((resource) => ({ group: "apps", version: "v1", resource })),
];

export function startInstalled(
  installation: Installation,
  program: readonly string[],
  variables: EnvVars,
  note: (message: string) => void,
  router?: Pick<ServiceRouter, "route">,
): TrialSetup["startProgram"] {
  const { types, objects, workload } = installation;
  const webhookNames = [...types.filter(isConverted), ...objects].flatMap(webhooksIn).map(({ name }) => name);
  const findings = new Map<string, WebhookFinding>();
  const unshare = workload && findUnshare(variables);
  if (workload && !unshare)
    note(
      "this system does not allow mount namespaces, so the controller runs without a service account, with different paths for its volumes, and with --leader-elect=false. Any hard-coded path refers to your own files",
    );
  return async (access, direct) => {
    const namespace = workload?.namespace ?? access.namespace;
    const unserved = new Set<string>();
    const callsWebhooks = (await direct.api.served(MUTATING)) !== undefined;
    const calls = new WebhookCalls(installation, direct, findings, systemClock);
    if (router) router.route = (called) => calls.route(called);
    // A pod runs on a node, so an operator may rely on finding one.
    if (workload) await addNode(direct.api);
    for (const object of objects) {
      if (!(await ensureObject(object, namespace, direct.api))) unserved.add(String(object["kind"]));
    }
    await Promise.all(FOLLOWED.map((type) => direct.mirror.follow(type)));
    const started = await startBehindProxy(program, variables, { ...access, namespace }, (launch) =>
      workload ? launchAsContainer(workload, direct.mirror, unshare, launch) : () => launch,
    );
    const notTried = (): readonly NotTried[] => [
      ...installation.notTried,
      ...calls.notTried,
      ...notTriedIfAny("calling the webhook", callsWebhooks ? [] : webhookNames, "that needs a real API server"),
      ...notTriedIfAny("installing", [...unserved].toSorted(), "the API server does not serve that type"),
    ];
    Object.assign(started, { namespace });
    const withWebhooks = callsWebhooks ? Object.assign(started, { silentWebhook: () => calls.firstSilent() }) : started;
    return Object.defineProperty(withWebhooks, "notTried", { get: notTried });
  };
}

/** Creates an object unless it exists. Returns false if its type is not served. */
async function ensureObject(object: Json, fallback: string, api: Api): Promise<boolean> {
  const [version = "", group = ""] = String(object["apiVersion"]).split("/").toReversed();
  const type = await api.findType(group, version, ({ kind }) => kind === object["kind"]);
  if (!type) return false;
  const namespace = type.namespaced ? namespaceOf(object, fallback) : undefined;
  if (namespace) await api.send("POST", "/api/v1/namespaces", { metadata: { name: namespace } });
  const metadata = { ...fieldsAt(object, "metadata"), namespace, resourceVersion: undefined };
  const response = await api.send("POST", pathOf(type, namespace), { ...object, metadata });
  if (!isSuccess(response) && response.status !== 409) {
    const message = `the API server rejected the ${type.kind} ${readName(object)}: ${statusMessage(response)}`;
    throw badInstallation(message, "fix the manifest in --install");
  }
  return true;
}
