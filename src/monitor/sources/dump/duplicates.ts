import { compareVersions } from "../../../runtime/kube/index.ts";

/** Tells apart the objects of one type, namespace and name. */
export interface Identity {
  readonly uid: string;
  readonly resourceVersion: string;
}

/** Continues a sentence that starts with the name of an object. */
export interface ObjectProblem {
  readonly message: string;
  /** The answer is incomplete. */
  readonly hidesObject?: boolean;
}

export const MANIFEST: ObjectProblem = { message: "is skipped: it has no UID, so it is a manifest" };
const DUPLICATE: ObjectProblem = { message: "is a duplicate: the newest version is used" };
const SAME_NAME: ObjectProblem = {
  message: "is a duplicate with another UID, so one of the two is skipped: pass the files of one cluster and one time",
  hidesObject: true,
};

/** Compares an object with the known one of its name. Before a watch event, earlier versions are expected. */
export function compareWithKnown(
  object: Identity,
  known: Identity | undefined,
  isEvent: boolean,
): { readonly isOlder: boolean; readonly problem: ObjectProblem | undefined } {
  if (!known) return { isOlder: false, problem: undefined };
  const isOlder = compareVersions(object.resourceVersion, known.resourceVersion) === -1;
  if (object.uid !== known.uid) return { isOlder, problem: SAME_NAME };
  return { isOlder, problem: isEvent ? undefined : DUPLICATE };
}
