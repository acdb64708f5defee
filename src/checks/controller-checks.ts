import { criticalAfter, warningAfter } from "../cluster/findings/index.ts";
import type { CheckInfo } from "./definition.ts";

// Only the docs and thresholds of three checks. They need all objects of a controller together, so ../controllers/ evaluates them.

export const noAnswer: CheckInfo = {
  id: "no-answer",
  title: "Controller is not responding",
  description:
    "A controller is not running, or is not responding to a change, a new object, a deletion or a scheduled run.",
  detects:
    "One of four cases. (1) The controller's process should be running, but has no leader or no " +
    "ready pod. (2) The controller has not responded to an object. A response is an update to " +
    "`status.observedGeneration`, the finalizers, the last run time or a similar field. A " +
    "profile can name these fields for a resource type. Without a profile, Stalewatch relies on common field " +
    "names. Other writes don't count, because they may come from a timer. (3) The controller's log, pod or " +
    "RBAC role shows that the controller cannot work. (4) Most of its objects " +
    "fail with the same message. Without [evidence against the controller](../controllers.md#whose-problem-is-it), a waiting object raises its own alert. Before a sidecar reports a waiting object, it reads the " +
    "object again, in case its own watch has missed the response.",
  healthyCase:
    "The object is paused or belongs to another controller. Or its status shows a failure or work in progress, " +
    "and it hasn't been in that state for too long yet.",
  explanation:
    "The controller is down, has no leader, isn't receiving events, or has more work than its workers can handle. Its health checks usually stay green, and it may still renew its lease and make periodic writes.",
  remedy: [
    "Run `stalewatch controllers NAME --logs`, which reads the controller's pod and log, and suggests a fix.",
    "Check that the controller is running and has a leader.",
    "If the controller's work queue is empty, its watch isn't receiving events. Restart the controller.",
    "If its work queue is deep, run `stalewatch tune`. If a worker is stuck, save the controller's log and then restart it.",
    "If only one object is waiting, read its events and search the controller's log for its name.",
  ],
  thresholds: criticalAfter(2 * 60_000),
  severity:
    "warning after 2m. The [rule that applies to the object](../controllers.md#what-waits) determines when the clock starts. " +
    "The finding is [critical](../controllers.md#when-it-is-critical) if the controller's process has stopped while " +
    "there is work to do, or because it keeps crashing or a request is refused. It is also critical if a controller with a built-in or tested profile isn't responding at all while several objects " +
    "are waiting. The finding is info if the controller is scaled to zero or is not installed. The same goes if " +
    "only the waiting objects are at fault",
  reasons: {
    ChangeNotAcknowledged: "a spec change has not been acknowledged",
    NeverReconciled: "a new object was never reconciled",
    DeletionWaiting: "a deletion is waiting for the controller's finalizer",
    RunOverdue: "a run is overdue, based on the object's own interval",
    RequestNotHandled: "a requested reconcile or operation has not begun",
    WorkOverdue: "work has been in progress for too long",
    StatusOutdated: "the status of an object contradicts its workload",
    NoLeader: "the controller has no leader",
    NotRunning: "the controller has no ready pod",
    RequestRefused: "the API server is rejecting the controller's requests",
    ObjectsFail: "most objects fail with the same message",
    CrashLoop: "the controller's container keeps crashing",
    ErrorInLog: "the controller's log keeps reporting failed watches, failed leader election, panics or throttling",
    WorkerHangs: "one reconcile has run for over an hour",
    TypeNotServed: "the API server doesn't serve any of the controller's types",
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
    "An object is written at least once a second, by one controller or by several that undo each other's changes.",
  detects:
    "One object is updated at least 9 times in every 10-second window. `metadata.managedFields` names the writers.",
  healthyCase:
    "A timer, refresh or retry updates the object every few seconds, or a rollout is changing the pod counts in its status.",
  explanation:
    "A controller writes something new in each reconcile, such as a timestamp, and that write triggers its next reconcile. Or two controllers want different values in one field. Each write creates an etcd revision and sends an event to every watcher.",
  remedy: [
    "Watch the object, and find the field that changes.",
    "If there is one field manager, make its controller write only when something has changed, or ignore updates that do not change the generation.",
    "If there are two, configure one of them to stop setting the field.",
  ],
  thresholds: warningAfter(30_000),
  reasons: {
    WriteLoop: "one manager keeps rewriting the object",
    WriterFight: "several managers overwrite each other",
  },
  sources: ["https://github.com/redpanda-data/redpanda-operator/issues/1455"],
};

export const objectFailing: CheckInfo = {
  id: "object-failing",
  title: "Object is failing",
  description:
    "A custom object's status reports an error, or says that the object isn't ready. Or the latest runs of a schedule have failed.",
  detects:
    "A condition, a phase or an error field shows a failure, [by the conventions](controllers.md#failing-objects) or by the type's profile.",
  healthyCase:
    "Work is in progress, the object is paused, switched off or being deleted, or its spec has changed since the failure. A single run that has ended is listed, but doesn't count.",
  explanation:
    "The controller is running, but can't bring this object into its desired state. Many operators record that only in the status and try again, so their error metrics stay at zero.",
  remedy: [
    "Read the object's conditions and Events with `kubectl describe`.",
    "Fix its spec, or whatever it refers to, such as a URL, a Secret or another object.",
    "If the object is no longer needed, delete or pause it.",
  ],
  thresholds: warningAfter(60 * 60_000),
  severity:
    "warning after 1h. For a [schedule](controllers.md#schedules), at once, or after 25 to 29 minutes if it runs often",
  reasons: { Failing: "its status gives no reason. Otherwise, the reason is the one in its status" },
  sources: ["https://github.com/strimzi/strimzi-kafka-operator/issues/3642"],
};
