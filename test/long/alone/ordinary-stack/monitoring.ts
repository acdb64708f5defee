import { parse } from "yaml";
import { startReceivers } from "../../../real/alerts/receivers.ts";
import { Prometheus, type RealCluster, stalewatch } from "../../../real/harness/index.ts";
import type { Monitoring } from "../watches/programs.ts";
import { type Installation, SERVICE } from "./installation.ts";

/** With the defaults, a hung worker takes 25 minutes. */
const SOONER = ["--threshold=StalewatchWorkerHung=3m", "--for=StalewatchWorkerHung=3m"];

/** Returns what the installed command prints, as YAML or JSON. */
export async function printed<T extends object>(...args: readonly string[]): Promise<T> {
  const { code, stdout, stderr } = await stalewatch(...args);
  if (code !== 0) throw new Error(`stalewatch ${args.join(" ")} failed: ${stderr}`);
  return parse(stdout) as T;
}

/** Starts Alertmanager and Prometheus 3. By default, it scrapes and evaluates once a minute. */
export async function monitor(
  stack: AsyncDisposableStack,
  cluster: RealCluster,
  installations: readonly Installation[],
): Promise<Monitoring> {
  const { alertmanager, notifications } = stack.use(await startReceivers(await printed("rules", "--alertmanager")));
  const operators = { job_name: SERVICE, static_configs: installations.flatMap(({ targets }) => targets) };
  const config = {
    global: {},
    scrape_configs: [operators, apiServerJob(cluster)],
    alerting: { alertmanagers: [{ static_configs: [{ targets: [new URL(alertmanager.url).host] }] }] },
  };
  const rules = await printed("rules", "--controller-only", ...SOONER);
  const prometheus = stack.use(await Prometheus.start({ tool: "prometheus-3", rules, config }));
  console.log(`Prometheus: ${prometheus.url}`);
  return { prometheus, notifications };
}

/** With the labels of kube-prometheus-stack. */
function apiServerJob({ server, admin, authority }: RealCluster): object {
  return {
    job_name: "apiserver",
    scheme: "https",
    tls_config: { ca_file: authority.ca.certFile, cert_file: admin.certFile, key_file: admin.keyFile },
    static_configs: [{ targets: [new URL(server).host], labels: { namespace: "default", service: "kubernetes" } }],
  };
}
