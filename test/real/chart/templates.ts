import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { onTestFinished } from "vitest";
import type { Json } from "../harness/index.ts";
import { CHART, helm } from "./tools.ts";

/** Renders the chart for the namespace `shop`. */
export function template(...args: string[]): Promise<string> {
  return helm("template", "stalewatch", CHART, "-n", "shop", ...args);
}

export function ofKind(objects: readonly Json[], kind: string): Json | undefined {
  return objects.findLast((each) => each["kind"] === kind);
}

export function temporaryFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), "stalewatch-chart-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  return folder;
}

export function fileWith(text: string): string {
  const path = join(temporaryFolder(), "file.yaml");
  writeFileSync(path, text);
  return path;
}
