import type { KeptLabels, ProfiledType, ServedApiType } from "../../profiles/index.ts";
import type { DigestCoverage, DigestObserver } from "../source.ts";
import type { Unchecked, UnreadableType } from "../unchecked.ts";

/** Reads the discovered types, by lists or by watches. `unchecked` names those that are missing or out of date. */
export interface DiscoveredDigests {
  /** Sets the types to read. Called after each API discovery. */
  update(candidates: readonly ServedApiType[], delivery: DigestDelivery): void;
  /** Returns how current the digests of a type are. */
  coverageOf(type: ProfiledType): DigestCoverage;
  unchecked(): readonly Unchecked[];
  unreadable(): readonly UnreadableType[];
}

/** The receiver of the digests, and the labels that they keep. */
export interface DigestDelivery {
  readonly observer: DigestObserver;
  readonly keptLabels: KeptLabels;
}
