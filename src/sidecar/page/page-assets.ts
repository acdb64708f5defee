// The assets of the status page, bundled from source. The build replaces this file with the finished bundle.
import { bundlePage } from "../../library/status/bundle-page.ts"; // oxlint-disable-line no-restricted-imports -- not in the package
import type { PageAssets } from "../../library/status/index.ts";

export const pageAssets: () => Promise<PageAssets> = bundlePage(new URL("browser/main.ts", import.meta.url));
