// Gives the program the arguments, environment variables and mounted files of the container that it replaces.
//
// Suppose that the Deployment passes `--config=/etc/operator/config.yaml`, and mounts that file from a ConfigMap. With
// a mount namespace, the program finds it at that very path (see pod-root.ts). Without one, we rewrite the argument to
// point into a scratch folder. The files follow changes to their ConfigMaps and Secrets, and the variables are resolved
// again at each restart.
import { existsSync } from "node:fs";
import { basename, isAbsolute, join, resolve } from "node:path";
import { type Json, recordsIn, StalewatchError } from "../../../library/base/index.ts";
import type { DirectAccess } from "../../trial/index.ts";
import { KUBECONFIG_PLACEHOLDER, type LaunchSpec, type ProxyAccess } from "../program.ts";
import { SERVICE_ACCOUNT } from "../variables.ts";
import { expand, Kubelet, type PodFile } from "./kubelet.ts";
import { neededPaths } from "./needed-paths.ts";
import { textAt } from "./objects.ts";
import { isWithin, PodRoot } from "./pod-root.ts";
import { serviceVariables } from "./service-variables.ts";
import { containerArguments, type OperatorPod } from "./workload.ts";

/**
 * Variables that we never take from the container, because the program wouldn't be found, or would look for another
 * cluster.
 */
const OF_TRIAL = /^(?:PATH|HOME|KUBECONFIG|KUBERNETES_(?:MASTER|SERVICE_\w+))$/;
const LEADER_ELECTION = /^(--?(?:leader-elect|enable-leader-election))(?:=true)?$/;
/**
 * Mounts that we skip: the trial provides the service account, and the machine provides /proc, /sys and /dev, except
 * for /dev/shm.
 */
const NOT_MOUNTED = /^\/(?:proc|sys|dev(?!\/shm(?:\/|$)))(?:\/|$)|\/kubernetes\.io\/serviceaccount(?:\/|$)/;
/** Every container has its own copy of these, even without a volume. */
const TEMPORARY_FOLDERS: readonly string[] = ["/tmp", "/var/tmp"];
const SHELL_NAME = /^[A-Za-z_]\w*$/;
/**
 * Matches a relative path, alone or as a flag's value. A word without a dot or slash is more likely a subcommand or a
 * setting.
 */
const RELATIVE_PATH = /(?<=^|^-[^=]*=)(?=.*[./])[\w.][\w./-]*$/;

/**
 * Writes the pod's files, and returns a function that builds the command for each start. Without `unshare` (a mount
 * namespace), that rewrites volume paths and turns leader election off.
 */
export function launchAsContainer(
  workload: OperatorPod,
  mirror: DirectAccess["mirror"],
  unshare: readonly string[] | undefined,
  { words: program, env, scratch, url, certificate, token }: LaunchSpec & ProxyAccess,
): () => LaunchSpec {
  const { container } = workload;
  const kubelet = new Kubelet(workload, mirror, { certificate, token });
  const root = new PodRoot(scratch);
  // With a token, kopf calls kubernetes.default.svc, whatever the variables say.
  const hasToken = unshare !== undefined && !program.some((word) => basename(word) === "kopf");
  const clusterVariables = hasToken ? serviceVariables(proxyAsService(url)) : [];
  // The trial's Services lead nowhere, so the user's own variable with the same name takes precedence.
  const links = new Map([...[...kubelet.serviceLinks()].filter(([name]) => !(name in env)), ...clusterVariables]);
  let variables = kubelet.variables(links);
  const temporary = temporaryFolder(variables.get("TMPDIR"));
  const mountPaths = mountVolumes(workload, (mount) => kubelet.files(mount, variables), root, mirror);
  const ownPaths = [...mountPaths, ...TEMPORARY_FOLDERS, temporary];
  for (const path of ownPaths) root.own(path);

  /**
   * Makes a relative path to a mounted file absolute, because the program starts in the user's folder, not the
   * container's.
   */
  const anchor = (text: string): string =>
    text.replace(RELATIVE_PATH, (relative) => {
      const path = resolve("/", textAt(container, "workingDir"), relative);
      const isMounted = root.hasWritten(path) || (relative.includes("/") && mountPaths.includes(path));
      return isMounted && !existsSync(relative) ? path : relative;
    });
  const containerLaunch = (): { args: readonly string[]; passed: readonly (readonly [string, string])[] } => {
    unlessMissing(() => (variables = kubelet.variables(links)));
    const known = new Map([...links, ...variables]);
    const args = (containerArguments(container, program) ?? []).map((word) => anchor(expand(word, known)));
    // controller-runtime looks for the certificate of its webhooks below TMPDIR.
    const own = [...known.set("TMPDIR", temporary)].filter(([name]) => !OF_TRIAL.test(name));
    return { args, passed: [...own.map(([name, value]) => [name, anchor(value)] as const), ...clusterVariables] };
  };

  if (!unshare) {
    const relocate = (text: string): string =>
      text.replaceAll(/(?<=^|[=,:\s])\/[^,:\s]*/g, (path) =>
        ownPaths.some((own) => isWithin(path, own)) ? root.locate(path) : path,
      );
    return () => {
      const { args, passed } = containerLaunch();
      const relocated = Object.fromEntries(passed.map(([name, value]) => [name, relocate(value)]));
      return {
        words: [...program, ...args.map((word) => relocate(word).replace(LEADER_ELECTION, "$1=false"))],
        env: { ...env, ...relocated, TMPDIR: root.locate(temporary) },
      };
    };
  }
  root.own(SERVICE_ACCOUNT);
  root.write(join(SERVICE_ACCOUNT, "namespace"), Buffer.from(workload.namespace));
  root.write(join(SERVICE_ACCOUNT, "ca.crt"), Buffer.from(certificate));
  if (hasToken) root.write(join(SERVICE_ACCOUNT, "token"), Buffer.from(token), kubelet.tokenMode());
  // Keep the trial's own files outside the pod's folders, so that they survive if the program empties /tmp.
  const { KUBECONFIG = "", HOME = "", ...others } = env;
  const home = root.reach(HOME);
  const trialEnv = { KUBECONFIG: root.reach(KUBECONFIG), HOME: home, USERPROFILE: home };
  const userEnv = { ...others, USERPROFILE: undefined, TMPDIR: undefined };
  root.link(neededPaths({ words: program, env: userEnv }, process.cwd()));
  const entry = root.enter(unshare, process.cwd());
  return () => {
    const { args, passed } = containerLaunch();
    const words = [...program, ...args].map((word) => word.replaceAll(KUBECONFIG_PLACEHOLDER, trialEnv.KUBECONFIG));
    const all = { ...userEnv, ...trialEnv, ...Object.fromEntries(passed) };
    return { words: [...entry, ...restoring(all), ...words], env: all };
  };
}

function proxyAsService(url: string): Json {
  const { hostname, port } = new URL(url);
  return { metadata: { name: "kubernetes" }, spec: { clusterIP: hostname, ports: [{ name: "https", port }] } };
}

/** Returns an `env` command that restores variables such as `log.level`, which the shell that enters the pod drops. */
function restoring(variables: LaunchSpec["env"]): readonly string[] {
  const dropped = Object.entries(variables).filter(([name]) => !SHELL_NAME.test(name));
  return dropped.length > 0 ? ["env", "--", ...dropped.map(([name, value = ""]) => `${name}=${value}`)] : [];
}

/** Resolves the container's TMPDIR. Falls back to /tmp for `/` or a relative path, which would expose host files. */
function temporaryFolder(tmpdir: string = ""): string {
  return isAbsolute(tmpdir) && resolve(tmpdir) !== "/" ? resolve(tmpdir) : "/tmp";
}

/** Writes the files, and again when their object changes. Returns the paths of the mounts. */
function mountVolumes(
  { container }: OperatorPod,
  filesOf: (mount: Json) => ReturnType<Kubelet["files"]>,
  root: PodRoot,
  mirror: DirectAccess["mirror"],
): readonly string[] {
  const mounts = recordsIn(container["volumeMounts"]).filter((mount) => !NOT_MOUNTED.test(textAt(mount, "mountPath")));
  const mountPaths = mounts.map((mount) => resolve("/", textAt(mount, "mountPath")));
  let files = new Map<string, PodFile>();
  const writeFiles = (): void => {
    const earlier = files;
    files = new Map(mounts.flatMap(filesOf));
    for (const path of earlier.keys()) if (!files.has(path)) root.remove(path);
    for (const [path, { content, mode }] of files) root.write(path, content, mode);
  };
  writeFiles();
  mirror.onChange(({ type }) => {
    if (type.kind === "ConfigMap" || type.kind === "Secret") unlessMissing(writeFiles);
  });
  return mountPaths;
}

/** Skips the update if an object is missing. The kubelet also keeps the old files in that case. */
function unlessMissing(update: () => unknown): void {
  try {
    update();
  } catch (error) {
    if (!(error instanceof StalewatchError)) throw error;
  }
}
