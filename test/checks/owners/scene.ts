import { evaluateObject, type ObjectResult } from "../../../src/jobs/evaluation/evaluate-object.ts";
import type { Finding } from "../../../src/cluster/findings/index.ts";
import {
  genericOwner,
  lookupResources,
  type OwnerObject,
  ownerResource,
  type OwnerRules,
} from "../../../src/cluster/objects/index.ts";
import { ownerOrder } from "../../../src/checks/index.ts";
import { type Condition, type Event, type Job, type ObjectMeta, resources } from "../../../src/library/kube/index.ts";
import { at, CREATED, meta } from "../../cluster/builders.ts";
import { TestCluster } from "../../cluster/test-cluster.ts";

export const CONFIGURATION: OwnerRules = genericOwner({
  group: "terraform.example.com",
  version: "v1",
  kind: "Configuration",
  resource: "configurations",
  namespaced: true,
});

export function ownerObject(status: unknown, more: Partial<ObjectMeta> = {}, spec: unknown = {}): OwnerObject {
  return { metadata: meta("network", { generation: 1, ...more }), spec, status };
}

export function conditionAt(
  type: string,
  status: string,
  seconds: number,
  more: { reason?: string; message?: string } = {},
): Condition {
  return { type, status, lastTransitionTime: time(seconds), ...more };
}

/** A Job of `ownerObject()`. Times are in seconds after `CREATED`; without `end`, the Job still runs. */
export function jobOf(
  name: string,
  created: number,
  end?: { readonly type: "Complete" | "Failed"; readonly at: number },
  more: Partial<ObjectMeta> = {},
): Job {
  const owner = {
    apiVersion: "terraform.example.com/v1",
    kind: "Configuration",
    name: "network",
    uid: "uid-of-network",
  };
  return {
    metadata: meta(name, {
      creationTimestamp: time(created),
      ownerReferences: [{ ...owner, controller: true }],
      ...more,
    }),
    spec: {},
    status: end
      ? {
          conditions: [
            { type: end.type, status: "True", lastTransitionTime: time(end.at), reason: "BackoffLimitExceeded" },
          ],
        }
      : { startTime: time(created), active: 1 },
  };
}

/** Formats a time, in seconds after `CREATED`. */
export function time(seconds: number): string {
  return `${new Date(at(seconds)).toISOString().slice(0, 19)}Z`;
}

export interface Around {
  readonly rules?: OwnerRules;
  readonly jobs?: readonly Job[];
  readonly events?: readonly Event[];
  readonly namespaceDeleted?: number;
}

export function evaluationAt(object: OwnerObject, around: Around, seconds: number): ObjectResult {
  const { rules = CONFIGURATION, jobs = [], events, namespaceDeleted } = around;
  const cluster = new TestCluster();
  cluster.declare(resources.jobs);
  for (const job of jobs) cluster.set(resources.jobs, job);
  for (const event of events ?? []) cluster.set(resources.events, event);
  const deletionTimestamp = namespaceDeleted === undefined ? {} : { deletionTimestamp: time(namespaceDeleted) };
  const { namespace: _, ...namespace } = meta("shop", { creationTimestamp: CREATED, ...deletionTimestamp });
  cluster.set(lookupResources.namespaces, { metadata: namespace });
  return evaluateObject({ resource: ownerResource(rules), object, order: ownerOrder(rules) }, cluster, at(seconds));
}

export function findingAt(object: OwnerObject, around: Around, seconds: number): Finding | undefined {
  return evaluationAt(object, around, seconds).finding;
}
