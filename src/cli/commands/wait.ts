import { constants } from "node:os";
import { oneLine, resolveEnv } from "../../runtime/base/index.ts";
import { stopOnSignals } from "../../runtime/controller/index.ts";
import { resources } from "../../runtime/kube/index.ts";
import type { Command, Context } from "./definition.ts";
import { UsageError } from "../errors.ts";
import {
  checkFlags,
  type CheckSettings,
  clusterFlags,
  type ClusterSettings,
  sidecarFlags,
  terminationMessagesFlag,
} from "../flags/common.ts";
import { durationOrZero, flag, type Flags, pickFlags, toggle } from "../flags/definition.ts";
import { namespacesFlag } from "../flags/names.ts";
import { selectorFlags, type SelectorSettings } from "../flags/selection.ts";
import { openCluster } from "../open-cluster.ts";
import { listOne } from "../own-namespace.ts";
import { note } from "../terminal.ts";

interface WaitSettings extends ClusterSettings, SelectorSettings, Pick<CheckSettings, "thresholds"> {
  readonly namespaces: readonly string[];
  readonly timeoutMs?: number;
  readonly failFast: boolean;
  readonly logs: boolean;
  readonly terminationMessages: boolean;
  readonly requestTimeoutMs?: number;
}

const flags: Flags<WaitSettings> = {
  namespaces: { ...namespacesFlag("namespace of the Jobs"), defaultHelp: "the namespace of the context" },
  ...selectorFlags,
  timeoutMs: flag("--timeout DURATION", "maximum time to wait for the Jobs; 0 looks once", durationOrZero, {
    defaultHelp: "no limit",
  }),
  failFast: toggle("--fail-fast", "also end at a problem that only a person can fix, such as a missing image"),
  logs: toggle("--logs", "also print the last 20 log lines of up to 10 Jobs that have not succeeded", { only: "flag" }),
  terminationMessages: terminationMessagesFlag,
  ...pickFlags(checkFlags, ["thresholds"]),
  ...clusterFlags,
  ...pickFlags(sidecarFlags([]), ["requestTimeoutMs"]),
};

export const command: Command<WaitSettings> = {
  flags,
  argument: ["[job/NAME...]", "the Jobs to wait for, which need not exist yet; NAME works too"],
  examples: [
    "stalewatch wait job/migrate -n shop --timeout 10m",
    "stalewatch wait job/migrate job/seed --fail-fast --logs",
    "stalewatch wait -l release=2026-01 --timeout 1h",
  ],
  async run(settings, context) {
    const names = namesOf(context.allArguments, settings);
    if (settings.namespaces.length > 1) throw new UsageError("wait reads one namespace", "select it with -n");
    const signal = context.signal ?? stopOnSignals();
    try {
      const exitCode = await wait(names, settings, { ...context, signal });
      if (!signal.aborted) return exitCode;
    } catch (error) {
      if (!signal.aborted) throw error;
    }
    return interrupted(signal, context);
  },
};

async function wait(
  names: readonly string[],
  settings: WaitSettings,
  { terminal, signal }: Context & { readonly signal: AbortSignal },
): Promise<number> {
  await using cluster = await openCluster(settings, terminal);
  const { namespaces, requestTimeoutMs = 30_000 } = settings;
  const [namespace = cluster.namespace] = namespaces;
  // A cache would retry a wrong address or a missing permission forever.
  await listOne(resources.jobs, namespace, { cluster, timeoutMs: requestTimeoutMs, signal });
  // It needs most of the sidecar.
  const { waitForJobs } = await import("../wait/wait.ts");
  const request = { ...settings, names, namespace, requestTimeoutMs };
  return await waitForJobs(request, { cluster, terminal, signal, env: resolveEnv() });
}

/** `job/NAME` and `job NAME` in the spellings of kubectl. */
const TYPE = /^jobs?(?:\.v1)?(?:\.batch)?(?:\/|$)/i;
const NAME = /^[a-z\d](?:[-.a-z\d]*[a-z\d])?$/;

/** Throws a `UsageError`, also for a name that no Job can ever have. */
function namesOf(words: readonly string[], { selector }: SelectorSettings): readonly string[] {
  const [first = ""] = words;
  const isType = TYPE.exec(first)?.[0] === first && !first.endsWith("/");
  const names = words.slice(isType ? 1 : 0).map((word) => {
    const name = word.includes("/") ? word.replace(TYPE, "") : word;
    if (NAME.test(name)) return name;
    throw new UsageError(`"${oneLine(word)}" is not the name of a Job`, "use job/NAME, and -n for the namespace");
  });
  if (names.length === 0 && selector === undefined) throw new UsageError("no Job", "use job/NAME or --selector");
  if (names.length > 0 && selector !== undefined) {
    throw new UsageError("--selector cannot be used with a name", "remove one");
  }
  return [...new Set(names)];
}

/** A shell ends its script only if the command dies from the signal. Process 1 of a container cannot, and exits with the shell's code. */
function interrupted({ reason }: AbortSignal, { terminal, signal }: Context): number {
  const name = String(reason).includes("SIGTERM") ? "SIGTERM" : "SIGINT";
  note(terminal, "interrupted: this does not stop any Job");
  if (signal === undefined) process.kill(process.pid, name);
  return 128 + constants.signals[name];
}
