import { omitUndefined } from "../../runtime/base/index.ts";
import type { Source, SourceInfo } from "./source.ts";
import { type Unread, unreadIn } from "./unread.ts";

/** What every answer says about its source. Times are RFC 3339 in UTC, and unknown values are null. */
export interface AnswerBase extends SourceInfo {
  /** As of when the objects were evaluated. */
  readonly at: string;
  /** What Stalewatch could not read, and how to fix it. */
  readonly notes: readonly string[];
  /** The parts of the input that this answer lacks. */
  readonly unread: readonly Unread[];
  /** The label selector, if the request had one. */
  readonly selector?: string;
}

/** The objects that an answer is about. All others are evaluated too, because a check compares an object with them. */
export interface Query {
  /** Defaults to all. */
  readonly namespaces?: readonly string[];
  /** A label selector. */
  readonly selector?: string | undefined;
}

/** Adds what the source says about itself, and keeps only the unread parts that concern the query. */
export function answerFrom<A extends Pick<AnswerBase, "notes" | "unread">>(
  source: Source,
  { namespaces = [], selector }: Query,
  content: A,
): AnswerBase & A {
  const { oldestAt, atSource, ...scope } = source.describe();
  return {
    at: new Date(source.now()).toISOString(),
    ...omitUndefined({ oldestAt, atSource, selector }),
    ...content,
    unread: unreadIn(content.unread, namespaces),
    ...scope,
  };
}
