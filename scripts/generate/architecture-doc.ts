import { readFileSync } from "node:fs";
import { withBlock } from "./blocks.ts";

interface Layer {
  readonly folder: string;
  readonly is: string;
}

/** docs/architecture.md with the table of layers from layers.json. */
export function architectureDoc(text: string): string {
  const layers = JSON.parse(readFileSync("layers.json", "utf8")) as Layer[];
  const rows = layers.map(({ folder, is }) => `| ${folder}/ | ${is} |`);
  return withBlock(text, "layers", `| Folder | Content |\n|---|---|\n${rows.join("\n")}`);
}
