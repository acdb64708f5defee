import { Coverage } from "../../problems/index.ts";
import type { ObjectSource } from "./source.ts";

/** Returns what a source can see now. While the API server is away or late, that's nothing, however well the watches look. */
export function coverageOf(source: ObjectSource): Coverage {
  const isBlind = source.describe().outage !== undefined || source.serverLag().problem !== undefined;
  return new Coverage([...(isBlind ? [{}] : []), ...source.unread().gaps, ...(source.digests.gaps?.() ?? [])]);
}
