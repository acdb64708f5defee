import { systemRandom, version } from "../../library/base/index.ts";
import { stopOnSignals } from "../../library/controller/index.ts";
import { readTime, recordCluster } from "../../cluster/sources/index.ts";
import { Discovery, KubeClient } from "../../library/kube/index.ts";
import type { Command } from "./definition.ts";
import { EXIT, UsageError } from "../errors.ts";
import { clusterFlags, type ClusterSettings, namespacesOf, scopeFlags, type ScopeSettings } from "../flags/common.ts";
import { controllersFlag } from "../flags/controllers.ts";
import { duration, flag, text } from "../flags/definition.ts";
import { ownersFlag } from "../flags/owners.ts";
import type { RunSettings } from "../flags/run.ts";
import { openTargets, targetFlags, type TargetSettings } from "../flags/targets.ts";
import { openCluster } from "../open-cluster.ts";
import { note, warn } from "../terminal.ts";

type RecordSettings = ClusterSettings &
  ScopeSettings &
  TargetSettings &
  Pick<RunSettings, "owners" | "profiles"> & { readonly file?: string; readonly forMs?: number };

export const command: Command<RecordSettings> = {
  flags: {
    file: flag("-o, --output FILE", "new file to write; compressed if its name ends in .gz", text, { only: "flag" }),
    forMs: flag("--for DURATION", "stop after this long; by default, recording continues until interrupted", duration),
    ...scopeFlags,
    owners: ownersFlag,
    profiles: controllersFlag,
    ...clusterFlags,
    ...targetFlags,
  },
  examples: ["stalewatch record -o incident.ndjson.gz --for 30m"],
  async run(settings, { terminal, signal }) {
    const { file: path, forMs } = settings;
    if (path === undefined) throw new UsageError("--output is required", "set it to a new file");
    const stop = signal ?? stopOnSignals();
    await using cluster = await openCluster(settings, terminal);
    await readTime(cluster, stop);
    const printed = new Set<string>();
    const once = (print: typeof warn) => (problem: string) => {
      if (!printed.has(problem)) print(terminal, problem);
      printed.add(problem);
    };
    const options = {
      discovery: new Discovery({ transport: cluster.transport, userAgent: `stalewatch/${version}` }),
      client: new KubeClient({ transport: cluster.transport, userAgent: `stalewatch/${version}` }),
      ...settings.owners,
      namespaces: namespacesOf(settings),
      targets: openTargets(settings, cluster),
      targetIntervalMs: settings.targetIntervalMs,
      path,
      profiles: settings.profiles,
      onProblem: once(warn),
      onNote: once(note),
      env: { clock: cluster.clock, random: systemRandom },
    };
    await recordCluster(options, forMs === undefined ? stop : AbortSignal.any([stop, AbortSignal.timeout(forMs)]));
    return EXIT.success;
  },
};
