import { criticalAfter, warningAfter } from "../findings/index.ts";
import type { CheckInfo } from "./definition.ts";

// These checks are about all objects of a controller together, so controllers/ evaluates them.

export const noAnswer: CheckInfo = {
  id: "no-answer",
  title: "Controller does not answer",
  description: "A controller does not answer a change, a new object, a deletion or a scheduled run.",
  detects:
    "An object shows no answer in the fields that its profile names, such as `status.observedGeneration`, finalizers or the time of the last run. Other writes are not answers, because they may come from a timer. A sidecar reads a waiting object again before it reports it, in case its own watch has missed the answer.",
  healthyCase: "The object is failing or paused, or belongs to another controller.",
  explanation:
    "The controller does not run, has no leader, receives no events, or has more work than its workers can do. Its health checks usually stay green, and it may still renew its lease and write from timers.",
  remedy: [
    "Check that the controller runs and has a leader.",
    "If its work queue is empty, its watch is dead: restart it.",
    "If its work queue is deep, run `stalewatch tune`. If a worker hangs, save its log and restart it.",
    "If only one object waits, read its events and the controller's log for its name.",
  ],
  thresholds: criticalAfter(2 * 60_000),
  severity:
    "warning after 2m. A deletion also gets the `deletionTakes` of its profile, and a scheduled run a tenth of its interval. The finding is critical if several objects wait, the controller has answered none since, and its profile is tested. It is info if the controller is scaled to zero, is not installed, or has answered newer objects without ever touching this one",
  reasons: {
    ChangeNotAcknowledged: "a change of the spec is not acknowledged",
    NeverReconciled: "a new object was never reconciled",
    DeletionWaiting: "a deletion waits for the controller's finalizer",
    RunOverdue: "a run is overdue by the object's own interval",
    NoLeader: "the controller has no leader",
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
    "An object is written several times per second, by one manager or by several that undo each other's changes.",
  detects:
    "At least 15 updates of one object in each period of 10 seconds. `metadata.managedFields` names the writers.",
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
