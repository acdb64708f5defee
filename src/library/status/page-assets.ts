// The build replaces this file with its result, so that the page survives when a user bundles the library.
import { bundlePage } from "./bundle-page.ts";
import type { PageAssets } from "./status-app.ts";

export const pageAssets: () => Promise<PageAssets> = bundlePage(new URL("page/browser/manager.ts", import.meta.url));
