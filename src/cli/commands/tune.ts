// The `tune` command, which has four modes:
// - With --prometheus and no name, it ranks all controllers.
// - With --prometheus and a name, it measures that controller. Flags override what was measured.
// - With --sidecar, it asks a running controller for its own recommendation, and recomputes that if flags change an
//   input.
// - With neither, it plans from the flags alone.
import { concluded, formatDuration, oneLine, pluralize, systemClock } from "../../library/base/index.ts";
import type { SyncPeriodReport } from "../../library/status/index.ts";
import { shellQuoted } from "../../cluster/findings/index.ts";
import type { PromSeries } from "../../lag/targets/index.ts";
import {
  controllerNames,
  measureWithPrometheus,
  type PromQuery,
  type QueryOptions,
  rankControllers,
  recommendInProcess,
} from "../../tune/index.ts";
import {
  assess,
  type Inputs,
  inputsFrom,
  recommend,
  type Recommendation,
  type Situation,
  type Values,
  WEEK_SECONDS,
  withProcessPeriod,
} from "../../library/tuning/index.ts";
import type { Command, Context } from "./definition.ts";
import { EXIT, unknownName, UsageError } from "../errors.ts";
import { sidecarFlags, type SidecarSettings } from "../flags/common.ts";
import { flag, type Flags, type FlagTable, nameOf, text, toggle } from "../flags/definition.ts";
import { prometheusFlags, type PrometheusSettings } from "../flags/prometheus.ts";
import { labelName } from "../flags/mixin.ts";
import { formatQuota, inputFlags, type InputSettings, type Quota } from "../flags/tune.ts";
import { outputFlags, type OutputSettings, print, titled } from "../output.ts";
import { connectPrometheus } from "../clients/prometheus.ts";
import { loginOf } from "../clients/prometheus-login.ts";
import { querySidecar } from "../clients/sidecar.ts";
import { adviceEvidence, rankingEvidence } from "../tune-evidence.ts";
import { renderRanking } from "../tables/ranking.ts";
import { renderRecommendation } from "../tables/tune.ts";

interface TuneSettings extends InputSettings, PrometheusSettings, SidecarSettings, OutputSettings {
  readonly clusterLabel?: string;
  readonly callsQuery?: string;
  readonly details: boolean;
  readonly explain: boolean;
}

const queryFlags: Flags<Pick<TuneSettings, "clusterLabel" | "callsQuery">> = {
  clusterLabel: flag("--cluster-label LABEL", "Prometheus label that holds the cluster name", labelName, {
    defaultHelp: "cluster, and labels such as k8s_cluster_name",
  }),
  callsQuery: flag(
    "--calls-query PROMQL",
    "PromQL expression for the counters of the controller's calls to an external API, or for their rate()",
    text,
    {
      only: "flag",
      defaultHelp:
        "the counters of ACK, AWS Load Balancer Controller, Azure Service Operator, Upjet and external-secrets",
    },
  ),
};

const flags: Flags<TuneSettings> = {
  ...prometheusFlags,
  ...queryFlags,
  details: toggle("--details", "also print the reasons, the forecast, and each input with its source"),
  explain: toggle("--explain", "also print every PromQL query with its result"),
  ...sidecarFlags(["prometheus"]),
  ...outputFlags,
  ...inputFlags,
};

export const command: Command<TuneSettings> = {
  flags,
  argument: [
    "[CONTROLLER]",
    "name of the controller, as it appears in its metric labels. With --prometheus and no name, the command " +
      "ranks all controllers",
  ],
  examples: [
    "stalewatch tune --prometheus http://localhost:9090",
    "stalewatch tune orders --prometheus http://localhost:9090",
    "stalewatch tune orders --prometheus http://localhost:9090 --max-wait 10s --call-budget 1200/h",
    "stalewatch tune --objects 2000 --reconcile-time 40ms --sync-period 30s",
  ],
  async run(settings, context) {
    const { terminal, argument } = context;
    const queries: string[] = [];
    try {
      const options = queryOptions(settings, context, queries);
      if (options && argument === undefined) {
        const ranked = await rankControllers(sharedInputs(settings), options);
        const ranking = concluded(ranked, rankingEvidence(ranked));
        await print(terminal, settings, ranking, () => renderRanking(ranking));
        return ranking.conclusion === "unknown" ? EXIT.failure : EXIT.success;
      }
      const { report, commands = [] }: Outcome =
        settings.sidecar === undefined
          ? await recommendOne(settings, context, options)
          : { report: await askController(settings, context) };
      const advice = concluded(report, adviceEvidence(report));
      await print(terminal, settings, advice, () =>
        [renderRecommendation(advice, settings.details), titled("Run one of these", commands)]
          .filter(Boolean)
          .join("\n"),
      );
      // A problem with a fix is a success. One without a fix still leaves the question open.
      return advice.unknowns.length > 0 ? EXIT.failure : EXIT.success;
    } finally {
      // Also after an error, and never in the middle of JSON.
      if (settings.explain)
        terminal[settings.output === "table" ? "out" : "err"](`\nQueries:\n${queries.join("") || "  none\n"}`);
    }
  },
};

function flaggedInputs(settings: TuneSettings): Inputs {
  const { callBudgetPerSecond: budget } = settings;
  return inputsFrom("flag", {
    ...Object.fromEntries(Object.entries(settings).filter(([name]) => name in inputFlags)),
    ...(typeof budget === "object" && {
      callBudgetPerSecond: budget.calls / budget.seconds,
      callBudgetWindowSeconds: budget.seconds,
    }),
  });
}

/** The inputs from flags, except --history, because a measurement knows how much history it really has. */
function givenInputs(settings: TuneSettings): Inputs {
  const { historySeconds: _, ...given } = flaggedInputs(settings);
  return given;
}

/** Inputs that can be true of many controllers. */
const SHARED: ReadonlySet<string> = new Set<keyof Values>([
  "syncPeriodSeconds",
  "repairWithinSeconds",
  "externalDrift",
  "maxWaitSeconds",
]);

function onlyShared(given: Inputs): Inputs {
  return Object.fromEntries(Object.entries(given).filter(([name]) => SHARED.has(name)));
}

/** Returns the inputs for a ranking. Throws if a flag only makes sense for one controller, such as --objects. */
function sharedInputs(settings: TuneSettings): Inputs {
  const given = givenInputs(settings);
  const input = Object.entries(inputFlags as FlagTable).find(([name]) => name in given && !SHARED.has(name));
  const own = settings.callsQuery === undefined ? input?.[1] : queryFlags.callsQuery;
  if (own)
    throw new UsageError(
      "missing controller",
      `name the controller that --${nameOf(own)} applies to, or omit the flag to rank all controllers`,
    );
  return given;
}

/** Without flags, print the same recommendation as the controller's own status page. */
async function askController(settings: TuneSettings, { argument, signal }: Context): Promise<Recommendation> {
  const { controllers } = await querySidecar<SyncPeriodReport>("sync-period", "controllers", settings, signal);
  const found = controllers.find(({ controller }) => controller === argument);
  const names = controllers.map(({ controller }) => controller);
  if (!found) throw unknownController(argument, names);
  const given = givenInputs(settings);
  const member = withGiven(found, given);
  const fresh = withProcessPeriod(member, [member]);
  // An older controller lacks some fields. No flag changes the advice about useless work.
  if (Object.keys(given).length === 0 || found.decision === "change-code")
    return { ...fresh, ...found, goals: fresh.goals };
  const neighbors = controllers.filter((other) => other !== found).map((other) => withGiven(other, onlyShared(given)));
  return withProcessPeriod(member, [member, ...neighbors]);
}

/** Reassesses a controller's own inputs with the flags on top. --objects plus --reconcile-time clears its `missing`. */
function withGiven(advice: Recommendation, given: Inputs): Situation {
  const { controller, inputs, waitSeconds } = advice;
  const missing = (advice as Partial<Recommendation>).missingInputs ?? [];
  const lacking =
    given.objects && given.reconcileSeconds ? { missing: [] } : { missing, waitSeconds: waitSeconds ?? undefined };
  return assess(controller, { inputs: { ...inputs, ...given }, ...lacking });
}

interface Outcome {
  readonly report: Recommendation;
  /** If several controllers have the name: a command line for each. */
  readonly commands?: readonly string[] | undefined;
}

/** Flags replace what is measured. */
async function recommendOne(
  settings: TuneSettings,
  { argument }: Context,
  options: QueryOptions | undefined,
): Promise<Outcome> {
  const given = givenInputs(settings);
  if (!options || argument === undefined)
    return { report: recommend(argument ?? "", { inputs: flaggedInputs(settings), missing: [] }) };
  const names = await controllerNames(argument, options);
  if (names.length > 0 && !names.includes(argument)) throw unknownController(argument, names);
  const measurement = await measureWithPrometheus(argument, given, options);
  return {
    report: await recommendInProcess(argument, measurement, onlyShared(given), options),
    commands: measurement.selectors?.map((prometheusSelector) =>
      commandLine(argument, { ...settings, prometheusSelector }),
    ),
  };
}

/** Repeats the connection and the inputs. Leaves out what may be secret: the values of headers, and the login and query of the URL. */
function commandLine(controller: string, settings: TuneSettings): string {
  const { prometheus = "", prometheusHeaders = [], ...others } = settings;
  const { origin, pathname } = loginOf(prometheus, settings).url;
  const shown: Readonly<Record<string, unknown>> = {
    ...others,
    prometheus: origin + pathname.replace(/\/$/, ""),
  };
  const words = Object.entries({ ...prometheusFlags, ...queryFlags, ...inputFlags } as FlagTable)
    .filter(([name]) => shown[name] !== undefined)
    .map(([name, one]) => `--${nameOf(one)}=${shellQuoted(exactText(name, shown[name]))}`);
  const headers = prometheusHeaders.map(([name]) => `--prometheus-header=${shellQuoted(name)}=VALUE`);
  return oneLine(["stalewatch tune", shellQuoted(controller), ...words, ...headers].join(" "));
}

/** Formats a flag's value so that it parses back unchanged. The flags' own formats would round it. */
function exactText(name: string, value: unknown): string {
  if (name.endsWith("Seconds")) return `${Number(value)}s`;
  return name === "callBudgetPerSecond" && typeof value !== "number" ? formatQuota(value as Quota) : String(value);
}

/** Undefined without --prometheus. Adds the text of each query and its result to `queries`. */
function queryOptions(settings: TuneSettings, { signal }: Context, queries: string[]): QueryOptions | undefined {
  const { prometheus, clusterLabel, callsQuery, historySeconds = WEEK_SECONDS } = settings;
  if (prometheus === undefined && callsQuery !== undefined)
    throw new UsageError(
      "--calls-query needs --prometheus",
      "set --prometheus, or give the calls per reconcile with --calls",
    );
  if (callsQuery !== undefined && /\b(increase|delta)\s*\(/i.test(callsQuery))
    throw new UsageError(`invalid --calls-query '${oneLine(callsQuery)}'`, "use the counter itself, or its rate()");
  if (prometheus === undefined) return undefined;
  const query: PromQuery = async (promql, atSeconds) => {
    const at = queries.push(`  ${oneLine(promql)}\n`) - 1;
    await using connection = await connectPrometheus({ ...settings, prometheus, signal, retryClock: systemClock });
    const series = await connection.query(promql, atSeconds);
    queries[at] += series.map(describe).join("") || "    no data\n";
    return series;
  };
  return { query, selector: settings.prometheusSelector ?? "", historySeconds, clusterLabel, callsQuery };
}

const MAX_NAMES = 20;

function unknownController(typed: string | undefined, all: readonly string[]): UsageError {
  const names = all.map(oneLine);
  const choice = `use one of ${names.slice(0, MAX_NAMES).join(", ")}${names.length > MAX_NAMES ? "; --explain lists them all" : ""}`;
  return typed === undefined
    ? new UsageError("missing controller", choice)
    : unknownName("unknown controller", typed, names, choice);
}

function describe({ labels, samples }: PromSeries): string {
  const name = Object.entries(labels)
    .map(([label, value]) => `${label}="${value}"`)
    .join(",");
  const [[from, first] = [0, 0], [to, last] = [0, 0]] = [samples[0], samples.at(-1)];
  const most = samples.reduce((max, [, value]) => Math.max(max, value), 0);
  const range = `${pluralize(samples.length, "sample")} in ${formatDuration((to - from) * 1_000)}: first ${first}, last ${last}, largest ${most}`;
  return `    {${oneLine(name)}} ${samples.length === 1 ? first : range}\n`;
}
