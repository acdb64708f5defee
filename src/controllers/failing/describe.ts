// Describes a failing object for the table of problems: what it is, what it says, and whose it is.
import { omitUndefined } from "../../library/base/index.ts";
import { objectFailing } from "../../checks/index.ts";
import { exportedLabelName, ownerLabelValue } from "../../cluster/findings/index.ts";
import type { Digest } from "../../cluster/profiles/index.ts";
import { pluralOf } from "../../cluster/sources/index.ts";
import type { Problems } from "../../problems/index.ts";
import { silencedUntil } from "../diagnoses/problem.ts";
import type { ControllerObjects, QueryContext } from "../row.ts";
import type { FailingObject } from "./failing-object.ts";

export interface JudgeContext extends Pick<QueryContext, "now" | "thresholds" | "details" | "coverageOf"> {
  readonly problems: Problems<FailingObject>;
  /** The keys of `--owner-labels`. */
  readonly ownerLabels: readonly string[];
  /** The labels of the namespaces that were read, by name. */
  readonly namespaceLabels: ReadonlyMap<string, Readonly<Record<string, string>>>;
  /** Returns whether the operator's finding alerts for the object with this UID. */
  readonly isOperatorProblem: (uid: string) => boolean;
}

/** `failed` is the state of the object that shows its failure. */
export function describeObject(
  { waits: { type }, row }: ControllerObjects,
  object: Digest,
  failed: Digest,
  context: JudgeContext,
): FailingObject {
  const isUnreadable = failed.isStatusUnreadable === true;
  return {
    kind: type.kind,
    resource: pluralOf(type),
    metadata: object.metadata,
    controller: row,
    reason: isUnreadable ? "UnreadableStatus" : (failed.fault?.reason ?? "Failing"),
    message: isUnreadable ? "status.conditions is not a list of conditions" : (failed.failure ?? ""),
    teams: teamsOf(object, context),
    ...omitUndefined({ silencedUntil: silencedUntil([object], objectFailing.id, context.now) }),
    ...(context.isOperatorProblem(object.metadata.uid) && { isOperatorProblem: true }),
  };
}

/** A team's label comes from the object, or else its namespace. Until that's been read, the problem keeps the one it had. */
function teamsOf(
  { metadata: { uid, namespace = "", labels } }: Digest,
  { ownerLabels, namespaceLabels, problems }: JudgeContext,
): FailingObject["teams"] {
  const ofNamespace = namespaceLabels.get(namespace);
  const earlier = ofNamespace ? undefined : problems.get(uid)?.detail?.teams;
  const teams = ownerLabels.map((key) => {
    const name = exportedLabelName(key);
    const value = [labels, ofNamespace].map((own) => own && Object.hasOwn(own, key) && own[key]).find(Boolean);
    return [name, value ? ownerLabelValue(value) : (earlier?.[name] ?? "")] as const;
  });
  return Object.fromEntries(teams);
}
