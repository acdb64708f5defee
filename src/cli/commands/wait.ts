// The `wait` command. It either waits for Jobs, or runs a command such as `helm upgrade` and reports on the Jobs that
// start meanwhile. The waiting itself is in ../wait. This file picks the mode, connects, and handles signals.
//
// The words after `--` are ambiguous: in `stalewatch wait -- migrate`, "migrate" could be a program or a Job.
// `runAround` decides which.
import { constants } from "node:os";
import { resolveEnv } from "../../library/base/index.ts";
import { signalBehind, stopOnSignals } from "../../library/controller/index.ts";
import type { Command, Context } from "./definition.ts";
import { errorText, UsageError } from "../errors.ts";
import {
  checkFlags,
  type CheckSettings,
  clusterFlags,
  type ClusterSettings,
  sidecarFlags,
  terminationMessagesFlag,
} from "../flags/common.ts";
import { durationOrZero, flag, type Flags, list, pickFlags, text, toggle } from "../flags/definition.ts";
import { splitPaths } from "../flags/lists.ts";
import { namespacesFlag } from "../flags/names.ts";
import { selectorFlags } from "../flags/selection.ts";
import { openCluster } from "../open-cluster.ts";
import { note } from "../terminal.ts";
import { CannotStartError, type Child, startChild } from "../wait/command/child.ts";
import { targetOf, withConnectionOf } from "../wait/command/connection.ts";
import { scopeOf } from "../wait/command/programs.ts";
import { findJob } from "../wait/find-job.ts";
import { isJobName, startsWithJob } from "../wait/names.ts";
import { selectedNamespace } from "../wait/namespace.ts";
import type { WaitContext, WaitRequest } from "../wait/request.ts";
import { type Selection, selectionOf, type SelectionSettings } from "../wait/selection.ts";

interface WaitSettings extends ClusterSettings, SelectionSettings, Pick<CheckSettings, "thresholds"> {
  readonly condition?: string;
  readonly timeoutMs?: number;
  readonly failFast: boolean;
  readonly logs: boolean;
  readonly terminationMessages: boolean;
  readonly requestTimeoutMs?: number;
}

const flags: Flags<WaitSettings> = {
  namespaces: {
    ...namespacesFlag("namespace of the Jobs; not repeatable"),
    defaultHelp:
      "the manifest's namespace, then the one that helm or kubectl uses in COMMAND, then the kubeconfig context's",
  },
  ...selectorFlags,
  files: list("-f, --filename FILE", "wait for the Jobs in these manifests; - is standard input", text, {
    split: splitPaths,
    only: "flag",
  }),
  condition: flag(
    "--for CONDITION",
    "accepted for compatibility with kubectl wait. The only valid value is condition=complete, " +
      "which changes nothing",
    { parse: parseCondition },
    { only: "flag" },
  ),
  timeoutMs: flag(
    "--timeout DURATION",
    "maximum time to wait for the Jobs; 0 checks them once and does not wait",
    durationOrZero,
    {
      defaultHelp: "no limit",
    },
  ),
  failFast: toggle(
    "--fail-fast",
    "stop waiting and exit with 10 when a Job has a problem that only a person can fix, such as a missing image, " +
      "or one that has lasted long enough to be a warning. A Job that is only slow does not end the wait",
  ),
  logs: toggle("--logs", "also print the last 20 log lines of up to 10 Jobs that have not succeeded", { only: "flag" }),
  terminationMessages: terminationMessagesFlag,
  ...pickFlags(checkFlags, ["thresholds"]),
  ...clusterFlags,
  ...pickFlags(sidecarFlags([]), ["requestTimeoutMs"]),
};

function parseCondition(value: string): string {
  if (/^condition=complete(?:=true)?$/i.test(value)) return value;
  throw new Error("use condition=complete, which also stops waiting when a Job fails, or use kubectl wait");
}

export const command: Command<WaitSettings> = {
  flags,
  argument: [
    "[job/NAME...]",
    "the Jobs to wait for, as job/NAME or NAME. The Jobs don't have to exist yet. A single - reads the names from " +
      "standard input. With -- COMMAND, wait runs that command, such as helm upgrade, and reports on the Jobs " +
      "that start while the command runs",
  ],
  usage: "[job/NAME...] [flags] [-- COMMAND]",
  examples: [
    "stalewatch wait job/migrate -n shop --timeout 10m",
    "stalewatch wait job/migrate job/seed --fail-fast --logs",
    "stalewatch wait -l release=2026-01 --timeout 1h",
    "kubectl create -f migrate.yaml | stalewatch wait",
    "stalewatch wait --fail-fast --logs -- helm upgrade shop ./chart -n shop",
  ],
  async run(settings, context) {
    const { allArguments, afterDashes = [], terminal } = context;
    const commandLine = startsWithJob(afterDashes) ? [] : afterDashes;
    if (commandLine[0] === "") throw new UsageError("the command after -- is empty", "add the command to run");
    const words = allArguments.slice(0, allArguments.length - commandLine.length);
    const selection = await selectionOf(words, settings, { terminal, hasCommand: commandLine.length > 0 });
    return commandLine.length > 0
      ? await runAround(commandLine, selection, settings, context)
      : await runForJobs(selection, settings, context);
  },
};

async function runForJobs(selection: Selection, settings: WaitSettings, context: Context): Promise<number> {
  const signal = context.signal ?? stopOnSignals();
  const { waitForJobs } = await import("../wait/wait.ts");
  try {
    const exitCode = await inCluster(selection, settings, { ...context, signal }, waitForJobs);
    if (!signal.aborted) return exitCode;
  } catch (error) {
    if (!signal.aborted) throw error;
  }
  return interrupted(signal, context);
}

/**
 * Runs the command and watches its Jobs. If all its words are valid Job names, it waits for those Jobs instead when:
 * - there's one word, and a Job with that name exists;
 * - there's one word, no such program exists, and --timeout limits the wait for a Job that may never appear;
 * - or the program can't be started, and the first word names an existing Job.
 */
async function runAround(
  commandLine: readonly string[],
  selection: Selection,
  settings: WaitSettings,
  context: Context,
): Promise<number> {
  const { terminal } = context;
  const scope = scopeOf(commandLine, terminal.env);
  const scoped = { ...selection, defaultNamespace: scope?.namespace };
  const kubectl = selection.names.length > 0 ? scope?.kubectl : undefined;
  const connection = withConnectionOf(scope, settings);
  const { waitAround } = await import("../wait/command/around.ts");
  const afterCommand = new AbortController();
  const signal = context.signal ?? afterCommand.signal;
  const start = async (): Promise<Child> => {
    const child = await startChild(commandLine, terminal, { readsOutput: kubectl !== undefined });
    // While the command runs, signals are meant for it. We only handle them once it has ended.
    if (!context.signal) void child.ended.then(() => abortOnSignals(afterCommand));
    return child;
  };
  // `--` may also come before the bare names of Jobs.
  const [first = ""] = commandLine;
  const mayBeJobs = commandLine.every(isJobName) && settings.selector === undefined;
  const mayBeOneJob = mayBeJobs && commandLine.length === 1;
  const asJobs = (): Promise<number> =>
    runForJobs({ ...scoped, names: [...new Set([...scoped.names, ...commandLine])] }, settings, context);
  const wait: RunWait = async (request, waitContext) => {
    if (mayBeOneJob && (await findJob(first, request, waitContext))) {
      note(terminal, `waiting for the Job ${first}: to run a program with that name, use its path`);
      return await asJobs();
    }
    try {
      const target = await targetOf(scope);
      return await waitAround({ start, helm: scope?.helm, kubectl, ...target }, request, waitContext);
    } catch (error) {
      if (!(error instanceof CannotStartError)) throw error;
      if (mayBeOneJob && error.exitCode === 127 && settings.timeoutMs !== undefined) return await asJobs();
      if (mayBeJobs && (await findJob(first, request, waitContext))) return await asJobs();
      terminal.err(errorText(error, false));
      return error.exitCode;
    }
  };
  try {
    const exitCode = await inCluster(scoped, connection, { ...context, signal }, wait);
    return exitCode === 128 + constants.signals.SIGINT ? endBy("SIGINT", context) : exitCode;
  } catch (error) {
    if (!afterCommand.signal.aborted) throw error;
    return interrupted(afterCommand.signal, context);
  }
}

function abortOnSignals(controller: AbortController): void {
  const signal = stopOnSignals();
  signal.addEventListener("abort", () => controller.abort(signal.reason), { once: true });
}

function interrupted({ reason }: AbortSignal, context: Context): number {
  note(context.terminal, "interrupted: no Job was stopped");
  return endBy(signalBehind(reason) ?? "SIGINT", context);
}

type RunWait = (request: WaitRequest, context: WaitContext) => Promise<number>;

async function inCluster(
  selection: Selection,
  settings: WaitSettings,
  { terminal, signal }: Context & { readonly signal: AbortSignal },
  wait: RunWait,
): Promise<number> {
  await using cluster = await openCluster(settings, terminal);
  const { requestTimeoutMs = 30_000 } = settings;
  const { names } = selection;
  const context = { cluster, terminal, signal, env: resolveEnv({ clock: cluster.clock }) };
  const namespace = await selectedNamespace(selection, { fallback: cluster.namespace, requestTimeoutMs }, context);
  return await wait({ ...settings, names, namespace, requestTimeoutMs }, context);
}

/**
 * Kills this process with the signal, because a shell only aborts its script if the command died that way. PID 1 in a
 * container can't, so it exits with the code that a shell would report. So does a caller that passed its own `signal`.
 */
function endBy(name: "SIGINT" | "SIGTERM", { signal }: Context): number {
  if (signal === undefined) process.kill(process.pid, name);
  return 128 + constants.signals[name];
}
