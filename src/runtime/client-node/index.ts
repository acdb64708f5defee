// client-node/: runs a reconcile function that reads the informers of @kubernetes/client-node and writes with its API clients.
// Start with informer-controller.ts. No file here imports that package, so the application's own version of it does the work.
export type { ClientNodeInformer, InformerSource, ListedObject } from "./api.ts";
export {
  InformerController,
  type InformerControllerOptions,
  type InformerReconcileContext,
} from "./informer-controller.ts";
export { recordWrites } from "./recorded-writes.ts";
