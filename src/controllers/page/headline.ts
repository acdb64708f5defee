import type { ControllerCause } from "../report.ts";
import type { PageController } from "../page-state.ts";
import { isStopped } from "./stopped.ts";

const CAUSES: Readonly<Record<ControllerCause, string>> = {
  "no-leader": "has no leader",
  "not-running": "is not running",
  "stale-cache": "has a stale cache",
  "hung-worker": "has a stuck reconcile",
  "deep-queue": "cannot keep up with its queue",
  "empty-queue": "does not enqueue changes",
  "scaled-to-zero": "is scaled to zero",
  "not-installed": "does not seem to be installed",
  forbidden: "lacks a permission",
  "webhook-failed": "is blocked by a failing webhook",
  "type-not-served": "needs a resource type that is not installed",
  "watch-failed": "cannot list or watch",
  "lease-failed": "cannot acquire or renew its Lease",
  "api-errors": "is getting errors from the API server",
  "reconcile-errors": "is failing to reconcile",
  "frozen-watch": "has probably stopped watching",
  unauthorized: "cannot authenticate to the API server",
  panic: "panics",
  throttled: "is slowed by a rate limit",
  "other-namespace": "does not watch the namespace of its objects",
  "write-rejected": "sends writes that the API server rejects as invalid",
};

type HeadlineRow = Pick<PageController, "name" | "program" | "finding" | "waiting">;

/** Returns the status page's headline for a controller with a finding. It names only the program if all of that is affected. */
export function controllerHeadline({ name, program, finding, waiting }: HeadlineRow): string {
  const isWholeProgram = name === program || isStopped({ finding }) || finding?.causedBy?.kind === "Lease";
  const subject = isWholeProgram ? program : `Controller ${name} of ${program}`;
  if (finding?.check === "write-loop") return `${subject} has objects in a write loop`;
  if (finding?.reason === "CrashLoop" && finding.cause === "not-running") return `${subject} keeps crashing`;
  if (finding?.cause) return `${subject} ${CAUSES[finding.cause]}`;
  return `${subject} ${waiting > 0 ? "leaves objects waiting" : "needs attention"}`;
}
