import { ownerLabelName } from "../../cluster/findings/index.ts";
import type { RuleSettings } from "../../alerting/index.ts";
import { UsageError } from "../errors.ts";
import { type Flag, list, text } from "./definition.ts";

/** Each label adds a join to four alerts. */
const MAX_LABELS = 10;

/** https://kubernetes.io/docs/concepts/overview/working-with-objects/labels/#syntax-and-character-set */
const KEY = /^(?:[a-z\d](?:[-a-z\d.]{0,251}[a-z\d])?\/)?[A-Za-z\d](?:[-\w.]{0,61}[A-Za-z\d])?$/;

/** The labels of alerts, and those that their rules work with. */
const TAKEN =
  /^(?:alert(?:name|state|group)|cause|check|cluster|controller|job|(?:object_)?namespace|owner_(?:kind|name)|program|resource|severity|target)$/;

function parseKeys(given: readonly string[]): readonly string[] {
  const keys = [...new Set(given)];
  if (keys.length > MAX_LABELS) throw new Error(`use at most ${MAX_LABELS} labels`);
  for (const key of keys) {
    if (!KEY.test(key)) throw new Error("use Kubernetes label keys, such as team,app.kubernetes.io/name");
    const name = ownerLabelName(key);
    const remedy = "use another key, such as one with a prefix like example.com/";
    if (TAKEN.test(name)) throw new Error(`alerts already have the label ${name}; ${remedy}`);
    if (/^(?:inf|nan|without)$/i.test(name)) throw new Error(`${name} is a PromQL keyword; ${remedy}`);
    const first = keys.find((other) => ownerLabelName(other) === name);
    if (first !== key) throw new Error(`${first} and ${key} both become the label ${name}; use one of them`);
  }
  return keys;
}

export const ownerLabelsFlag: Flag<readonly string[]> = {
  ...list(
    "--owner-labels KEY",
    "Kubernetes labels to copy to the alerts about Jobs and their owners, such as team,app. Each label is taken from " +
      "the affected object, falling back to its owner and then its namespace. " +
      "Pass the same keys to stalewatch run and stalewatch rules",
    text,
  ),
  parse: parseKeys,
};

/** Throws a `UsageError` if another setting gives alerts a label with the name of an owner's label. */
export function refuseLabelCollisions(settings: RuleSettings): void {
  const { ownerLabels = [], labels = [], clusterLabel, namespaceLabel } = settings;
  const flagOf = new Map([
    ...labels.map(([name]) => [name, "--label"] as const),
    [clusterLabel, "--cluster-label"],
    [namespaceLabel, "--namespace-label"],
  ]);
  for (const name of ownerLabels.map(ownerLabelName)) {
    const other = flagOf.get(name);
    if (other)
      throw new UsageError(`--owner-labels and ${other} both use the label ${name}`, "remove it from one of them");
  }
}
