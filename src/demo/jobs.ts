// The simulated Jobs of the demo.
import { omitUndefined } from "../library/base/index.ts";
import { type Job, type ObjectMeta, type ObjectRef, resources } from "../library/kube/index.ts";
import { type EmbeddedCluster, LOG_ANNOTATION, OUTCOME_ANNOTATION } from "../testing/index.ts";

export const NAMESPACE = "shop";

/** What the pod of a Job needs, and what it does. */
export interface Work {
  readonly image: string;
  /** A value of `OUTCOME_ANNOTATION`. */
  readonly outcome: string;
  readonly log?: readonly string[];
  readonly cpu?: string;
  readonly schedulerName?: string;
}

export const FAILING_INVOICES: Work = {
  image: "invoices:v3",
  outcome: "fails 1s",
  log: ["Loading 412 open orders", "ERROR: bucket pdfs not found", "Closing connections"],
};

/** The namespace defaults to `NAMESPACE`. */
export function createJob(
  { objects }: EmbeddedCluster,
  metadata: Pick<ObjectMeta, "name" | "namespace" | "ownerReferences">,
  { image, outcome, log, cpu = "100m", ...pod }: Work,
): Job {
  const containers = [{ name: "main", image: `registry.example.com/${image}`, resources: { requests: { cpu } } }];
  const annotations = omitUndefined({ [OUTCOME_ANNOTATION]: outcome, [LOG_ANNOTATION]: log?.join("\n") });
  return objects.create(resources.jobs, {
    metadata: { namespace: NAMESPACE, ...metadata, annotations },
    spec: { backoffLimit: 0, template: { spec: { restartPolicy: "Never", containers, ...pod } } },
  });
}

/** The namespace defaults to `NAMESPACE`. */
export function deleteJob({ objects }: EmbeddedCluster, { namespace = NAMESPACE, name }: ObjectRef): void {
  objects.delete(resources.jobs, { namespace, name });
}

/** Makes the image available. The simulated kubelet pulls it within 10 seconds. */
export function pushImage({ objects }: EmbeddedCluster, name: string): void {
  const metadata = { annotations: { [OUTCOME_ANNOTATION]: "succeeds 1s" } };
  objects.patch(resources.jobs, { namespace: NAMESPACE, name }, { metadata });
}

/** Makes a change that every cache of Jobs should receive. */
export function updateJob({ objects }: EmbeddedCluster, name: string): void {
  objects.patch(resources.jobs, { namespace: NAMESPACE, name }, { metadata: { labels: { updated: "true" } } });
}
