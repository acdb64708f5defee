// A self-healing replacement for the informer of @kubernetes/client-node, and a controller that reads such informers
// and writes with client-node's API clients.
//
// Start with make-informer.ts or informer-controller.ts. No file here imports that package, so the application's own
// version of it does the work.
export type {
  BuiltSource,
  ClientNodeInformer,
  InformerObject,
  InformerSource,
  ListedObject,
  ListFunction,
  MakeInformerOptions,
} from "./api.ts";
export { informerSource, makeInformer } from "./make-informer.ts";
export {
  InformerController,
  type InformerControllerOptions,
  type InformerReconcileContext,
} from "./informer-controller.ts";
export { type OtherWrite, recordWrite } from "./other-clients.ts";
export { recordWrites } from "./recorded-writes.ts";
