import { readFileSync } from "node:fs";
import { Agent, request } from "undici";
import { onTestFinished } from "vitest";
import type { ClusterAccess, Json } from "../harness/index.ts";
import { MONITORING } from "./tools.ts";

/** The selectors and the service account that kube-prometheus-stack gives its Prometheus by default. */
export function stackSpec(release: string): object {
  const selector = { matchLabels: { release } };
  return {
    serviceAccountName: `${release}-prometheus`,
    serviceMonitorSelector: selector,
    serviceMonitorNamespaceSelector: {},
    podMonitorSelector: selector,
    podMonitorNamespaceSelector: {},
    ruleSelector: selector,
    ruleNamespaceSelector: {},
  };
}

/** Creates the object in the namespace monitoring, until the test ends. */
export async function addPrometheus(
  cluster: ClusterAccess,
  name: string,
  spec: object,
  kind: "Prometheus" | "PrometheusAgent" = "Prometheus",
): Promise<void> {
  const [prefix, resource] =
    kind === "Prometheus" ? [MONITORING, "prometheuses"] : [`${MONITORING}alpha1`, "prometheusagents"];
  const collection = `${prefix}/namespaces/monitoring/${resource}`;
  await cluster.raw.post(collection, { apiVersion: prefix.replace("/apis/", ""), kind, metadata: { name }, spec });
  onTestFinished(async () => void (await cluster.raw.delete(`${collection}/${name}`)));
}

/** The arguments of the first `helm install` after a heading of the install guide. */
export function installArguments(heading: string = "## With Helm"): string[] {
  const [, section = ""] = readFileSync("docs/install.md", "utf8").split(`\n${heading}\n`);
  const [, command] = /^helm (install (?:.*\\\n)*.*)$/m.exec(section) ?? [];
  if (command === undefined) throw new Error("docs/install.md has no helm install");
  return command
    .replace("REPOSITORY", "registry.example.com/stalewatch")
    .replace("TAG", "20261225")
    .replace("$(date +%s)", "1798500000")
    .replaceAll("'", "")
    .split(/[\s\\]+/);
}

/** Returns the status of a scrape with the scheme and the TLS settings of a monitor's endpoint. */
export async function scrape(endpoint: Json, address: string, token: string): Promise<number> {
  const dispatcher = new Agent({ connect: { rejectUnauthorized: !endpoint["tlsConfig"]?.insecureSkipVerify } });
  const headers = { authorization: `Bearer ${token}` };
  const { statusCode, body } = await request(`${endpoint["scheme"]}://${address}/metrics`, { dispatcher, headers });
  await body.dump();
  await dispatcher.close();
  return statusCode;
}

/** Does the work of kube-controller-manager, which would put a token into this Secret. */
export function tokenIn(cluster: ClusterAccess, { metadata }: Json): Promise<string> {
  const account = metadata.annotations?.["kubernetes.io/service-account.name"] ?? "";
  return cluster.serviceAccountToken(metadata.namespace ?? "", account, 3_600);
}
