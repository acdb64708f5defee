import { formatDuration, oneLine, pluralize } from "../../runtime/base/index.ts";
import type { SyncPeriodAnswer } from "../../runtime/status/index.ts";
import type { Series } from "../../monitor/targets/index.ts";
import { controllerNames, measureWithPrometheus, type Query } from "../../monitor/workload/index.ts";
import {
  type Inputs,
  inputsFrom,
  type Measurement,
  predictOrSimulate,
  recommend,
  type Values,
  WEEK_SECONDS,
} from "../../runtime/tuning/index.ts";
import type { Command, Context } from "./definition.ts";
import { EXIT, unknownName, UsageError } from "../errors.ts";
import { sidecarFlags, type SidecarSettings } from "../flags/common.ts";
import { type Flags, toggle } from "../flags/definition.ts";
import { prometheusFlags, type PrometheusSettings } from "../flags/prometheus.ts";
import { inputFlags } from "../flags/tune.ts";
import { outputFlags, type OutputSettings, print } from "../output.ts";
import { connectPrometheus } from "../clients/prometheus.ts";
import { querySidecar } from "../clients/sidecar.ts";
import { renderRecommendation } from "../tables/tune.ts";

interface TuneSettings extends Partial<Values>, PrometheusSettings, SidecarSettings, OutputSettings {
  readonly explain: boolean;
}

const flags: Flags<TuneSettings> = {
  ...prometheusFlags,
  explain: toggle("--explain", "also print every query with its result"),
  ...sidecarFlags(["prometheus"]),
  ...outputFlags,
  ...inputFlags,
};

export const command: Command<TuneSettings> = {
  flags,
  argument: ["[CONTROLLER]", "name of the controller in its metrics; optional if flags set all inputs"],
  examples: [
    "stalewatch tune orders --prometheus http://localhost:9090",
    "stalewatch tune --objects 2000 --reconcile-time 40ms --sync-period 30s",
  ],
  async run(settings, context) {
    const { terminal, argument = "" } = context;
    const queries: string[] = [];
    try {
      const answer = recommend(argument, await measure(settings, context, queries), predictOrSimulate);
      await print(terminal, settings, answer, () => renderRecommendation(answer));
      return answer.decision === "not-enough-data" ? EXIT.failure : EXIT.success;
    } finally {
      // Also after an error, and never in the middle of JSON.
      if (settings.explain)
        terminal[settings.output === "table" ? "out" : "err"](`\nQueries:\n${queries.join("") || "  none\n"}`);
    }
  },
};

/** Flags replace what is measured. Adds the text of each query and its result to `queries`. */
async function measure(settings: TuneSettings, { argument, signal }: Context, queries: string[]): Promise<Measurement> {
  const { prometheus, sidecar, historySeconds = WEEK_SECONDS } = settings;
  const flagged: Inputs = inputsFrom(
    "flag",
    Object.fromEntries(Object.entries(settings).filter(([name]) => name in inputFlags)),
  );
  // A measurement knows how much history it has.
  const { historySeconds: _, ...given } = flagged;
  if (sidecar !== undefined) {
    const { controllers } = await querySidecar<SyncPeriodAnswer>("sync-period", "controllers", settings, signal);
    const found = controllers.find(({ controller }) => controller === argument);
    const names = controllers.map(({ controller }) => controller);
    if (!found) throw unknownController(argument, names);
    return {
      inputs: { ...found.inputs, ...given },
      missing: given.objects && given.reconcileSeconds ? [] : found.missing,
    };
  }
  if (prometheus === undefined) return { inputs: flagged, missing: [] };

  const query: Query = async (promql, atSeconds) => {
    queries.push(`  ${oneLine(promql)}\n`);
    await using connection = await connectPrometheus({ ...settings, prometheus, signal });
    const series = await connection.query(promql, atSeconds);
    queries.push(series.map(describe).join("") || "    no data\n");
    return series;
  };
  const options = { query, selector: settings.prometheusSelector ?? "", historySeconds };
  const names = await controllerNames(options);
  if (names.length > 0 && !names.includes(argument ?? "")) throw unknownController(argument, names);
  return await measureWithPrometheus(argument ?? "", given, options);
}

const MAX_NAMES = 20;

function unknownController(typed: string | undefined, all: readonly string[]): UsageError {
  const names = all.map(oneLine);
  const choice = `use one of ${names.slice(0, MAX_NAMES).join(", ")}${names.length > MAX_NAMES ? "; --explain lists all" : ""}`;
  return typed === undefined
    ? new UsageError("missing controller", choice)
    : unknownName("unknown controller", typed, names, choice);
}

function describe({ labels, samples }: Series): string {
  const name = Object.entries(labels)
    .map(([label, value]) => `${label}="${value}"`)
    .join(",");
  const [[from, first] = [0, 0], [to, last] = [0, 0]] = [samples[0], samples.at(-1)];
  const most = samples.reduce((max, [, value]) => Math.max(max, value), 0);
  const range = `${pluralize(samples.length, "sample")} in ${formatDuration((to - from) * 1_000)}: first ${first}, last ${last}, largest ${most}`;
  return `    {${oneLine(name)}} ${samples.length === 1 ? first : range}\n`;
}
