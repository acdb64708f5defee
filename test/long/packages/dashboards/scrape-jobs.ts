export function scrapeJob(name: string, url: string, labels: Readonly<Record<string, string>> = {}): object {
  const { protocol, host } = new URL(url);
  return { job_name: name, scheme: protocol.slice(0, -1), static_configs: [{ targets: [host], labels }] };
}

/** Scrapes one pod of a Deployment, with the labels that a ServiceMonitor gives it. */
export function podJob(namespace: string, workload: string, url: string): object {
  const service = `${workload}-metrics-service`;
  return scrapeJob(service, url, { namespace, service, pod: `${workload}-7d9f8b6c55-x2k4p` });
}

/** As deploy/servicemonitor.yaml configures it. */
export function sidecarJob(url: string): object {
  return { ...podJob("stalewatch", "stalewatch", url), job_name: "stalewatch", honor_labels: true };
}
