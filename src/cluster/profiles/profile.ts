/**
 * Says how the objects of a resource type show that their controller has reconciled them. An entry of `--controllers` has the same fields
 * and docs/reference/profiles.md prints their comments. Paths and tests are those of expressions/. A list of tests is true if one is.
 */
export interface Profile {
  /** The name of the controller. The profiles of several types can name the same controller. Defaults to the lower-case kind. */
  readonly controller?: string;
  /** The name of the process that runs the controller, such as `kube-controller-manager`. All controllers of one program share one alert. Defaults to the name of the controller. */
  readonly program?: string;
  /** The API group, or "" for the core group. May be a pattern. */
  readonly group: string;
  /** The API version. Defaults to the one that the API server prefers. */
  readonly version?: string;
  /** The kind. Defaults to the kind that the API server reports. To check dumps, set this key if the plural in `resource` is irregular. */
  readonly kind?: string;
  /** The plural name of the type, or `*` for all types of the group that have a status. */
  readonly resource: string;
  /** A field selector for the objects that wait for the controller, such as `spec.nodeName=` for pods without a node. An object that no longer matches counts as answered. */
  readonly fieldSelector?: string;
  /** Path of a field that names the controller of each object, such as `spec.schedulerName`. By default, all objects belong to the controller in the key `controller`. */
  readonly controllerFrom?: string;

  /** Paths where the controller writes the latest generation that it has seen, such as `status.observedGeneration`. Text after the number is ignored. If there are several values, the highest counts. */
  readonly acknowledges?: readonly string[];
  /** Path where the controller saves a copy of the last spec that it has handled. */
  readonly handledSpec?: string;
  /** Tests that are true once the controller has reconciled a new object, such as `status.phase`. Use this key for a controller that does not report which generation it has seen. */
  readonly reconciled?: readonly string[];
  /** The finalizers of the controller. Each may be a pattern. */
  readonly finalizers?: readonly string[];
  /** How long the controller may take to finish a deletion, such as `10m`. The object counts as waiting only after this time. Defaults to 0. */
  readonly deletionTakes?: string;
  /** True if the controller removes its finalizer from an object that it no longer manages. A reconciled object without the finalizer then counts as paused, if Stalewatch has seen the finalizer on any object of the type. */
  readonly releasesByFinalizer?: boolean;
  /** When the controller must next process an object that has not changed: at the time in `schedule.due`, or `schedule.every` after the time in `schedule.last`. */
  readonly schedule?: ProfileSchedule;
  /** Tests that are true while a user or a program has requested work that the controller has not begun. */
  readonly requested?: readonly string[];
  /** Tests that are true while the controller works on the object, such as `status.phase=Migrating`. They add to the conditions and phases that Stalewatch already knows. */
  readonly working?: readonly string[];
  /** The time after which the controller gives up one step of its work. Each entry is an interval such as `5m`, or the path of an interval. The first entry that has a value for the object is used. Defaults to `spec.timeout`. */
  readonly timeout?: readonly string[];
  /** Path of the time of the next retry. An object with a value at this path counts as failing. */
  readonly retryAt?: string;

  /** Tests that are true while the controller ignores the object on purpose, such as `spec.suspend`. */
  readonly paused?: readonly string[];
  /** Tests that are true while the controller's reconciles of the object fail. A controller that fails repeatedly may write nothing new to the object. */
  readonly failing?: readonly string[];
  /** Tests that are true if the object belongs to another controller. */
  readonly foreign?: readonly string[];
  /** Paths of fields that change often during normal work, such as a count of ready pods. The check `write-loop` does not count changes of these fields. */
  readonly progress?: readonly string[];
  /** Path of the desired number of pods, such as `spec.replicas`. Only for types whose pods run controllers, as Deployments do. */
  readonly replicas?: string;

  /** The controller's Lease, as NAME or NAMESPACE/NAME. May be a pattern. Needed only if Stalewatch does not find it. */
  readonly lease?: string;
  /** The Deployment, StatefulSet or DaemonSet that runs the controller, as NAME or NAMESPACE/NAME. May be a pattern. If the value has a fixed namespace or matches only one workload, Stalewatch needs no other proof of the ServiceAccount before it suggests RBAC permissions. */
  readonly workload?: string;
  /** The name of the controller's work queue in its `workqueue_*` metrics, which Stalewatch reads if the controller is a `--target`. Defaults to the lower-case kind. */
  readonly queue?: string;
  /** True if you have tested the profile against the real controller. If your own profile does not set this key, unanswered objects alone cause at most a warning. A controller whose process has stopped can be critical either way. */
  readonly tested?: boolean;
}

/** The runs that a controller makes without a change of the object. */
export interface ProfileSchedule {
  /** The word that findings use for a run, such as "refresh". */
  readonly name: string;
  /** The interval between two runs, such as `10m`, or the path of the interval, such as `spec.interval`. */
  readonly every?: string;
  /** Paths of the time of the last run. If there are several values, the latest counts. */
  readonly last?: string | readonly string[];
  /** Path of the time of the next run. */
  readonly due?: string;
  /** Tests that are true while no runs are expected for the object. */
  readonly unless?: readonly string[];
  /** True if a run succeeds only when the controller's cache contains the result of the previous run. Each run then proves that the controller's watch works. */
  readonly provesWatch?: boolean;
}
