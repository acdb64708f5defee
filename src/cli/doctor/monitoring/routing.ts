// Applies the routes and inhibit rules of an Alertmanager's loaded configuration to an alert, as Alertmanager does.
import { isRecord, type Json, recordsIn } from "../../../library/base/index.ts";

export type LabelMap = Readonly<Record<string, string>>;

/** Returns the receivers that get the alert and have an integration. Throws for a pattern that JavaScript cannot read. */
export function receiversOf(config: Json, alert: LabelMap): readonly string[] {
  const sending = recordsIn(config["receivers"]).filter((receiver) =>
    Object.keys(receiver).some((key) => key.endsWith("_configs")),
  );
  const routed = routesTaking(config, alert).map(({ receiver }) => receiver);
  return routed.filter((name) => sending.some((receiver) => receiver["name"] === name));
}

/** Whether each route that takes the first alert also takes the second, and puts both into one notification. */
export function sharesGroup(config: Json, first: LabelMap, second: LabelMap): boolean {
  const others = new Set(routesTaking(config, second).map(({ route }) => route));
  const sending = new Set(receiversOf(config, first));
  const ends = routesTaking(config, first).filter(({ receiver }) => sending.has(receiver));
  return ends.every(({ route, groupBy }) => {
    return others.has(route) && groupBy.every((label) => label !== "..." && first[label] === second[label]);
  });
}

/** A route that takes an alert, with the settings that it inherits. */
interface RouteEnd {
  readonly route: Json;
  readonly receiver: string;
  readonly groupBy: readonly string[];
}

function routesTaking(config: Json, alert: LabelMap): readonly RouteEnd[] {
  return isRecord(config["route"]) ? follow(config["route"], alert, { receiver: "", groupBy: [] }) : [];
}

/** Returns the ends of a route. The first child that matches takes the alert, unless it has `continue`. */
function follow(route: Json, alert: LabelMap, inherited: Omit<RouteEnd, "route">): readonly RouteEnd[] {
  const receiver = typeof route["receiver"] === "string" ? route["receiver"] : inherited.receiver;
  const groupBy = Array.isArray(route["group_by"]) ? route["group_by"].map(String) : inherited.groupBy;
  const found: RouteEnd[] = [];
  for (const child of recordsIn(route["routes"]).filter((one) => ruleMatches(one, "", alert))) {
    found.push(...follow(child, alert, { receiver, groupBy }));
    if (child["continue"] !== true) break;
  }
  return found.length > 0 ? found : [{ route, receiver, groupBy }];
}

export function isInhibited(config: Json, source: LabelMap, target: LabelMap): boolean {
  return recordsIn(config["inhibit_rules"]).some((rule) => {
    const equal = Array.isArray(rule["equal"]) ? rule["equal"].map(String) : [];
    return (
      ruleMatches(rule, "source_", source) &&
      ruleMatches(rule, "target_", target) &&
      equal.every((label) => source[label] === target[label])
    );
  });
}

const MATCHER = /^\s*"?([^\s"=!~]+)"?\s*(=~|!~|!=|=)\s*(.*?)\s*$/s;

/** Whether all matchers of a rule match. Alertmanager prints each of `matchers` as one string, and keeps `match` and `match_re`. */
function ruleMatches(rule: Json, prefix: string, alert: LabelMap): boolean {
  const texts = rule[`${prefix}matchers`];
  const older = (key: string, operator: string): string[][] =>
    Object.entries(isRecord(rule[key]) ? rule[key] : {}).map(([label, value]) => [label, operator, String(value)]);
  const all = [
    ...(Array.isArray(texts) ? texts : []).map((text) => parseMatcher(String(text))),
    ...older(`${prefix}match`, "="),
    ...older(`${prefix}match_re`, "=~"),
  ];
  return all.every(([label = "", operator = "", value = ""]) => {
    const actual = alert[label] ?? "";
    const isMatch = operator.endsWith("~") ? new RegExp(`^(?:${value})$`).test(actual) : actual === value;
    return isMatch !== operator.startsWith("!");
  });
}

function parseMatcher(text: string): string[] {
  const [, label = "", operator = "=", value = ""] = MATCHER.exec(text) ?? [];
  return [label, operator, value.startsWith('"') ? String(JSON.parse(value)) : value];
}
