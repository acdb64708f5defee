// Gives the program the arguments, the environment variables and the mounted files of the container that it replaces.
import { existsSync, mkdirSync } from "node:fs";
import { basename, join, resolve } from "node:path";
import { recordsIn, StalewatchError } from "../../../runtime/base/index.ts";
import type { DirectAccess } from "../../trial/index.ts";
import type { LaunchSpec, ProxyAccess } from "../program.ts";
import { SERVICE_ACCOUNT } from "../variables.ts";
import { expand, Kubelet } from "./kubelet.ts";
import { textAt } from "./objects.ts";
import { PodRoot } from "./pod-root.ts";
import { containerArguments, type OperatorPod } from "./workload.ts";

/** The variables that are not taken from the container: the program would not be found, or would look for another cluster. */
const OF_TRIAL = /^(?:PATH|HOME|KUBECONFIG|KUBERNETES_(?:MASTER|SERVICE_\w+))$/;
const LEADER_ELECTION = /^(--?(?:leader-elect|enable-leader-election))(?:=true)?$/;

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
  const passed = [...variables].filter(([name]) => !OF_TRIAL.test(name));
  const mountPaths = mountVolumes(workload, kubelet, root, mirror);
  if (!unshare) {
    const relocate = (text: string): string =>
      text.replaceAll(/(?<=^|[=,:\s])\/[^,:\s]*/g, (path) =>
        mountPaths.some((mountPath) => `${path}/`.startsWith(`${mountPath}/`)) ? root.locate(path) : path,
      );
    // controller-runtime looks for the certificate of its webhooks in the temporary folder.
    mkdirSync(root.locate("/tmp"), { recursive: true });
    const relocated = Object.fromEntries(passed.map(([name, value]) => [name, relocate(value)]));
    return {
      words: [...program, ...args.map((word) => relocate(word).replace(LEADER_ELECTION, "$1=false"))],
      env: { ...env, TMPDIR: root.locate("/tmp"), ...relocated },
    };
  }
  root.write(join(SERVICE_ACCOUNT, "namespace"), Buffer.from(workload.namespace));
  root.write(join(SERVICE_ACCOUNT, "ca.crt"), Buffer.from(certificate));
  // With a token, kopf calls kubernetes.default.svc, whatever the variables say.
  const hasToken = !program.some((word) => basename(word) === "kopf");
  if (hasToken) root.write(join(SERVICE_ACCOUNT, "token"), Buffer.from(token));
  const { hostname, port } = new URL(url);
  const address = hasToken && { KUBERNETES_SERVICE_HOST: hostname, KUBERNETES_SERVICE_PORT: port };
  return {
    words: [...root.enter(unshare, [...mountPaths, SERVICE_ACCOUNT]), ...program, ...args],
    env: { ...env, TMPDIR: "/tmp", ...Object.fromEntries(passed), ...address },
  };
}

/** Writes the files, and again when their object changes. Returns the paths of the mounts. */
function mountVolumes(
  { container }: OperatorPod,
  kubelet: Kubelet,
  root: PodRoot,
  mirror: DirectAccess["mirror"],
): readonly string[] {
  // The trial has its own service account, and the machine its own devices.
  const mounts = recordsIn(container["volumeMounts"]).filter(
    (mount) => !/^\/(?:dev|proc|sys)\b|\/kubernetes\.io\/serviceaccount/.test(textAt(mount, "mountPath")),
  );
  const mountPaths = mounts.map((mount) => resolve("/", textAt(mount, "mountPath")));
  const writeFiles = (): void => {
    for (const [path, content] of mounts.flatMap((mount) => kubelet.files(mount))) root.write(path, content);
  };
  writeFiles();
  for (const folder of mountPaths.map((path) => root.locate(path)))
    if (!existsSync(folder)) mkdirSync(folder, { recursive: true });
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
