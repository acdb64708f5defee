// The assets of the status page, bundled from source. The build replaces this file with the finished bundle.
import { bundlePage } from "../../../runtime/status/bundle-page.ts"; // oxlint-disable-line no-restricted-imports -- not in the package
import type { PageAssets } from "../../../runtime/status/index.ts";

export const pageAssets: () => Promise<PageAssets> = bundlePage(new URL("browser/main.ts", import.meta.url));
