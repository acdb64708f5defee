// The Kubernetes API client, with its resource types (built-in/), credentials (auth/), connections (transport/) and
// encodings (wire/).
//
// Start with api.ts for what a client can do, and then read client.ts.
export * from "./api.ts";
export { requireArguments, requireSelection } from "./arguments.ts";
export { type ClientOptions, KubeClient, minorOf, type ServerVersion } from "./client.ts";
export { podNamespace } from "./auth/service-account.ts";
export { loadCluster, transportOf } from "./cluster.ts";
export { Discovery, whenServed } from "./discovery.ts";
export {
  ApiError,
  type ApiErrorOptions,
  ignoreNotFound,
  isAlreadyExists,
  isConflict,
  isExpired,
  isForbidden,
  isInvalid,
  isNotFound,
  isRefused,
  isTooManyRequests,
  isTransient,
  isUnauthorized,
  isVersionTooLarge,
  lacksCredentials,
  statusError,
  whyFailed,
  type ServerText,
  serverTextOf,
} from "./errors.ts";
export { spanError, statusOf } from "./span-error.ts";
export { withFallbacks } from "./fallback.ts";
export { isOfKubernetes } from "./groups.ts";
export { intercepted } from "./intercept.ts";
export { invalidObjectsTotal, kubeMetrics, requestDurationSeconds, requestsTotal } from "./metrics.ts";
export { toDraft } from "./models.ts";
export {
  compareVersions,
  type Condition,
  controllerOf,
  type DeepReadonly,
  type FromModel,
  isComparableVersion,
  keyOf,
  type KubeObject,
  type ObjectMeta,
  type ObjectRef,
  type OwnerReference,
  refOf,
  type Time,
  versionToMetric,
} from "./objects.ts";
export { type Access, deniedVerbs, describeMissingPermission, type Permission, ruleToAdd } from "./permissions.ts";
export { NO_OBJECTS, probeVersion } from "./probe.ts";
export {
  apiVersionOf,
  defineResource,
  groupVersionOf,
  keptFields,
  identitiesOf,
  metadataOf,
  rbacNameOf,
  versionsOf,
  type Resource,
  resourceName,
  type ResourceOptions,
} from "./resource.ts";
export { type ConfigMap, isFinishedJob, isFinishedPod, resources } from "./built-in/resources.ts";
export type { Namespace, Node, PersistentVolumeClaim, Secret, Service, ServiceAccount } from "./built-in/core.ts";
export type { CronJob, CronJobSpec, CronJobStatus, ObjectReference } from "./built-in/cronjob.ts";
export type { Event, EventSeries } from "./built-in/event.ts";
export { type Job, JOB_NAME_LABEL, type JobSpec, type JobStatus } from "./built-in/job.ts";
export {
  isMadeUp,
  joinInputHashes,
  splitInputHash,
  splitTemplateDigest,
  type TemplateParts,
} from "./built-in/job-input.ts";
export type { Lease, LeaseSpec } from "./built-in/lease.ts";
export type { ContainerState, ContainerStatus, Pod, PodContainer, PodSpec, PodStatus } from "./built-in/pod.ts";
export * from "./built-in/workloads.ts";
export { Availability, type Outage, outageOf } from "./outage.ts";
export { isGone } from "./requests.ts";
export { isSecret, NEVER_READS_SECRETS, loadClusterWithoutSecrets } from "./secrets.ts";
export * from "./served-types.ts";
export { proxiedAgents } from "./transport/proxied-agents.ts";
export { type FieldRequirement, type LabelMatcher, parseFieldSelector, parseLabelSelector } from "./selectors.ts";
export {
  bool,
  type Field,
  fields,
  type FieldSpec,
  int,
  map,
  message,
  messages,
  objectMetaShape,
  optionalBool,
  optionalInt,
  optionalString,
  quantities,
  shape,
  type Shape,
  string,
  strings,
  time,
} from "./shape.ts";
export { subresourceOf, type Subresources } from "./subresources.ts";
export { asUndecodable, isUndecodable } from "./undecodable.ts";
export { JsonObjects } from "./wire/codec.ts";
export { DecodeError, type Span } from "./wire/frames.ts";
export { absent, type Rule, Scanner } from "./wire/scanner.ts";
export { project } from "./wire/json-reader.ts";
export { parseWarnings } from "./warnings.ts";
export { readBody } from "./responses.ts";
export { TransportFailure } from "./transport/failure.ts";
export type { ClientUsage } from "./request-executor.ts";
export { parseQuantity } from "./quantity.ts";
export { inRequestSpan, traceResponse, traceUrl } from "./request-span.ts";
