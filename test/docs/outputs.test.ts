import { expect, test } from "vitest";
import { cacheCases } from "../alerting/cases/caches.ts";
import { codeBlocks, read } from "./markdown.ts";
import { pagesWithOutputs, withOutputs } from "./outputs.ts";

const block = (line: string, output = ""): string => `\`\`\`console\n$ ${line}\n${output}\`\`\`\n`;

test.each(pagesWithOutputs())("%s shows what its commands print, or else needs npm run generate", async (page) => {
  expect(await withOutputs(read(page))).toBe(read(page));
});

test.each([
  "jobs",
  "cronjobs",
  "controllers",
  "wait",
  "lag",
  "tune",
  "doctor",
  "replay",
  "explain",
  "rules",
  "dashboards",
])("the manual shows an output of %s", (command) =>
  expect(pagesWithOutputs().map(read).join("")).toContain(`\`\`\`console\n$ stalewatch ${command}`),
);

const readmeAlert = codeBlocks(read("README.md")).find(({ language }) => language === "text");

test("the README shows the notification of a tested case", () => {
  const { summary, description } = cacheCases.find(({ alert }) => alert === "StalewatchCacheStalled");
  expect(readmeAlert?.text.trim().replaceAll("\n", " ")).toBe(`${summary} ${description}`);
});

test("an old output is replaced", async () => {
  const line = "stalewatch explain image-pull | head -n 1";
  expect(await withOutputs(block(line, "## image-push\n"))).toBe(block(line, "## image-pull\n"));
});

test.each([
  ["stalewatch explain image-push", /has failed: error: /],
  ["stalewatch explain image-pull | grep image-push", /has failed/],
  ["kubectl get jobs", /has no scene/],
])("%s is rejected", async (line, error) => {
  await expect(withOutputs(block(line))).rejects.toThrow(error);
});
