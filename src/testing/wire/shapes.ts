import {
  bool,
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
  resources,
  shape,
  type Shape,
  string,
  strings,
  time,
} from "../../library/kube/index.ts";

/** PartialObjectMetadata. */
export const metadataOnlyShape: Shape<unknown> = untyped({ metadata: message(1, objectMetaShape) });

/**
 * Fields of the built-in resource types that this server sends as protobuf: those that the library reads, those that
 * `kubectl describe` needs, and some that a client has to skip. Field numbers are those of generated.proto in k8s.io/api.
 */
export const objectShapes: Readonly<
  Record<"jobs" | "cronJobs" | "pods" | "leases" | "events" | "configMaps" | "namespaces", Shape<unknown>>
> = builtInShapes();

function builtInShapes(): typeof objectShapes {
  const pod = shapeOf(resources.pods);
  const ip = untyped({ ip: string(1) });
  const projectedContainer = nested(nested(pod, "spec"), "containers");
  const requirements = extend(nested(projectedContainer, "resources"), { requests: quantities(2) });
  const container = extend(
    projectedContainer,
    {
      command: strings(3),
      args: strings(4),
      env: messages(7, untyped({ name: string(1), value: string(2) })),
      volumeMounts: messages(9, untyped({ name: string(1), readOnly: bool(2), mountPath: string(3) })),
      terminationMessagePath: string(13),
      imagePullPolicy: string(14),
      terminationMessagePolicy: string(20),
    },
    { resources: requirements },
  );
  const toleration = untyped({
    key: string(1),
    operator: string(2),
    value: string(3),
    effect: string(4),
    tolerationSeconds: optionalInt(5),
  });
  const podSpec = extend(
    nested(pod, "spec"),
    { dnsPolicy: string(6), nodeSelector: map(7), tolerations: messages(22, toleration) },
    { containers: container, initContainers: container },
  );
  const containerStatus = extend(nested(nested(pod, "status"), "containerStatuses"), {
    image: string(6),
    imageID: string(7),
    containerID: string(8),
    resources: message(11, requirements),
    volumeMounts: messages(12, untyped({ name: string(1), mountPath: string(2), readOnly: bool(3) })),
  });
  const podStatus = extend(
    nested(pod, "status"),
    { hostIP: string(5), podIP: string(6), qosClass: string(9), podIPs: messages(12, ip), hostIPs: messages(16, ip) },
    { containerStatuses: containerStatus, initContainerStatuses: containerStatus },
  );
  const metadata = message(1, objectMetaShape);
  const job = shapeOf(resources.jobs);
  const jobSpec = extend(nested(job, "spec"), {
    selector: message(4, untyped({ matchLabels: map(1) })),
    manualSelector: optionalBool(5),
    template: message(6, untyped({ metadata, spec: message(2, podSpec) })),
  });
  const cronJob = shapeOf(resources.cronJobs);
  const cronJobSpec = extend(nested(cronJob, "spec"), {
    jobTemplate: message(5, untyped({ metadata, spec: message(2, jobSpec) })),
  });
  return {
    jobs: extend(job, {}, { spec: jobSpec }),
    cronJobs: extend(cronJob, {}, { spec: cronJobSpec }),
    pods: extend(pod, {}, { spec: podSpec, status: podStatus }),
    leases: shapeOf(resources.leases),
    events: extend(shapeOf(resources.events), {
      source: message(5, untyped({ component: string(1), host: string(2) })),
      action: string(12),
      reportingInstance: string(15),
    }),
    configMaps: shapeOf(resources.configMaps),
    namespaces: untyped({
      metadata,
      spec: message(2, untyped({ finalizers: strings(1) })),
      status: message(3, untyped({ phase: string(1) })),
    }),
  };
}

// Field numbers from here on are those of generated.proto in k8s.io/apimachinery meta/v1.
export const listMetaShape: Shape<unknown> = untyped({
  selfLink: string(1),
  resourceVersion: string(2),
  continue: string(3),
  remainingItemCount: optionalInt(4),
});

/** The number of this field in ObjectMeta. */
export const MANAGED_FIELDS = 17;
export const managerShape: Shape<unknown> = untyped({
  manager: string(1),
  operation: string(2),
  apiVersion: string(3),
  time: time(4),
  fieldsType: string(6),
  fieldsV1: message(7, untyped({ raw: string(1) })),
  subresource: string(8),
});

const statusDetailsShape = untyped({
  name: string(1),
  group: string(2),
  kind: string(3),
  causes: messages(4, untyped({ reason: string(1), message: string(2), field: string(3) })),
  retryAfterSeconds: int(5),
  uid: string(6),
});

export const statusShape: Shape<unknown> = untyped({
  metadata: message(1, listMetaShape),
  status: string(2),
  message: string(3),
  reason: string(4),
  details: message(5, statusDetailsShape),
  code: int(6),
});

export const deleteOptionsShape: Shape<unknown> = untyped({
  gracePeriodSeconds: optionalInt(1),
  preconditions: message(2, untyped({ uid: optionalString(1), resourceVersion: optionalString(2) })),
  orphanDependents: optionalBool(3),
  propagationPolicy: optionalString(4),
  dryRun: strings(5),
});

const resourceAttributesShape = untyped({
  namespace: string(1),
  verb: string(2),
  group: string(3),
  version: string(4),
  resource: string(5),
  subresource: string(6),
  name: string(7),
});
const accessReviewShape = reviewShape({
  resourceAttributes: message(1, resourceAttributesShape),
  nonResourceAttributes: message(2, untyped({ path: string(1), verb: string(2) })),
  user: string(3),
  groups: strings(4),
});

/** Bodies of the reviews in k8s.io/api authentication/v1 and authorization/v1, by kind. */
export const reviewShapes: Readonly<Record<string, Shape<unknown>>> = {
  TokenReview: reviewShape({ token: string(1), audiences: strings(2) }),
  SelfSubjectAccessReview: accessReviewShape,
  SelfSubjectRulesReview: reviewShape({ namespace: string(1) }),
  SubjectAccessReview: accessReviewShape,
};

function reviewShape(spec: Record<string, FieldSpec>): Shape<unknown> {
  return untyped({
    metadata: message(1, objectMetaShape),
    spec: message(2, untyped(spec)),
    status: message(3, untyped({ allowed: bool(1), reason: string(2) })), // Always empty in a request.
  });
}

function untyped(fields: Record<string, FieldSpec>): Shape<unknown> {
  return shape<Record<string, unknown>>(fields);
}

function shapeOf(resource: { readonly shape?: Shape<unknown> | undefined }): Shape<unknown> {
  return resource.shape ?? metadataOnlyShape;
}

/** Adds fields, and replaces the shapes of the nested messages named in `messagesByName`. */
function extend(
  base: Shape<unknown>,
  more: Record<string, FieldSpec>,
  messagesByName: Record<string, Shape<unknown>> = {},
): Shape<unknown> {
  const sent = base.fields.filter(({ summary }) => !summary);
  const known = sent.map((field) => {
    const replaced = messagesByName[field.name];
    return replaced ? { ...field, shape: replaced } : field;
  });
  return { fields: [...known, ...untyped(more).fields] };
}

function nested(parent: Shape<unknown>, name: string): Shape<unknown> {
  const found = parent.fields.find((field) => field.name === name)?.shape;
  if (!found) throw new TypeError(`shape has no message field ${name}`);
  return found;
}
