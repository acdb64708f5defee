import type { AgeThresholds } from "../../src/cluster/findings/index.ts";
import type { Scene } from "./scene.ts";

/** A scene in which a check finds something, and the same scene with one difference that makes it healthy. */
export interface CheckCase {
  readonly id: string;
  /** Distinguishes several cases of one check. */
  readonly case?: string;
  readonly scene: Scene;
  readonly reason: string;
  /** Seconds after `CREATED` from which the age counts. */
  readonly since: number;
  readonly cause?: string;
  readonly node?: string;
  /** Replaces the check's thresholds if they follow from the scene. */
  readonly thresholds?: AgeThresholds;
  /** Seconds after `since` until which another check reports the object. */
  readonly shownFrom?: number;
  /** Seconds after `since` at which the finding ends by itself. */
  readonly lasts?: number;
  /** Healthy until a day after the last threshold, or for `seconds` after `CREATED` if the state must not last. */
  readonly healthy: { readonly because: string; readonly scene: Scene; readonly seconds?: number };
}
