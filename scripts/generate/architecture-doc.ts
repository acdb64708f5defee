import { readFileSync } from "node:fs";

interface Layer {
  readonly folder: string;
  readonly is: string;
}

const TABLE = /(<!-- layers:begin -->\n)[\s\S]*?(<!-- layers:end -->)/;

/** docs/architecture.md with the table of layers from layers.json. */
export function architectureDoc(text: string): string {
  if (!TABLE.test(text)) throw new Error("docs/architecture.md lacks the marks layers:begin and layers:end");
  const layers = JSON.parse(readFileSync("layers.json", "utf8")) as Layer[];
  const rows = layers.map(({ folder, is }) => `| ${folder}/ | ${is} |`);
  return text.replace(TABLE, (_all, begin: string, end: string) => {
    return `${begin}\n| Folder | Content |\n|---|---|\n${rows.join("\n")}\n\n${end}`;
  });
}
