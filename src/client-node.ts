// stalewatch/client-node: for programs that use @kubernetes/client-node. Start with makeInformer, or with InformerController.
export {
  type BuiltSource,
  type ClientNodeInformer,
  InformerController,
  type InformerControllerOptions,
  type InformerObject,
  type InformerReconcileContext,
  type InformerSource,
  informerSource,
  type ListedObject,
  type ListFunction,
  makeInformer,
  type MakeInformerOptions,
  type OtherWrite,
  recordWrite,
  recordWrites,
} from "./library/client-node/index.ts";
export type { AuthenticatingKubeConfig } from "./library/kube/index.ts";
export type { ApplicationRegistry } from "./library/telemetry/index.ts";
