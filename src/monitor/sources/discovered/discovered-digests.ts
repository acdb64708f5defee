import type { KeptLabels, ProfiledType, ServedType } from "../../profiles/index.ts";
import type { Coverage, DigestObserver } from "../source.ts";
import type { Unchecked, UnreadableType } from "../unchecked.ts";

/** Reads the types that only the conventions apply to. The observer gets a type whole or not at all, and `unchecked` names the others. */
export interface DiscoveredDigests {
  /** Called after each discovery. */
  update(candidates: readonly ServedType[], delivery: Delivery): void;
  /** Never has a problem, because a type with one is unchecked. */
  coverageOf(type: ProfiledType): Coverage;
  unchecked(): readonly Unchecked[];
  unreadable(): readonly UnreadableType[];
}

export interface Delivery {
  readonly observer: DigestObserver;
  readonly keptLabels: KeptLabels;
}
