import { expect, test } from "vitest";
import { read } from "./markdown.ts";

/** Returns a document up to a heading. */
function before(document: string, heading: string): string {
  const [start = "", rest] = read(document).split(`\n${heading}\n`);
  if (rest === undefined) throw new Error(`${document} has no heading "${heading}"`);
  return start;
}

const readme = before("README.md", "## Add it to your program");
const guide = before("docs/install.md", "## Change the values");

test("the README's first screen leads to the steps from the image to scraped operators", () => {
  expect(readme).toContain("](docs/install.md)");
  expect(guide).toMatch(/npm run image.*helm install.*StalewatchTest.*PodMonitor.*name: metrics-token/s);
});

test("those steps take at most 1,500 words, including the commands", () => {
  expect(`${readme} ${guide}`.trim().split(/\s+/).length).toBeLessThanOrEqual(1_500);
});
