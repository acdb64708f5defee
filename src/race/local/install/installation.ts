// Turns the manifests from --install into the objects that each run creates. start.ts then creates them and starts the
// program.
//
// Given a chart's output, for example, we pick the container that the user's program replaces, generate its missing
// certificates, and keep only the webhooks that lead to it. Nothing else runs in a trial, so other webhooks,
// APIServices and init containers are left out, and listed in `notTried`.
import { type Json, recordsIn } from "../../../library/base/index.ts";
import { selfSignedPair } from "../../../library/server/index.ts";
import { fieldsAt, type NotTried, notTriedIfAny } from "../../trial/index.ts";
import { isType, readObjects } from "../manifests.ts";
import { certificateSecrets, withKeystores } from "./certificates.ts";
import { clusterFlagsIn } from "./cluster-flags.ts";
import { referencedNamespace } from "./namespace.ts";
import { badInstallation, readName, namespaceOf, textAt, valueAt, wordsAt } from "./objects.ts";
import { withBundles } from "./olm.ts";
import {
  addressOf,
  authorityOf,
  changeWebhooks,
  isConfiguration,
  localTarget,
  servicesOf,
  trusting,
  type Webhook,
  webhooksIn,
} from "./webhooks.ts";
import {
  candidatesAmong,
  chooseWorkload,
  containerArguments,
  type OperatorPod,
  workloadAdvice,
  type WorkloadHints,
  workloadsIn,
} from "./workload.ts";

export interface Installation {
  /** The CustomResourceDefinitions. */
  readonly types: readonly Json[];
  /** All other objects, in the order of their creation. */
  readonly objects: readonly Json[];
  readonly workload: OperatorPod | undefined;
  /** The containers that do not run. */
  readonly others: readonly OperatorPod[];
  /** If we chose no container to replace, the ones that might still be the controller. */
  readonly passedOver: readonly OperatorPod[];
  /** The certificate of the Secrets that were generated, if any were. */
  readonly certificate: string | undefined;
  readonly notTried: readonly NotTried[];
}

interface InstallSettings {
  readonly installPaths: readonly string[];
  readonly typePaths?: readonly string[];
  readonly workload?: string;
}

/** Reads the manifests, and chooses the container to replace. Rejects with `RACE_SAMPLE` or `RACE_INSTALL`. */
export async function readInstallation(
  { installPaths, typePaths = [], workload: wanted }: InstallSettings,
  program: readonly string[],
  note: (message: string) => void,
): Promise<Installation> {
  const manifests = await readManifests(installPaths, note);
  const hooks = manifests.filter(isLaterHook);
  const written = withBundles(manifests.filter((object) => !hooks.includes(object)));
  const hasCustomTypes = typePaths.length > 0 || written.some(isType);
  const workload = placeWorkload(written, { program, wanted, hasCustomTypes }, note);
  const containers = workloadsIn(written, workload?.namespace ?? "default");
  for (const message of workloadNotes(workload, containers, program)) note(message);
  const isOwn = (webhook: Webhook): boolean => localTarget(addressOf(webhook), written, workload) !== undefined;
  const webhooks = written.flatMap(webhooksIn);
  const foreign = webhooks.filter((webhook) => !isOwn(webhook)).map(({ name }) => name);
  const pair = selfSignedPair(Date.now(), workload ? [...servicesOf(written, workload).keys()] : []);
  const secrets = workload ? certificateSecrets(written, workload, pair) : [];
  const certificate = secrets.length > 0 ? pair.cert : undefined;
  const keepOwn = (webhook: Webhook): Json | undefined =>
    isOwn(webhook) ? trusting(webhook, authorityOf(webhook) ?? certificate ?? "") : undefined;
  const called = new Set(webhooks.map((webhook) => localTarget(addressOf(webhook), written, workload)?.service));
  const all = [...written, ...secrets].map((object) =>
    called.has(object) ? withAnyAddress(object) : changeWebhooks(object, keepOwn),
  );
  // An APIService that does not respond breaks discovery for every client.
  const services = all.filter(({ kind }) => kind === "APIService");
  const initContainers = recordsIn(fieldsAt(workload?.pod ?? {}, "spec")["initContainers"]).map((each) =>
    textAt(each, "name"),
  );
  const objects = [...all, ...(workload ? [workload.pod] : [])].filter(
    (object) => !isType(object) && !services.includes(object),
  );
  return {
    types: all.filter(isType),
    objects: objects.toSorted((first, second) => createOrder(first) - createOrder(second)),
    workload,
    others: containers.filter(({ container }) => container !== workload?.container),
    passedOver: workload ? [] : candidatesAmong(containers, written),
    certificate,
    notTried: [
      ...notTriedIfAny("calling the webhook", foreign, "no Service routes it to the controller"),
      ...notTriedIfAny("serving the APIService", services.map(readName), "the trial has no aggregated APIs"),
      ...notTriedIfAny("running the init container", initContainers, "only the controller runs"),
      ...notTriedIfAny("creating the Helm hook", [...new Set(hooks.map(readName))], "helm install does not create it"),
      ...notTriedIfAny("generating the keystore of", withKeystores(written).map(readName), "the trial writes only PEM"),
    ],
  };
}

/** If several files have the same object, the last one wins. */
async function readManifests(
  installPaths: readonly string[],
  note: (message: string) => void,
): Promise<readonly Json[]> {
  const byTitle = new Map<string, Json>();
  for (const path of installPaths) {
    const found = await readObjects(path, note);
    if (found.length === 0)
      throw badInstallation(`--install ${path} has no objects`, "pass the output of kustomize build or helm template");
    for (const object of found)
      byTitle.set([object["apiVersion"], object["kind"], namespaceOf(object, ""), readName(object)].join("/"), object);
  }
  return [...byTitle.values()];
}

/**
 * Ranks objects for creation. Pods come late, because they may need a class that the installation defines. Webhook
 * configurations come last, because nothing serves them yet.
 */
function createOrder(object: Json): number {
  if (object["kind"] === "Namespace") return 0;
  if (isConfiguration(object)) return 3;
  return object["kind"] === "Pod" ? 2 : 1;
}

/** Makes a headless Service an ordinary one, because the API server can't call a webhook through a headless Service. */
function withAnyAddress(service: Json): Json {
  return { ...service, spec: { ...fieldsAt(service, "spec"), clusterIP: undefined, clusterIPs: undefined } };
}

/** Whether Helm creates the object only for a test, an upgrade, a rollback or a deletion. */
function isLaterHook(object: Json): boolean {
  const events = valueAt(object, "metadata", "annotations", "helm.sh/hook");
  return typeof events === "string" && !events.includes("install");
}

/** Chooses the container, and puts its pod into the namespace that the installation refers to if it has none. */
function placeWorkload(
  objects: readonly Json[],
  hints: WorkloadHints,
  note: (message: string) => void,
): OperatorPod | undefined {
  const workload = chooseWorkload(objects, hints);
  if (!workload || namespaceOf(workload.owner, "") !== "") return workload;
  const namespace = referencedNamespace(objects, workload) ?? workload.namespace;
  if (namespace === workload.namespace) return workload;
  note(`objects in --install that have no namespace go into ${namespace}, because other objects refer to them there`);
  return chooseWorkload(objects, hints, namespace);
}

function workloadNotes(
  workload: OperatorPod | undefined,
  all: readonly OperatorPod[],
  program: readonly string[],
): readonly string[] {
  if (!workload) {
    const advice = workloadAdvice(all) ?? "add its pod's manifest";
    const loss = "so it gets no arguments, variables, files or webhooks from there";
    return [`the controller does not replace any container in --install, ${loss}. To get those, ${advice}`];
  }
  const { title, container } = workload;
  const shellNote = "that container runs a shell, so the controller gets only the arguments from the command line";
  return [
    `the controller replaces the container ${title}`,
    ...(containerArguments(container, program) ? [] : [shellNote]),
    ...clusterFlagsIn([...wordsAt(container, "command"), ...wordsAt(container, "args")]).map(
      (name) =>
        `leaving out --${name} from that container, because it selects a cluster. The controller uses the trial's cluster`,
    ),
  ];
}
