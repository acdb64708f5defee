// See WITH_PACKED_LIBRARY.
import { registerHooks } from "node:module";
import { fileURLToPath, pathToFileURL } from "node:url";
import { installedFileOf } from "./packed-library.ts";

registerHooks({
  resolve(specifier, context, next) {
    const resolved = next(specifier, context);
    const installed = resolved.url.startsWith("file:") ? installedFileOf(fileURLToPath(resolved.url)) : undefined;
    return installed === undefined ? resolved : { url: pathToFileURL(installed).href, format: "module" };
  },
});
