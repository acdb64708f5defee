import { oneLine, systemClock } from "../../library/base/index.ts";
import { isSecured } from "../../library/server/index.ts";
import type { Cluster } from "../../library/kube/index.ts";
import { type DoctorResult, examine, isFailedCheck, isNote, summarize } from "../doctor/index.ts";
import type { Command } from "./definition.ts";
import { examineCollectors } from "../clients/collectors.ts";
import { EXIT } from "../errors.ts";
import { connectionFlags, type ConnectionSettings } from "../flags/connection.ts";
import { pickFlags } from "../flags/definition.ts";
import { prometheusFlags, type PrometheusSettings } from "../flags/prometheus.ts";
import { metricsAddress, runFlags, type RunSettings } from "../flags/run.ts";
import { openTargets, targetFlags, type TargetSettings } from "../flags/targets.ts";
import { openCluster } from "../open-cluster.ts";
import { outputFlags, type OutputSettings, print } from "../output.ts";
import { styled, type Terminal } from "../terminal.ts";

const TIMEOUT_MS = 30_000;

const RUN_FLAGS = [
  "kubeconfig",
  "context",
  "namespaces",
  "keepLogs",
  "alertLogLine",
  "controllerLogs",
  "controllerLogsNamespaces",
  "watchResources",
  "config",
  "owners",
  "profiles",
  "metricsBindAddress",
  "metricsSecure",
  "statusBindAddress",
] as const;

type DoctorSettings = Pick<RunSettings, (typeof RUN_FLAGS)[number]> &
  ConnectionSettings &
  TargetSettings &
  PrometheusSettings &
  OutputSettings;

export const command: Command<DoctorSettings> = {
  flags: { ...pickFlags(runFlags, RUN_FLAGS), ...targetFlags, ...prometheusFlags, ...outputFlags, ...connectionFlags },
  fileFlags: runFlags,
  examples: ["stalewatch doctor --namespace shop --watch-resource apps/v1/deployments"],
  async run(settings, { terminal, signal }) {
    const timeout = AbortSignal.timeout(TIMEOUT_MS);
    await using cluster = await openCluster(settings, terminal);
    const diagnoses: DoctorResult[] = [];
    const results = examine({
      ...settings,
      ...settings.owners,
      reviewsTokens: reviewsTokens(settings, cluster),
      targets: openTargets(settings, cluster),
      cluster,
      variables: terminal.env,
      clock: systemClock,
      signal: signal ? AbortSignal.any([signal, timeout]) : timeout,
    });
    const report = (diagnosis: DoctorResult): void => {
      diagnoses.push(diagnosis);
      if (settings.output === "table") terminal.out(lineOf(diagnosis, terminal));
    };
    for await (const diagnosis of results) report(diagnosis);
    if (settings.statusBindAddress !== "0" && !isStatusSecured(settings))
      for (const diagnosis of await examineCollectors(settings.statusBindAddress, signal)) report(diagnosis);
    await print(terminal, settings, diagnoses, () => `\n${summarize(diagnoses)}\n`);
    return diagnoses.some(isFailedCheck) ? EXIT.failure : EXIT.success;
  },
};

/** Returns whether `run` would review the tokens of requests. */
function reviewsTokens(settings: DoctorSettings, cluster: Cluster): boolean {
  const metrics = { address: metricsAddress(settings, cluster), setBy: "--metrics-bind-address" };
  return isSecured("metrics", metrics, settings.metricsSecure) || isStatusSecured(settings);
}

function isStatusSecured({ statusBindAddress, metricsSecure }: DoctorSettings): boolean {
  return isSecured("status", { address: statusBindAddress, setBy: "--status-bind-address" }, metricsSecure);
}

function lineOf(result: DoctorResult, terminal: Terminal): string {
  const { ok, skipped, check, message, remedy, values } = result;
  const passed = isNote(result) ? styled(terminal, "yellow", "note") : styled(terminal, "green", "ok  ");
  const outcome = ok ? passed : styled(terminal, "red", "FAIL");
  const status = skipped ? styled(terminal, "yellow", "skip") : outcome;
  // Not indented, so that they can be pasted.
  const block = values?.replaceAll(/(?<=^ *)\S.*/gm, oneLine) ?? "";
  return `${status}  ${check.padEnd(11)}  ${oneLine(remedy === undefined ? message : `${message}: ${remedy}`)}\n${block}`;
}
