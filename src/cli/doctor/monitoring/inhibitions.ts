// Checks how an Alertmanager's inhibitions and grouping treat several alerts at once.
//
// We try pairs of sample alerts. For example, a stalled watch pages, and also makes the controller skip reconciles. If
// the page neither inhibits that warning nor shares its group, someone gets a second notification for the same fault.
// None of these results fails `doctor`, because alerts still arrive.
import type { Json } from "../../../library/base/index.ts";
import { stackInhibitionValues } from "../../../alerting/index.ts";
import type { DoctorResult } from "../diagnosis.ts";
import { isInhibited, type LabelMap, sharesGroup } from "./routing.ts";

const check = "inhibitions";

/** `labels` are those that every alert has, and `title` names the Alertmanager. */
export function examineInhibitions(config: Json, labels: LabelMap, title: string): readonly DoctorResult[] {
  const notes = findNotes(config, labels).map((text): DoctorResult => {
    return { check, ok: true, note: true, message: `in ${title}, ${text}` };
  });
  return [...notes, examineNeighbors(config, labels, title)];
}

function findNotes(config: Json, labels: LabelMap): readonly string[] {
  const program = { ...labels, namespace: "default", program: "one", program_id: "default/one" };
  const outage = { ...labels, alertname: "StalewatchApiServerUnreachable", severity: "critical" };
  const down = { ...program, alertname: "StalewatchControllerDown", severity: "critical" };
  const stalled = { ...program, alertname: "StalewatchWatchStalled", severity: "critical" };
  const skips = { ...program, alertname: "StalewatchStaleSkips", severity: "warning" };
  const notes: string[] = [];
  if (isInhibited(config, outage, down))
    notes.push(
      "an alert about the API server would hide the page about a dead controller, possibly in another cluster. Replace Stalewatch's inhibit_rules with the current alerts/inhibitions.yaml",
    );
  if (!isInhibited(config, stalled, skips) && !sharesGroup(config, stalled, skips))
    notes.push(
      "a fault that pages can also send a warning about its symptoms. To avoid that, add alerts/inhibitions.yaml to its inhibit_rules, or let the chart's AlertmanagerConfig apply to all namespaces (see docs/alerts.md)",
    );
  if (!isInhibited(config, stalled, down) && !sharesGroup(config, stalled, down))
    notes.push(
      "two pages about one operator would be separate incidents. To combine them, group Stalewatch's alerts by cluster and program_id, and not by alertname",
    );
  return notes;
}

/** Checks whether inhibit rules let one controller's alert hide those of others. */
function examineNeighbors(config: Json, labels: LabelMap, title: string): DoctorResult {
  const alert = { ...labels, alertname: "StalewatchControllerNotAnswering" };
  const critical = { ...alert, severity: "critical", program: "one" };
  if (!isInhibited(config, critical, { ...alert, severity: "warning", program: "another" }))
    return {
      check,
      ok: true,
      message: `in ${title}, a critical alert about one controller does not hide warnings about another`,
    };
  const message = `in ${title}, a critical alert about one controller would hide the warnings about all others. To prevent that, replace its inhibit_rules. In kube-prometheus-stack, set these values:`;
  return { check, ok: true, message, values: stackInhibitionValues() };
}
