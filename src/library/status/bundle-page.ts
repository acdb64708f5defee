// Only a clone runs this file: it needs development dependencies.
import { readFile } from "node:fs/promises";
import { fileURLToPath } from "node:url";
import type { Rolldown } from "vite";
import type { PageAssets } from "./status-app.ts";

/** Returns a function that bundles a script and the styles at its first call. */
export function bundlePage(entry: URL): () => Promise<PageAssets> {
  let assets: Promise<PageAssets> | undefined;
  return () => (assets ??= bundle([entry, new URL("page/page.css", import.meta.url)].map((url) => fileURLToPath(url))));
}

async function bundle(input: string[]): Promise<PageAssets> {
  const { build } = await import("vite");
  const { output } = (await build({
    configFile: false,
    logLevel: "error",
    build: { write: false, modulePreload: false, rolldownOptions: { input } },
  })) as Rolldown.RolldownOutput;
  const license = await readFile(new URL("../../../node_modules/morphdom/LICENSE", import.meta.url), "utf8");
  const code = output.map((file) => (file.type === "chunk" ? file.code : "")).join("");
  const styles = output.map((file) => (file.type === "asset" ? Buffer.from(file.source).toString() : "")).join("");
  return { script: `/* Contains morphdom. ${license} */\n${code}`, styles };
}
