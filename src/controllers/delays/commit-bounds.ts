import { isComparableVersion, type KubeObject } from "../../library/kube/index.ts";
import { countBefore, type HeadWatch } from "../../lag/index.ts";

/** The period in which the API server has committed a change, in monotonic milliseconds. */
export interface CommitBounds {
  readonly after: number;
  readonly by: number;
  /** Number of resourceVersion regressions before it. Bounds with different numbers cannot be compared. */
  readonly rewinds: number;
}

/**
 * Returns bounds on when an object's version was committed. That was after we sent the last read that lacked it, and
 * before either its event or a read that included it arrived. Returns undefined if no read lacks it, or if it's older
 * than the table.
 */
export function commitBoundsOf(
  { table, unreliableReason }: Pick<HeadWatch, "table" | "unreliableReason">,
  { metadata: { resourceVersion } }: KubeObject,
  arrivedAt: number,
): CommitBounds | undefined {
  const view = table.view();
  if (!view || unreliableReason !== undefined || !isComparableVersion(resourceVersion)) return undefined;
  const { start, points, reads } = view;
  const version = BigInt(resourceVersion);
  const without = countBefore(reads, (read) => read.version < version);
  const after = reads[without - 1]?.sentAt;
  if (after === undefined || version <= start) return undefined;
  const point = points[countBefore(points, ({ last }) => last < version)];
  const headArrival = point?.first === version ? point.firstArrival : Number.POSITIVE_INFINITY;
  const by = Math.min(arrivedAt, headArrival, reads[without]?.respondedAt ?? Number.POSITIVE_INFINITY);
  return { after, by, rewinds: table.rewinds };
}
