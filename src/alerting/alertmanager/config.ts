import type { MixinSettings } from "../settings.ts";
import { type Inhibition, inhibitions, stackInhibitions } from "./inhibitions.ts";
import { type Matcher, alertNamed } from "./matchers.ts";
import { RECEIVERS, rootRoute, type Route } from "./routes.ts";
import { receiverNote } from "./slack.ts";

interface AlertmanagerSettings extends MixinSettings {
  readonly ownerLabels?: readonly string[];
}

export interface AlertmanagerFile {
  readonly route: object;
  readonly inhibit_rules: readonly object[];
  readonly receivers: readonly { readonly name: string }[];
}

const RECEIVERS_NOTE = "The receivers won't send anything until you add your integrations.";

/** What to do before the output works, as lines of a comment. */
export const alertmanagerNotes: Readonly<Record<"file" | "inhibitions" | "operator", readonly string[]>> = {
  file: [
    `For Alertmanager 0.25 or newer. ${RECEIVERS_NOTE}`,
    `The last ${stackInhibitions.length} inhibitions replace kube-prometheus-stack's defaults, which would hide alerts about other causes.`,
    ...receiverNote("file"),
  ],
  inhibitions: [
    "Optional inhibit_rules for Alertmanager 0.25 or newer. They hide the warnings that another alert about the same program explains,",
    "and never a critical alert. alertmanager.yaml includes them. If you tell your clusters apart by a label other than cluster,",
    "replace that name.",
  ],
  operator: [
    RECEIVERS_NOTE,
    "Create this object in the namespace of the Alertmanager, and set spec.alertmanagerConfigMatcherStrategy.type of the",
    "Alertmanager to OnNamespaceExceptForAlertmanagerNamespace. Otherwise it applies only to the alerts of one namespace.",
    "With kube-prometheus-stack, also replace its default inhibitions: see docs/alerts.md.",
    ...receiverNote("operator"),
  ],
};

/** Returns a whole configuration file of Alertmanager, with routes, inhibitions and empty receivers for the alerts of Stalewatch. */
export function alertmanagerFile({
  clusterLabel = "cluster",
  ownerLabels = [],
}: AlertmanagerSettings = {}): AlertmanagerFile {
  return {
    route: fileRoute(rootRoute(clusterLabel, ownerLabels)),
    inhibit_rules: [...inhibitions, ...stackInhibitions].map((inhibition) => fileInhibition(inhibition, clusterLabel)),
    receivers: RECEIVERS.map((name) => ({ name })),
  };
}

/** Returns only the inhibitions among Stalewatch's alerts, for users who have their own routes. */
export function inhibitionsFile(): Pick<AlertmanagerFile, "inhibit_rules"> {
  return { inhibit_rules: inhibitions.map((inhibition) => fileInhibition(inhibition, "cluster")) };
}

/** Returns the values of kube-prometheus-stack that replace its inhibitions, as YAML. */
export function stackInhibitionValues(): string {
  const rules = stackInhibitions.map(
    (inhibition) => `      - ${JSON.stringify(fileInhibition(inhibition, "cluster"))}\n`,
  );
  return `alertmanager:\n  config:\n    inhibit_rules:\n${rules.join("")}`;
}

function fileInhibition(inhibition: Inhibition, clusterLabel: string): object {
  return {
    source_matchers: inhibition.source.map(matcherText),
    target_matchers: inhibition.target.map(matcherText),
    equal: equalLabels(inhibition, clusterLabel),
  };
}

/** Returns an object that the Prometheus Operator merges into an existing configuration. It affects only the alerts of Stalewatch. */
export function operatorAlertmanagerConfig({
  clusterLabel = "cluster",
  ownerLabels = [],
}: AlertmanagerSettings = {}): object {
  return {
    apiVersion: "monitoring.coreos.com/v1alpha1",
    kind: "AlertmanagerConfig",
    metadata: { name: "stalewatch", labels: { "app.kubernetes.io/name": "stalewatch" } },
    spec: {
      route: operatorRoute({ matchers: [alertNamed(".+")], ...rootRoute(clusterLabel, ownerLabels) }),
      inhibitRules: inhibitions.map((inhibition) => ({
        sourceMatch: inhibition.source.map(matcherObject),
        targetMatch: inhibition.target.map(matcherObject),
        equal: equalLabels(inhibition, clusterLabel),
      })),
      receivers: RECEIVERS.map((name) => ({ name })),
    },
  };
}

/** Adds the cluster's label. Its name must be right, because Alertmanager treats a label that both alerts lack as equal. */
function equalLabels({ equal = [] }: Inhibition, clusterLabel: string): string[] {
  return distinct([clusterLabel, ...equal]);
}

function fileRoute({ matchers, receiver, groupBy, groupWait, groupInterval, repeatInterval, routes }: Route): object {
  return {
    ...(matchers && { matchers: matchers.map(matcherText) }),
    ...(receiver && { receiver }),
    ...(groupBy && { group_by: distinct(groupBy) }),
    ...(groupWait && { group_wait: groupWait }),
    ...(groupInterval && { group_interval: groupInterval }),
    ...(repeatInterval && { repeat_interval: repeatInterval }),
    ...(routes && { routes: routes.map(fileRoute) }),
  };
}

function operatorRoute({ matchers, groupBy, routes, ...rest }: Route): object {
  return {
    ...(matchers && { matchers: matchers.map(matcherObject) }),
    ...rest,
    ...(groupBy && { groupBy: distinct(groupBy) }),
    ...(routes && { routes: routes.map(operatorRoute) }),
  };
}

function matcherText([label, operator, value]: Matcher): string {
  return `${label}${operator}"${value}"`;
}

function matcherObject([name, matchType, value]: Matcher): object {
  return { name, matchType, value };
}

/** Alertmanager rejects a label that is listed twice. */
function distinct(labels: readonly string[]): string[] {
  return [...new Set(labels)];
}
