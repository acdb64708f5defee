import { alerts } from "../../src/alerting/index.ts";
import { codeBlocks, read } from "../docs/markdown.ts";

export function runbookOf(alert: string): string {
  return read(`docs/runbooks/${alert}.md`);
}

/** Returns the distinct commands or queries of all runbooks. */
export function runbookLines(language: "sh" | "promql"): string[] {
  const lines = alerts
    .flatMap(({ name }) => codeBlocks(runbookOf(name)))
    .filter((block) => block.language === language)
    .flatMap(({ text }) =>
      text
        .replaceAll(/\\\n */g, "")
        .trim()
        .split("\n"),
    );
  return [...new Set(lines)];
}
