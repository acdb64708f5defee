// Applies the routes and inhibit rules of an Alertmanager's loaded configuration to an alert, as Alertmanager does.
import { isRecord, type Json, recordsIn } from "../../../runtime/base/index.ts";

export type LabelMap = Readonly<Record<string, string>>;

/** Returns the receivers that get the alert and have an integration. Throws for a pattern that JavaScript cannot read. */
export function receiversOf(config: Json, alert: LabelMap): readonly string[] {
  const sending = recordsIn(config["receivers"]).filter((receiver) =>
    Object.keys(receiver).some((key) => key.endsWith("_configs")),
  );
  const routed = isRecord(config["route"]) ? follow(config["route"], alert, "") : [];
  return routed.filter((name) => sending.some((receiver) => receiver["name"] === name));
}

/** Returns the receivers at the end of a route. The first child that matches takes the alert, unless it has `continue`. */
function follow(route: Json, alert: LabelMap, inherited: string): readonly string[] {
  const receiver = typeof route["receiver"] === "string" ? route["receiver"] : inherited;
  const found: string[] = [];
  for (const child of recordsIn(route["routes"]).filter((one) => ruleMatches(one, "", alert))) {
    found.push(...follow(child, alert, receiver));
    if (child["continue"] !== true) break;
  }
  return found.length > 0 ? found : [receiver];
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
