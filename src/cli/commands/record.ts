import { systemClock, systemRandom, version } from "../../runtime/base/index.ts";
import { stopOnSignals } from "../../runtime/controller/index.ts";
import { record } from "../../monitor/files/index.ts";
import { KubeClient } from "../../runtime/kube/index.ts";
import type { Command } from "./definition.ts";
import { EXIT, UsageError } from "../errors.ts";
import { clusterFlags, type ClusterSettings, namespacesOf, scopeFlags, type ScopeSettings } from "../flags/common.ts";
import { duration, flag, text } from "../flags/definition.ts";
import { ownersFlag } from "../flags/owners.ts";
import type { RunSettings } from "../flags/run.ts";
import { openTargets, targetFlags, type TargetSettings } from "../flags/targets.ts";
import { openCluster } from "../open-cluster.ts";
import { warn } from "../terminal.ts";

type RecordSettings = ClusterSettings &
  ScopeSettings &
  TargetSettings &
  Pick<RunSettings, "owners"> & { readonly file?: string; readonly forMs?: number };

export const command: Command<RecordSettings> = {
  flags: {
    file: flag("-o, --output FILE", "new file to write; compressed if its name ends in .gz", text, { only: "flag" }),
    forMs: flag("--for DURATION", "stop after this time, instead of when interrupted", duration),
    ...scopeFlags,
    owners: ownersFlag,
    ...clusterFlags,
    ...targetFlags,
  },
  examples: ["stalewatch record -o incident.ndjson.gz --for 30m"],
  async run(settings, { terminal, signal }) {
    const { file: path, forMs } = settings;
    if (path === undefined) throw new UsageError("--output is required", "set it to a new file");
    const stop = signal ?? stopOnSignals();
    await using cluster = await openCluster(settings, terminal);
    const warnings = new Set<string>();
    const options = {
      client: new KubeClient({ transport: cluster.transport, userAgent: `stalewatch/${version}` }),
      ...settings.owners,
      namespaces: namespacesOf(settings),
      targets: openTargets(settings, cluster),
      targetIntervalMs: settings.targetIntervalMs,
      path,
      onProblem: (problem: string) => {
        if (!warnings.has(problem)) warn(terminal, problem);
        warnings.add(problem);
      },
      env: { clock: systemClock, random: systemRandom },
    };
    await record(options, forMs === undefined ? stop : AbortSignal.any([stop, AbortSignal.timeout(forMs)]));
    return EXIT.success;
  },
};
