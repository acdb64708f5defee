import { compareVersions } from "../../../library/kube/index.ts";

/** Tells apart the objects of one type, namespace and name. */
export interface ObjectVersion {
  readonly uid: string;
  readonly resourceVersion: string;
}

/** A problem of one object in a dump. `message` continues a sentence that starts with the name of the object. */
export interface ObjectProblem {
  readonly message: string;
  /** Whether an object is lost, so that the report is incomplete. */
  readonly hidesObject?: boolean;
}

export const MANIFEST: ObjectProblem = { message: "is skipped: it has no UID, so it is a manifest" };
const SAME_NAME: ObjectProblem = {
  message:
    "is a duplicate with a different UID, so one of the two is skipped: pass files from a single cluster and point in time",
  hidesObject: true,
};

/** Compares an object in a dump with an earlier one of its name. Bundles and backups have several copies, of which the newest counts. */
export function compareWithKnown(
  object: ObjectVersion,
  known: ObjectVersion | undefined,
): { readonly isOlder: boolean; readonly problem: ObjectProblem | undefined } {
  if (!known) return { isOlder: false, problem: undefined };
  const isOlder = compareVersions(object.resourceVersion, known.resourceVersion) === -1;
  return { isOlder, problem: object.uid === known.uid ? undefined : SAME_NAME };
}
