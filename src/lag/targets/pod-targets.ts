// Discovers a controller's pods, so that each can be scraped directly.
//
// Scraping a Service with two replicas would reach either one at random, and mix up the leader's caches with the
// standby's. So we list the pods on each discovery, and connect to each pod's IP address for a single scrape.
import { isIP } from "node:net";
import { omitUndefined } from "../../library/base/index.ts";
import { defineResource, type KubeClient, type KubeObject, type Resource } from "../../library/kube/index.ts";
import { MetricsEndpoint, type MetricsEndpointOptions } from "./scrape/endpoint.ts";
import { ScrapeError } from "./scrape/errors.ts";
import type { ScrapeSource } from "./scrape/parser.ts";
import { limitMembers, type TargetGroup } from "./groups.ts";
import { programIdOfTarget } from "./programs.ts";
import type { Target } from "./scraped-metrics.ts";

/** Selects pods by a Service or by labels, within one namespace, so that other tenants can't add their own pods. */
export interface PodSelection {
  readonly by: "service" | "pods";
  readonly namespace: string;
  /** Name of the Service, or label selector. */
  readonly match: string;
}

interface PodTargetsOptions extends Pick<Target, "name" | "scope"> {
  readonly selection: PodSelection;
  /** The IP address of each pod replaces the host of the URL. */
  readonly endpoint: MetricsEndpointOptions;
  readonly client: Pick<KubeClient, "get" | "list">;
}

interface ServiceWithSelector extends KubeObject {
  readonly spec?: { readonly selector?: Readonly<Record<string, string>> };
}

const core = { group: "", version: "v1" };
export const services: Resource<ServiceWithSelector> = defineResource<ServiceWithSelector>({
  ...core,
  kind: "Service",
  resource: "services",
  keep: ["spec.selector"],
});
const pods = defineResource<KubeObject & { status?: { phase?: string; podIP?: string } }>({
  ...core,
  kind: "Pod",
  resource: "pods",
  keep: ["status.phase", "status.podIP"],
});

/** Returns a group with one target per running pod. Pods need not be ready, because a cache that never syncs keeps them unready. */
export function podTargets(options: PodTargetsOptions): TargetGroup {
  const { name, scope, selection, endpoint, client } = options;
  const { by, namespace, match } = selection;
  const address = `${by}/${namespace}/${match}`;
  const tls = by === "service" ? { serverName: `${match}.${namespace}.svc` } : {};
  return {
    name,
    address,
    async discover(_clock, signal) {
      const labelSelector = by === "service" ? await serviceSelector(options, signal) : match;
      const targets: Target[] = [];
      for await (const { items } of client.list(pods, { namespace, labelSelector, signal })) {
        for (const { metadata, status: { phase, podIP = "" } = {} } of items) {
          if (phase !== "Running" || isIP(podIP) === 0) continue;
          const url = new URL(endpoint.url);
          url.hostname = isIP(podIP) === 6 ? `[${podIP}]` : podIP;
          const source = singleUse({ ...endpoint, ...tls, url });
          const known = omitUndefined({ scope, programId: programIdOfTarget({ namespace, pod: metadata.name }) });
          targets.push({ name: `${name}/${metadata.name}`, address: url.href, source, ...known });
        }
      }
      limitMembers(targets.length, address, "use a label that only the controller has");
      if (targets.length > 0) return targets;
      const remedy = `check kubectl -n ${namespace} get pods -l ${labelSelector}`;
      throw new ScrapeError("selection", `${address} selects no running pod`, remedy);
    },
  };
}

async function serviceSelector({ client, selection }: PodTargetsOptions, signal: AbortSignal): Promise<string> {
  const { namespace, match: name } = selection;
  const { spec } = await client.get(services, { namespace, name }, { signal });
  const labels = Object.entries(spec?.selector ?? {}).map(([key, value]) => `${key}=${value}`);
  if (labels.length > 0) return labels.join(",");
  throw new ScrapeError("selection", `Service ${namespace}/${name} has no selector`, "use a pod label or a URL");
}

function singleUse(options: MetricsEndpointOptions): ScrapeSource {
  const endpoint = new MetricsEndpoint(options);
  return {
    async read(request) {
      try {
        return await endpoint.read(request);
      } finally {
        await endpoint.close();
      }
    },
    close: () => endpoint.close(),
  };
}
