// Runs a reconcile function that reads the informers of @kubernetes/client-node and writes with its API clients.
// Start with informer-controller.ts. No file here imports that package, so the application's own version of it does the work.
export type {
  BuiltSource,
  ClientNodeInformer,
  InformerSource,
  InformerSourceV0,
  ListedObject,
  SourceByKind,
} from "./api.ts";
export { informerSource } from "./built-informer.ts";
export {
  InformerController,
  type InformerControllerOptions,
  type InformerReconcileContext,
} from "./informer-controller.ts";
export { type OtherWrite, recordWrite } from "./other-clients.ts";
export { recordWrites } from "./recorded-writes.ts";
