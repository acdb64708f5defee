// Writes the PodMonitor for an operator, from what its pod template says about metrics.
import { stringify } from "yaml";
import type { DeepReadonly, KubeObject } from "../../../library/kube/index.ts";
import type { TitledReader } from "../../../sidecar/index.ts";

interface OperatorContainer {
  readonly name: string;
  readonly command?: readonly string[];
  readonly args?: readonly string[];
  readonly ports?: readonly { readonly name?: string; readonly containerPort: number }[];
}

export interface OperatorWorkload extends KubeObject {
  readonly spec?: {
    readonly selector?: object;
    readonly template?: {
      readonly spec?: { readonly serviceAccountName?: string; readonly containers?: readonly OperatorContainer[] };
    };
  };
}

interface MetricsPort {
  readonly container: string;
  readonly number: number;
  /** Undefined if the pod doesn't declare the port, as in Kubebuilder's scaffold, or gives it no name. */
  readonly name: string | undefined;
  /** It serves HTTPS, and wants a token. */
  readonly isProtected: boolean;
}

/** Leaves out a loopback address, which only a proxy in the pod can reach. */
const BIND_FLAG = /(?:^| )--?metrics-(?:bind-)?addr(?:ess)?[= ](?:0\.0\.0\.0|\[::\])?:(\d+)\b/;
const PORT_NAME = /metrics|prom/;
const KUBEBUILDER_PORT = 8443;

export function metricsPortOf({ spec }: DeepReadonly<OperatorWorkload>): MetricsPort | undefined {
  return spec?.template?.spec?.containers?.map(findPort).find(Boolean);
}

/** Returns the port in controller-runtime's flag, or else one that is named for metrics. */
function findPort({
  name: container,
  command = [],
  args = [],
  ports = [],
}: OperatorContainer): MetricsPort | undefined {
  const flags = [...command, ...args].join(" ");
  const named = ports.find(({ name = "" }) => PORT_NAME.test(name));
  const number = Number(BIND_FLAG.exec(flags)?.[1]) || named?.containerPort;
  if (!number) return undefined;
  const name = ports.find(({ containerPort }) => containerPort === number)?.name;
  const secure = /--?metrics-secure(=false)?/.exec(flags);
  const isProtected = secure ? !secure[1] : number === KUBEBUILDER_PORT || name?.startsWith("https") === true;
  return { container, number, name, isProtected };
}

/** Returns YAML, with the labels by which `reader` selects PodMonitors. */
export function podMonitorFor(
  { metadata: { namespace, name }, spec }: DeepReadonly<OperatorWorkload>,
  port: MetricsPort,
  reader: TitledReader,
): string {
  const labels = reader.spec?.podMonitorSelector?.matchLabels;
  const protection = {
    scheme: "https",
    authorization: { credentials: { name: "metrics-token", key: "token" } },
    tlsConfig: { insecureSkipVerify: true },
  };
  const endpoint = { ...selectPort(port), ...(port.isProtected && protection) };
  const monitor = {
    apiVersion: "monitoring.coreos.com/v1",
    kind: "PodMonitor",
    metadata: { namespace, name, labels },
    spec: { selector: spec?.selector, podMetricsEndpoints: [endpoint] },
  };
  return stringify(monitor, { lineWidth: 0 });
}

function selectPort({ container, number, name }: MetricsPort): object {
  if (name !== undefined) return { port: name };
  // Discovery has one target per declared port, or one for a container without any. They merge once their addresses are equal.
  const relabelings = [
    { action: "keep", sourceLabels: ["__meta_kubernetes_pod_container_name"], regex: container },
    {
      sourceLabels: ["__meta_kubernetes_pod_ip"],
      regex: "(.*:.*)",
      targetLabel: "__address__",
      replacement: `[$1]:${number}`,
    },
    {
      sourceLabels: ["__meta_kubernetes_pod_ip"],
      regex: "([^:]+)",
      targetLabel: "__address__",
      replacement: `$1:${number}`,
    },
  ];
  return { relabelings };
}
