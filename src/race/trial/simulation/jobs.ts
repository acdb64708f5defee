// Simulates the Job controller.
import { fieldsAt, type WholeObject } from "../api.ts";
import { condition, JOB_MS, START_MS, type StatusPlan } from "./controller.ts";

export function jobPlan(job: WholeObject, now: string): ReturnType<StatusPlan> {
  const { suspend, managedBy, completions = 1 } = fieldsAt(job, "spec");
  if (suspend === true || (managedBy !== undefined && managedBy !== "kubernetes.io/job-controller")) return [];
  const { startTime = now } = fieldsAt(job, "status");
  const conditions = ["SuccessCriteriaMet", "Complete"].map((type) => condition(type, now, "CompletionsReached"));
  return [
    [START_MS, { startTime, active: 1, ready: 1 }],
    [JOB_MS, { active: 0, ready: 0, succeeded: completions, completionTime: now, conditions }],
  ];
}
