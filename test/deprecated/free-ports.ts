// Preloaded into a program whose Manager sets no addresses. It then listens on free ports, because the default ones may be in use.
import { registerHooks } from "node:module";
import { Manager as DefaultManager, type ManagerOptions } from "stalewatch";

export { stopOnSignals } from "stalewatch";

export class Manager extends DefaultManager {
  constructor(options: ManagerOptions) {
    super({ metricsBindAddress: "127.0.0.1:0", healthProbeBindAddress: "127.0.0.1:0", ...options });
  }
}

registerHooks({
  resolve(specifier, context, next) {
    const isReplaced = specifier === "stalewatch" && context.parentURL?.endsWith("/main.ts");
    return next(isReplaced ? import.meta.url : specifier, context);
  },
});
