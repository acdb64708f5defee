// Recognizes the flags of a container that would lead the program to another cluster than that of the trial.

const OF_KUBECONFIG = /^(?:(?:[\w.-]+[-_.])?kube[-_]?config(?:[-_](?:path|file))?|kube[-_]?context)$/i;
const OF_ADDRESS =
  /^(?:(?:kube|k8s|kubernetes)[-_.]?(?:master|api|(?:api[-_]?)?server)|master|apiserver)(?:[-_]?(?:url|host))?$/i;
/** Other servers have these names too, so the value decides. */
const OF_ANY_SERVER = /^(?:api[-_])?server$/;
const API_SERVER = /^https:\/\/(?:kubernetes(?:\.default[\w.]*)?(?::\d+)?|[^/]+:6443)\/?$/;

/** Returns the names of those flags, without their dashes. */
export function clusterFlagsIn(words: readonly string[]): readonly string[] {
  return words.flatMap((word, index) => {
    const [, name = "", value = words[index + 1] ?? "-"] = /^--?([^=]+)(?:=(.*))?$/s.exec(word) ?? [];
    return choosesCluster(name, value) ? name : [];
  });
}

function choosesCluster(name: string, value: string): boolean {
  const isSwitch = /^(?:true$|false$|-)/.test(value);
  if (OF_ANY_SERVER.test(name)) return API_SERVER.test(value);
  return !isSwitch && (OF_KUBECONFIG.test(name) || OF_ADDRESS.test(name));
}
