import { chownSync, mkdirSync, mkdtempSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { kubectl } from "../../../real/chart/tools.ts";
import { type ClusterAccess, Daemon, type Json } from "../../../real/harness/index.ts";

const ACCOUNT_FOLDER = "/var/run/secrets/kubernetes.io/serviceaccount";
const ENTRYPOINT = ["/usr/local/bin/node", "/app/bin/stalewatch.js"];

/**
 * Does the work of a kubelet: runs the first container of a Deployment in the file system of the image, with its user, arguments,
 * variables, volumes and token. Uses the network of this machine. Needs root.
 */
export async function startPod(cluster: ClusterAccess, image: string, { metadata, spec }: Json): Promise<Daemon> {
  const { namespace = "" } = metadata;
  const { containers, volumes, serviceAccountName } = spec.template.spec;
  const {
    args,
    env,
    volumeMounts,
    securityContext: { runAsUser, runAsGroup },
  } = containers[0];
  const mount = (path: string, files: Record<string, string>): void => {
    mkdirSync(join(image, path), { recursive: true });
    for (const [name, text] of Object.entries(files)) writeFileSync(join(image, path, name), text);
  };
  const token = await kubectl(cluster, "-n", namespace, "create", "token", serviceAccountName);
  mount(ACCOUNT_FOLDER, { token: token.trim(), namespace, "ca.crt": cluster.authority.ca.cert });
  for (const { name, mountPath } of volumeMounts) {
    const { configMap, emptyDir } = volumes.find((volume: Json) => volume["name"] === name);
    mount(
      mountPath,
      emptyDir ? {} : (await cluster.raw.get(`/api/v1/namespaces/${namespace}/configmaps/${configMap.name}`))["data"],
    );
    if (emptyDir) chownSync(join(image, mountPath), runAsUser, runAsGroup);
  }
  const { hostname, port } = new URL(cluster.server);
  return new Daemon({
    name: "pod",
    command: "chroot",
    args: [`--userspec=${runAsUser}:${runAsGroup}`, image, ...ENTRYPOINT, ...args],
    directory: mkdtempSync(join(cluster.directory, "pod-")),
    env: {
      KUBERNETES_SERVICE_HOST: hostname,
      KUBERNETES_SERVICE_PORT: port,
      ...Object.fromEntries(env.map(({ name, value }: Json) => [name, value])),
    },
  });
}
