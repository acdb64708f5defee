import type { Finding } from "../../../../src/cluster/findings/index.ts";
import type { Json } from "../../harness/index.ts";
import type { JobDraft, NodeNamespace } from "../node-namespace.ts";

/** A Job `work` in a namespace of its own, and the right result. The results are model-labelled. */
export interface Fault extends JobDraft {
  /** Also the name of the namespace. */
  readonly name: string;
  /** If set, a CronJob `work` with this spec creates the Jobs. */
  readonly cronJob?: object;
  /** Runs before the Job is created, and after it. */
  before?(namespace: NodeNamespace): Promise<unknown>;
  after?(namespace: NodeNamespace): Promise<unknown>;
  /** If true, the Job is deleted, so only a sidecar has the report. */
  readonly needsSidecar?: boolean;
  /** Matches `CHECK: MESSAGE Next: FIRST STEP AND ITS COMMAND` of a finding, by names, values and Kubernetes' own words. */
  readonly report?: RegExp;
  /** Replaces `report` for the sidecar and the recording, if watching the Job tells them more than its Events do. */
  readonly reportIfWatched?: RegExp;
  /** The fields that narrow the check down. */
  readonly ids?: Partial<Pick<Finding, "reason" | "detail">>;
  /** Matches the output of the first command, which must show the cause. */
  readonly shows?: RegExp;
  /** For a healthy Job instead: matches the statuses of its pods once the odd thing has happened. It must never raise an alarm. */
  readonly healthyWith?: RegExp;
  /** While this is true, a healthy Job may raise an alarm after all. */
  mayWarn?(namespace: NodeNamespace): Promise<boolean>;
}

export function hasIds({ ids = {} }: Fault, { reason, detail }: Finding): boolean {
  return (ids.reason ?? reason) === reason && (ids.detail ?? detail) === detail;
}

export const FATAL = "echo 'FATAL: password authentication failed for user app' >&2; exit 1";
export const ALLOCATES = "dd if=/dev/zero of=/dev/null bs=100M count=1";
export const SMALL = { resources: { limits: { memory: "32Mi" } } };
export const NO_RETRY = { backoffLimit: 0 };

/** Mounts this source at /v. */
export function mounting(source: object, mount: object = {}): JobDraft {
  return {
    main: { volumeMounts: [{ name: "v", mountPath: "/v", ...mount }] },
    pod: { volumes: [{ name: "v", ...source }] },
  };
}

export function withConfigMap(name: string, content: object): (namespace: NodeNamespace) => Promise<unknown> {
  return ({ node, core }) => node.raw.post(`${core}/configmaps`, { metadata: { name }, ...content });
}

/** Evicts a pod as a drain does. */
export function evict({ node, core }: NodeNamespace, { metadata: { name } }: Json): Promise<unknown> {
  return node.raw.post(`${core}/pods/${name}/eviction`, {
    apiVersion: "policy/v1",
    kind: "Eviction",
    metadata: { name },
  });
}
