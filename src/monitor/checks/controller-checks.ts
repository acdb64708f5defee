import { criticalAfter, warningAfter } from "../findings/index.ts";
import type { CheckInfo } from "./definition.ts";

// Only the docs and thresholds of two checks. They are about all objects of a controller together, so ../controllers/ evaluates them.

export const noAnswer: CheckInfo = {
  id: "no-answer",
  title: "Controller does not answer",
  description: "A controller does not run, or does not answer a change, a new object, a deletion or a scheduled run.",
  detects:
    "A program that should run has no leader or no ready pod. Or an object shows no answer in the fields that its profile or the conventions name, such as `status.observedGeneration`, finalizers or the time of the last run. Other writes are not answers, because they may come from a timer. Or its log, its pod or its role shows that it cannot work. A sidecar reads a waiting object again before it reports it, in case its own watch has missed the answer.",
  healthyCase:
    "The object is paused or belongs to another controller. Or it is failing or in progress, and its deadline has not passed.",
  explanation:
    "The controller does not run, has no leader, receives no events, or has more work than its workers can do. Its health checks usually stay green, and it may still renew its lease and write from timers.",
  remedy: [
    "Run `stalewatch controllers NAME --logs`, which reads its pod and its log, and prints the cure.",
    "Check that the controller runs and has a leader.",
    "If its work queue is empty, its watch is dead: restart it.",
    "If its work queue is deep, run `stalewatch tune`. If a worker hangs, save its log and restart it.",
    "If only one object waits, read its events and the controller's log for its name.",
  ],
  thresholds: criticalAfter(2 * 60_000),
  severity:
    "warning after 2m, which start at the [deadline](../controllers.md#what-waits) of the object. It is [critical](../controllers.md#when-it-is-critical) if the process is dead and has work to do, or if it is silent about several objects. It is info if the controller is scaled to zero, is not installed, or is an operator that has answered newer objects without ever touching this one",
  reasons: {
    ChangeNotAcknowledged: "a change of the spec is not acknowledged",
    NeverReconciled: "a new object was never reconciled",
    DeletionWaiting: "a deletion waits for the controller's finalizer",
    RunOverdue: "a run is overdue by the object's own interval",
    RequestNotHandled: "a requested reconcile or operation has not begun",
    WorkOverdue: "work has been in progress for too long",
    StatusOutdated: "the status of an object contradicts its workload",
    NoLeader: "the controller has no leader",
    NotRunning: "the controller has no ready pod",
    RequestRefused: "the API server refuses a request of the controller",
    CrashLoop: "the controller's container keeps crashing",
    ErrorInLog: "the controller's log repeats that it cannot watch, cannot lead, panics or is throttled",
    WorkerHangs: "one reconcile has run for over an hour",
    TypeNotServed: "the API server serves none of the controller's types",
  },
  sources: [
    "https://github.com/fluxcd/kustomize-controller/issues/1624",
    "https://github.com/kubernetes/kubernetes/issues/130767",
  ],
};

export const writeLoop: CheckInfo = {
  id: "write-loop",
  title: "Object is rewritten in a loop",
  description:
    "An object is written every second or more often, by one program or by several that undo each other's changes.",
  detects: "At least 9 updates of one object in each period of 10 seconds. `metadata.managedFields` names the writers.",
  healthyCase:
    "A timer, a refresh or a retry writes every few seconds, or a rollout changes the numbers of pods in the status.",
  explanation:
    "A controller writes something new in each reconcile, such as a timestamp, and that write triggers its next reconcile. Or two controllers want different values in one field. Each write costs etcd a revision and every watcher an event.",
  remedy: [
    "Watch the object, and find the field that changes.",
    "For one manager: write only if something has changed, or ignore updates that do not change the generation.",
    "For two managers: remove the field from the configuration of one of them.",
  ],
  thresholds: warningAfter(30_000),
  reasons: {
    WriteLoop: "one manager rewrites the object again and again",
    WriterFight: "several managers overwrite each other",
  },
  sources: ["https://github.com/redpanda-data/redpanda-operator/issues/1455"],
};
