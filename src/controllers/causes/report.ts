import type { ApiRefusal } from "../../cluster/profiles/index.ts";

/** A claim in a condition, an Event or a log, or a conclusion from RBAC, that the API server rejects a request. It may be false. */
export interface RefusalReport<R extends ApiRefusal = ApiRefusal> {
  readonly refusal: R;
  readonly source: keyof typeof SOURCES;
  /** The namespace of the object that the text is about. Undefined if that has none, or is not known. */
  readonly namespace: string | undefined;
  /** The program's informer or leader election has logged it. Their lines repeat no text that a user can put into an object. */
  readonly isOfClient?: boolean;
  /** How the pod has failed, if it has. The sentence about the refusal continues this text. */
  readonly after?: string;
}

export const SOURCES = {
  condition: "a condition",
  event: "an Event",
  child: "an Event about its workload",
  log: "its log",
  roles: "RBAC",
} as const;
