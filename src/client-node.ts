// stalewatch/client-node: for controllers that keep their informers and API clients of @kubernetes/client-node. Start with InformerController.
export {
  type BuiltSource,
  type ClientNodeInformer,
  InformerController,
  type InformerControllerOptions,
  type InformerReconcileContext,
  type InformerSource,
  informerSource,
  type InformerSourceV0,
  type ListedObject,
  type SourceByKind,
  type OtherWrite,
  recordWrite,
  recordWrites,
} from "./library/client-node/index.ts";
export type { ApplicationRegistry } from "./library/telemetry/index.ts";
