import manifest from "../../../package.json" with { type: "json" };
import { parseDuration } from "../../library/base/index.ts";
import {
  type AlertRule,
  alerts,
  type MixinSettings,
  type RuleSettings,
  selectorProblem,
  templateProblem,
} from "../../alerting/index.ts";
import { unknownName } from "../errors.ts";
import {
  duration,
  flag,
  type Flags,
  list,
  number,
  oneOf,
  text,
  toggle,
  type ParseContext,
  type ValueType,
} from "./definition.ts";
import { splitPairs } from "./lists.ts";
import { ownerLabelsFlag } from "./owner-labels.ts";

const selector: ValueType<string> = {
  parse(value) {
    const matchers = value.trim().replace(/^\{(.*)\}$/s, "$1");
    const problem = selectorProblem(matchers);
    if (problem === undefined) return matchers;
    throw new Error(`${problem}; use PromQL label matchers, such as 'job="stalewatch", env=~"prod|staging"'`);
  },
};

function parseLabelName(name: string): string {
  if (name.startsWith("__")) throw new Error("use a label name that does not start with __, which Prometheus reserves");
  if (/^[a-z_]\w*$/i.test(name)) return name;
  throw new Error("use a label name with letters, digits and underscores");
}

/** A label that queries group by. */
export const labelName: ValueType<string> = {
  parse(name) {
    if (/^(?:inf|nan|without)$/i.test(name)) throw new Error("use a label name that is not a PromQL keyword");
    return parseLabelName(name);
  },
};

/** Everyone who receives an alert can read the address. */
const address: ValueType<string> = {
  parse(value) {
    if (/^https?:\/\/[^\s@?#{}\p{Cs}]+$/u.test(value) && URL.canParse(value)) return value.replace(/\/+$/, "");
    throw new Error("use an http or https address without a username or a query string");
  },
};

function split(entry: string): readonly [string, string] {
  const [, name, value] = /^([^=]+)=(.*)$/s.exec(entry) ?? [];
  if (name === undefined || value === undefined) throw new Error("use NAME=VALUE");
  return [name, value];
}

function parseLabel(entry: string): readonly [string, string] {
  const [name, value] = split(entry);
  if (name === "severity") throw new Error("use --severity");
  if (/\p{Cs}/u.test(value)) throw new Error("use valid Unicode");
  const problem = templateProblem(value);
  if (problem !== undefined) throw new Error(`Prometheus reads the value as a Go template: ${problem}`);
  return [parseLabelName(name), value];
}

function perAlert<T>(
  parse: (value: string, alert: AlertRule, context?: ParseContext) => T,
): ValueType<readonly [string, T]> {
  return {
    parse(entry, context) {
      const [name, value] = split(entry);
      const alert = alerts.find((other) => other.name === name);
      if (alert) return [name, parse(value, alert, context)];
      const names = alerts.map((other) => other.name);
      throw unknownName(
        "unknown alert",
        name,
        names,
        "run stalewatch explain to list them all; for a check, use the sidecar's --thresholds",
      );
    },
  };
}

function parseThreshold(value: string, { name, threshold }: AlertRule, context?: ParseContext): number {
  if (!threshold) throw new Error(`${name} has no threshold; use --for, or the sidecar's --thresholds`);
  if (threshold.unit === "seconds") return duration.parse(value) / 1_000;
  return number(0, threshold.unit === "share" ? 1 : 1_000_000).parse(value, context);
}

/** Prometheus counts nanoseconds in 64 bits, which ends after 292 years. */
const MAX_SECONDS = 9_223_372_036;

function parseFor(value: string): string {
  const seconds = Math.round(parseDuration(value) / 1_000);
  if (seconds < 0) throw new Error("use a duration of 0 or more");
  if (seconds > MAX_SECONDS) throw new Error("use a duration below 292 years");
  return seconds % 60 === 0 ? `${seconds / 60}m` : `${seconds}s`;
}

interface ConfigSettings {
  readonly config?: string;
}

export const mixinFlags: Flags<MixinSettings & ConfigSettings> = {
  // STALEWATCH_CONFIG names the file of the sidecar.
  config: flag(
    "--config FILE",
    "YAML file with settings. Its keys are the flags without the leading dashes, as in 'cluster-label: site'",
    text,
    {
      only: "flag",
    },
  ),
  selector: flag(
    "--selector MATCHERS",
    'PromQL label matchers to add to every query for sidecar metrics, such as job="stalewatch"',
    selector,
  ),
  controllerSelector: flag(
    "--controller-selector MATCHERS",
    'PromQL label matchers to add to every query for controller metrics, such as env="prod"',
    selector,
  ),
  clusterLabel: flag("--cluster-label LABEL", "Prometheus label that holds the cluster name", labelName, {
    defaultHelp: "cluster",
  }),
  namespaceLabel: flag(
    "--namespace-label LABEL",
    "Prometheus label that holds a Job's namespace. Use exported_namespace if your scrape does not set " +
      "honor_labels",
    labelName,
    { defaultHelp: "namespace" },
  ),
  statusUrl: flag(
    "--status-url URL",
    "address of the sidecar's status page, such as http://127.0.0.1:8083. Alerts and dashboards then link to " +
      "that page",
    address,
  ),
};

/** The release script adds this field, because a clone doesn't know where its runbooks are hosted. */
const releasedRunbooks: string | undefined = (manifest as { runbookUrl?: string }).runbookUrl;

export const ruleFlags: Flags<Omit<RuleSettings, "controllerOnly"> & ConfigSettings> = {
  ...mixinFlags,
  grafanaUrl: flag("--grafana-url URL", "Grafana's address, for the dashboard_url annotation", address),
  runbookUrl: flag(
    "--runbook-url URL",
    "where you host a copy of docs/runbooks, for the runbook_url annotation. A published release links to its own runbooks by default",
    address,
    releasedRunbooks === undefined ? {} : { default: releasedRunbooks },
  ),
  labels: list(
    "--label NAME=VALUE",
    "label to add to every alert, such as team=platform. If the value is a Go template, check the output with " +
      "promtool check rules",
    { parse: parseLabel },
    { split: splitPairs },
  ),
  ownerLabels: ownerLabelsFlag,
  severities: list(
    "--severity ALERT=SEVERITY",
    "severity of an alert: critical, warning or info, as in StalewatchJobFailed=info. Use 'off' to leave the " +
      "alert out",
    perAlert((value) => oneOf("critical", "warning", "info", "off").parse(value)),
  ),
  thresholds: list(
    "--threshold ALERT=VALUE",
    "value at which an alert fires; docs/reference/all-alerts.md lists the alerts that have a threshold",
    perAlert(parseThreshold),
  ),
  durations: list(
    "--for ALERT=DURATION",
    "how long a problem must last before an alert fires, as in StalewatchTargetDown=1h",
    perAlert(parseFor),
  ),
  nativeHistograms: toggle(
    "--native-histograms",
    "make the rules fall back to a native histogram when the classic one is missing",
    {
      default: true,
    },
  ),
  keepFiringFor: toggle(
    "--keep-firing-for",
    "add keep_firing_for to the alerts, so that they keep firing while the sidecar restarts. Use " +
      "--keep-firing-for=false if your rule engine rejects that field",
    { default: true },
  ),
};
