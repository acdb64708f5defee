/** Work that the owner's controller repeats. */
export interface OwnerSchedule {
  /** Shown to users: `drift check`. */
  readonly name: string;
  /** The interval, or its path. The schedule is off if it is missing or 0. */
  readonly every: string;
  /** Path of a boolean that turns the schedule on, or a test. Defaults to on. */
  readonly enabledBy?: string;
  /** Path of the time of the last run. */
  readonly last: string;
  /** Values of `opLabel` of the Jobs that do the work. Nothing is overdue while one of them runs. */
  readonly ops: readonly string[];
}

/**
 * How to read the status of one type of owner: a custom resource that controls Jobs. Paths are those of
 * expressions/paths.ts. Checks report nothing about fields that an object does not have.
 */
export interface OwnerRules {
  readonly resource: {
    readonly group: string;
    readonly version: string;
    readonly kind: string;
    /** Plural name, as in URLs. */
    readonly resource: string;
    readonly namespaced: boolean;
  };
  /** Condition types that mean that the owner is ready. */
  readonly ready: readonly string[];
  /** Condition types that must not be False while one of `ready` is True. */
  readonly agreeing: readonly string[];
  /** Condition reasons or phases that mean that work is in progress. */
  readonly working: readonly string[];
  /** Path of the phase, for owners without conditions. */
  readonly phase?: string;
  /** Path of the name of the Job that the owner waits for. */
  readonly activeJob?: string;
  readonly jobs: {
    /** Labels of a Job with the kind and the name of its owner. Without them, only owner references connect the two. */
    readonly kindLabel?: string;
    readonly nameLabel?: string;
    /** Label of a Job with its operation, such as `apply`. */
    readonly opLabel?: string;
    /** Operations whose result the conditions report. Defaults to all. */
    readonly readyOps?: readonly string[];
    /** Operations that a deletion waits for. Without `opLabel`, words in the Job's name count. */
    readonly destroyOps: readonly string[];
  };
  /** Patterns for the start of finalizers that wait for a destroy Job. Defaults to every finalizer of an owner that has Jobs. */
  readonly finalizers?: readonly string[];
  /** Condition reasons of an owner that waits by design, with the name of the interval after which its controller checks again. */
  readonly waits: Readonly<Record<string, string>>;
  readonly schedules: readonly OwnerSchedule[];
}

/** Which owners are evaluated. */
export interface OwnerOptions {
  readonly ownerRules: readonly OwnerRules[];
  /** Also evaluates other custom resources that control Jobs, with the rules of `genericOwner`. */
  readonly discoverOwners: boolean;
}

/** Reasons and phases that controllers use for work in progress. */
const WORKING = [
  "Applying",
  "ApplyInProgress",
  "Creating",
  "Deploying",
  "Initializing",
  "InProgress",
  "Installing",
  "Pending",
  "Progressing",
  "ProgressingWithRetry",
  "Provisioning",
  "ProvisioningAndChecking",
  "Reconciling",
  "Running",
  "Upgrading",
];

const DESTROY = ["destroy", "delete", "cleanup", "uninstall", "teardown"];

/** Rules for a custom resource with the usual conditions and status.observedGeneration that controls its Jobs. */
export function genericOwner(resource: OwnerRules["resource"]): OwnerRules {
  return {
    resource,
    ready: ["Ready", "Available", "Succeeded"],
    agreeing: ["Synced"],
    working: WORKING,
    phase: "status.phase",
    jobs: { destroyOps: DESTROY },
    waits: {},
    schedules: [],
  };
}

const CAPTF_GROUP = "infrastructure.cluster.x-k8s.io";
const CAPTF_LABEL = "captf.infrastructure.cluster.x-k8s.io";

const GATE = "GateRequeue";
const STATE = "StateRequeue";
const RETRY_MAX = "RetryMax";

/** https://github.com/captf-io/cluster-api-provider-terraform */
const CAPTF_WAITS: OwnerRules["waits"] = {
  WaitingForRunLease: GATE,
  WaitingForClusterOperation: GATE,
  WaitingForMachineOperations: GATE,
  WaitingForOwner: GATE,
  WaitingForOwnerMachine: GATE,
  WaitingForOwnerMachinePool: GATE,
  WaitingForBootstrapData: GATE,
  WaitingForClusterInfrastructure: GATE,
  WaitingForClusterExports: GATE,
  VariablesSourceNotFound: GATE,
  IdentityNotFound: GATE,
  MirrorPending: GATE,
  StateLost: STATE,
  StateLocked: STATE,
  StateCorrupt: STATE,
  StateEncrypted: STATE,
  StateInconsistent: STATE,
  PlanAwaitingApproval: RETRY_MAX,
  InputsTooLarge: RETRY_MAX,
  JobPolicyInvalid: RETRY_MAX,
};

const DRIFT: OwnerSchedule = {
  name: "drift check",
  every: "spec.drift.intervalSeconds",
  last: "status.lastDriftCheck",
  ops: ["drift"],
};

/** Built-in rules for the types of the Cluster API provider for Terraform (CAPTF). */
export const captfOwners: readonly OwnerRules[] = [
  captf("TerraformCluster", [DRIFT]),
  captf("TerraformMachine", [
    DRIFT,
    {
      name: "health check",
      every: "spec.remediation.healthCheckIntervalSeconds",
      enabledBy: "spec.remediation.annotateMachine",
      last: "status.lastRefresh",
      ops: ["refresh", "drift"],
    },
  ]),
  captf("TerraformMachinePool", [
    DRIFT,
    {
      name: "membership refresh",
      every: "spec.membershipRefreshIntervalSeconds",
      last: "status.lastRefresh",
      ops: ["refresh", "drift"],
    },
  ]),
];

function captf(kind: string, schedules: readonly OwnerSchedule[]): OwnerRules {
  const resource = `${kind.toLowerCase()}s`;
  return {
    resource: { group: CAPTF_GROUP, version: "v1alpha1", kind, resource, namespaced: true },
    ready: ["Ready"],
    agreeing: [],
    working: [],
    activeJob: "status.activeJob.name",
    jobs: {
      kindLabel: `${CAPTF_LABEL}/owner-kind`,
      nameLabel: `${CAPTF_LABEL}/owner-name`,
      opLabel: `${CAPTF_LABEL}/op`,
      readyOps: ["apply", "destroy"],
      destroyOps: ["destroy"],
    },
    finalizers: [`${kind.toLowerCase()}.${CAPTF_GROUP}`],
    waits: CAPTF_WAITS,
    schedules,
  };
}
