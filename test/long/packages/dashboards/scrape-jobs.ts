export function scrapeJob(name: string, url: string): object {
  const { protocol, host } = new URL(url);
  return { job_name: name, scheme: protocol.slice(0, -1), static_configs: [{ targets: [host] }] };
}

/** As deploy/servicemonitor.yaml configures it. */
export function sidecarJob(url: string): object {
  return { ...scrapeJob("stalewatch", url), honor_labels: true };
}
