/**
 * Says how the objects of a resource type show that their controller has answered. An entry of `--controllers` has the same fields
 * and docs/reference/profiles.md prints their comments. Paths and tests are those of language/. A list of tests is true if one is.
 */
export interface Profile {
  /** The name of the controller. Several types can have the same one. Defaults to the lower-case kind. */
  readonly controller?: string;
  /** The process that runs the controller. Its controllers share one alert. Defaults to the name of the controller. */
  readonly program?: string;
  /** The API group, or "" for the core group. May be a pattern. */
  readonly group: string;
  /** The API version. Defaults to the one that the API server prefers. */
  readonly version?: string;
  /** The kind. Defaults to what the API server reports. Set it for dumps if the plural is irregular. */
  readonly kind?: string;
  /** The plural name of the type, or `*` for all types of the group that have a status. */
  readonly resource: string;
  /** Selects the objects that wait. An object that leaves the selection counts as answered. */
  readonly fieldSelector?: string;
  /** Path of the name of the controller that is responsible for an object. Defaults to `controller` for all. */
  readonly controllerFrom?: string;

  /** Paths of the latest generation that the controller has seen. Text after the number is ignored. The highest counts. */
  readonly acknowledges?: readonly string[];
  /** Path of the controller's copy of the last spec that it has handled. */
  readonly handledSpec?: string;
  /** Tests that a new object was reconciled, for a controller that acknowledges no changes. */
  readonly reconciled?: readonly string[];
  /** The finalizers of the controller. Each may be a pattern. */
  readonly finalizers?: readonly string[];
  /** How long a deletion may take before it counts as waiting. Defaults to 0. */
  readonly deletionTakes?: string;
  /** True if the controller removes its finalizer from an object that it no longer manages. */
  readonly releasesByFinalizer?: boolean;
  /** When the next run of an object is due: at `due`, or `every` after `last`. */
  readonly schedule?: ProfileSchedule;
  /** Tests that someone has asked for work that the controller has not begun. */
  readonly requested?: readonly string[];
  /** Tests that the controller is at work, in addition to the usual conditions and phases. */
  readonly working?: readonly string[];
  /** After how long the controller gives up a step of its work: intervals or their paths. The first that an object has counts. Defaults to `spec.timeout`. */
  readonly timeout?: readonly string[];
  /** Path of the time of the next retry. An object that has one is failing. */
  readonly retryAt?: string;

  /** Tests that the controller leaves an object alone on purpose. */
  readonly paused?: readonly string[];
  /** Tests that the controller tries and fails, which may leave no further trace. */
  readonly failing?: readonly string[];
  /** Tests that an object belongs to another controller. */
  readonly foreign?: readonly string[];
  /** Paths whose changes are progress, so that frequent writes of them are not a loop. */
  readonly progress?: readonly string[];
  /** For types that run controllers: path of the wanted number of pods. */
  readonly replicas?: string;

  /** The controller's Lease, as NAME or NAMESPACE/NAME. May be a pattern. Needed only if Stalewatch does not find it. */
  readonly lease?: string;
  /** The Deployment, StatefulSet or DaemonSet of the controller, as NAME or NAMESPACE/NAME. May be a pattern. If it has a fixed namespace or matches only one workload, its ServiceAccount gets advice on grants. */
  readonly workload?: string;
  /** The name of its work queue in the metrics of a target. Defaults to the lower-case kind. */
  readonly queue?: string;
  /** True if the profile was tested against the real program. Only then can silence alone be critical under your own profile. */
  readonly tested?: boolean;
}

/** The runs that a controller makes without a change of the object. */
export interface ProfileSchedule {
  /** What a run is called, such as "refresh". */
  readonly name: string;
  /** An interval, or its path. */
  readonly every?: string;
  /** Paths of the time of the last run. The latest counts. */
  readonly last?: string | readonly string[];
  /** Path of the time of the next run. */
  readonly due?: string;
  /** Tests that an object has no such runs now. */
  readonly unless?: readonly string[];
  /** True if a run succeeds only when the controller's cache contains the previous run. A run then proves that the watch works. */
  readonly provesWatch?: boolean;
}
