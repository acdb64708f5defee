import { readFileSync } from "node:fs";
import { build, type Rolldown } from "vite";

/** Bundles the script and the styles of the status page. They are JSON, so that they survive when a user bundles the library. */
export async function pageAssets(): Promise<string> {
  const { output } = (await build({
    configFile: false,
    logLevel: "error",
    build: {
      write: false,
      modulePreload: false,
      rolldownOptions: { input: ["src/runtime/status/page/browser/main.ts", "src/runtime/status/page/page.css"] },
    },
  })) as Rolldown.RolldownOutput;
  const license = `/* Contains morphdom. ${readFileSync("node_modules/morphdom/LICENSE", "utf8")} */\n`;
  const script = license + output.map((file) => (file.type === "chunk" ? file.code : "")).join("");
  const styles = output.map((file) => (file.type === "asset" ? Buffer.from(file.source).toString() : "")).join("");
  return `${JSON.stringify({ script, styles }, undefined, 2)}\n`;
}
