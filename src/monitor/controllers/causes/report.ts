import type { Refusal } from "../../profiles/index.ts";

/** A text says that the API server has refused a request. That may be false. */
export interface Report<R extends Refusal = Refusal> {
  readonly refusal: R;
  readonly source: keyof typeof SOURCES;
  /** That of the object which the text is about. Undefined if that has none, or is not known. */
  readonly namespace: string | undefined;
  /** The cache or the election of the program has logged it. These repeat no text of an object. */
  readonly isOfClient?: boolean;
  /** What has happened to the pod. The sentence about the refusal continues this. */
  readonly after?: string;
}

export const SOURCES = {
  condition: "a condition",
  event: "an Event",
  child: "an Event about its workload",
  log: "its log",
  roles: "RBAC",
} as const;
