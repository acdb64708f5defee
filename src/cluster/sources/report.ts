import { omitUndefined } from "../../library/base/index.ts";
import type { ObjectSource, SourceInfo } from "./source.ts";
import { type Unread, unreadIn } from "./unread.ts";

/** The fields that the JSON result of every command has about its source. Times are RFC 3339 in UTC, and unknown values are null. */
export interface ReportBase extends SourceInfo {
  /** The time as of which the objects were evaluated. */
  readonly at: string;
  /** What Stalewatch could not read, and how to fix it. */
  readonly notes: readonly string[];
  /** The parts of the input that this report lacks. */
  readonly unread: readonly Unread[];
  /** The label selector, if the request had one. */
  readonly selector?: string;
}

/** Selects the objects of a result. All others are evaluated too, because a check compares an object with them. */
export interface ObjectFilter {
  readonly namespaces?: readonly string[];
  /** A label selector, such as `app=shop`. */
  readonly selector?: string | undefined;
}

/** Completes the result of a command: adds the time and scope of the source, and drops the unread parts of other namespaces. */
export function reportFrom<A extends Pick<ReportBase, "notes" | "unread">>(
  source: ObjectSource,
  { namespaces = [], selector }: ObjectFilter,
  content: A,
): ReportBase & A {
  const { oldestAt, atSource, ...scope } = source.describe();
  return {
    at: new Date(source.now()).toISOString(),
    ...omitUndefined({ oldestAt, atSource, selector }),
    ...content,
    unread: unreadIn(content.unread, namespaces),
    ...scope,
  };
}
