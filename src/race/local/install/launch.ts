// Gives the program the arguments, the environment variables and the mounted files of the container that it replaces.
import { basename, isAbsolute, join, resolve } from "node:path";
import { recordsIn, StalewatchError } from "../../../runtime/base/index.ts";
import type { DirectAccess } from "../../trial/index.ts";
import { KUBECONFIG_PLACEHOLDER, type LaunchSpec, type ProxyAccess } from "../program.ts";
import { SERVICE_ACCOUNT } from "../variables.ts";
import { expand, Kubelet } from "./kubelet.ts";
import { neededPaths } from "./needed-paths.ts";
import { textAt } from "./objects.ts";
import { isWithin, PodRoot } from "./pod-root.ts";
import { containerArguments, type OperatorPod } from "./workload.ts";

/** The variables that are not taken from the container: the program would not be found, or would look for another cluster. */
const OF_TRIAL = /^(?:PATH|HOME|KUBECONFIG|KUBERNETES_(?:MASTER|SERVICE_\w+))$/;
const LEADER_ELECTION = /^(--?(?:leader-elect|enable-leader-election))(?:=true)?$/;
/** The trial has its own service account, and the machine its own devices. Shared memory is an ordinary volume. */
const NOT_MOUNTED = /^\/(?:proc|sys|dev(?!\/shm(?:\/|$)))(?:\/|$)|\/kubernetes\.io\/serviceaccount(?:\/|$)/;
/** Each container has these for itself, also without a volume. */
const TEMPORARY_FOLDERS: readonly string[] = ["/tmp", "/var/tmp"];

/** Returns the command to start. Without `unshare` (a mount namespace), it rewrites the paths of volumes and turns leader election off. */
export function launchAsContainer(
  workload: OperatorPod,
  mirror: DirectAccess["mirror"],
  unshare: readonly string[] | undefined,
  { words: program, env, scratch, url, certificate, token }: LaunchSpec & ProxyAccess,
): LaunchSpec {
  const kubelet = new Kubelet(workload, mirror);
  const root = new PodRoot(scratch);
  const variables = kubelet.variables();
  const args = (containerArguments(workload.container, program) ?? []).map((word) => expand(word, variables));
  const temporary = temporaryFolder(variables.get("TMPDIR"));
  // controller-runtime looks for the certificate of its webhooks below TMPDIR.
  const passed = [...new Map(variables).set("TMPDIR", temporary)].filter(([name]) => !OF_TRIAL.test(name));
  const ownPaths = [...mountVolumes(workload, kubelet, root, mirror), ...TEMPORARY_FOLDERS, temporary];
  for (const path of ownPaths) root.own(path);
  if (!unshare) {
    const relocate = (text: string): string =>
      text.replaceAll(/(?<=^|[=,:\s])\/[^,:\s]*/g, (path) =>
        ownPaths.some((own) => isWithin(path, own)) ? root.locate(path) : path,
      );
    const relocated = Object.fromEntries(passed.map(([name, value]) => [name, relocate(value)]));
    return {
      words: [...program, ...args.map((word) => relocate(word).replace(LEADER_ELECTION, "$1=false"))],
      env: { ...env, ...relocated, TMPDIR: root.locate(temporary) },
    };
  }
  root.own(SERVICE_ACCOUNT);
  root.write(join(SERVICE_ACCOUNT, "namespace"), Buffer.from(workload.namespace));
  root.write(join(SERVICE_ACCOUNT, "ca.crt"), Buffer.from(certificate));
  // With a token, kopf calls kubernetes.default.svc, whatever the variables say.
  const hasToken = !program.some((word) => basename(word) === "kopf");
  if (hasToken) root.write(join(SERVICE_ACCOUNT, "token"), Buffer.from(token));
  const { hostname, port } = new URL(url);
  const address = hasToken && { KUBERNETES_SERVICE_HOST: hostname, KUBERNETES_SERVICE_PORT: port };
  // The files of the trial stay out of the pod's folders, so the program still has them after it has emptied /tmp.
  const { KUBECONFIG = "", HOME = "", ...others } = env;
  const home = root.reach(HOME);
  const ofTrial = { KUBECONFIG: root.reach(KUBECONFIG), HOME: home, USERPROFILE: home };
  const words = [...program, ...args].map((word) => word.replaceAll(KUBECONFIG_PLACEHOLDER, ofTrial.KUBECONFIG));
  const ofUser = { ...others, USERPROFILE: undefined, TMPDIR: undefined };
  root.link(neededPaths({ words: program, env: ofUser }, process.cwd()));
  return {
    words: [...root.enter(unshare, process.cwd()), ...words],
    env: { ...ofUser, ...ofTrial, ...Object.fromEntries(passed), ...address },
  };
}

/** The root and a relative path would lead to files of the machine. */
function temporaryFolder(ofContainer: string = ""): string {
  return isAbsolute(ofContainer) && resolve(ofContainer) !== "/" ? resolve(ofContainer) : "/tmp";
}

/** Writes the files, and again when their object changes. Returns the paths of the mounts. */
function mountVolumes(
  { container }: OperatorPod,
  kubelet: Kubelet,
  root: PodRoot,
  mirror: DirectAccess["mirror"],
): readonly string[] {
  const mounts = recordsIn(container["volumeMounts"]).filter((mount) => !NOT_MOUNTED.test(textAt(mount, "mountPath")));
  const mountPaths = mounts.map((mount) => resolve("/", textAt(mount, "mountPath")));
  const writeFiles = (): void => {
    for (const [path, content] of mounts.flatMap((mount) => kubelet.files(mount))) root.write(path, content);
  };
  writeFiles();
  mirror.onChange(({ type }) => {
    if (type.kind !== "ConfigMap" && type.kind !== "Secret") return;
    try {
      writeFiles();
    } catch (error) {
      // The kubelet also keeps the files of an object that is gone.
      if (!(error instanceof StalewatchError)) throw error;
    }
  });
  return mountPaths;
}
