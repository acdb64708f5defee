// The deprecated exports of `stalewatch/testing`.
export { /** @deprecated Use `TypedResourceRef`. */ type TypedResourceRef as TypedKindRef } from "./cluster-objects.ts";
export {
  /** @deprecated Use `OUTCOME_ANNOTATION`. */ FATE_ANNOTATION,
  /** @deprecated Use `PodOutcome`. */ type PodOutcome as PodFate,
} from "./simulation/pod-outcome.ts";
export { /** @deprecated Use `DeleteOptions`. */ type DeleteOptions as DeleteWish } from "./storage/object-deleter.ts";
export {
  /** @deprecated Use `ResourceDefinition`. */ type ResourceDefinition as Registration,
  /** @deprecated Use `ResourceRef`. */ type ResourceRef as KindRef,
} from "./storage/served-resource.ts";
