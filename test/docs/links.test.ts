import { existsSync, globSync, statSync } from "node:fs";
import { dirname, join, matchesGlob } from "node:path";
import { describe, expect, it } from "vitest";
import manifest from "../../package.json" with { type: "json" };
import { codeSpans, documents, read, root, withoutBlocks } from "./markdown.ts";

/** Returns the targets of links and images, except for external ones. */
function relativeLinks(text: string): string[] {
  const links = withoutBlocks(text).matchAll(
    /\]\(([^)\s]+)[^)]*\)|^\[[^\]]+\]: *(\S+)|<(?:img|a)\b[^>]* (?:src|href)="([^"]+)"/gm,
  );
  return [...links]
    .map(([, inline, reference, html]) => inline ?? reference ?? html ?? "")
    .filter((target) => !/^[a-z]+:/.test(target));
}

/** Returns links and images whose file or heading does not exist. */
function brokenLinks(document: string, text: string): string[] {
  return relativeLinks(text).filter((target) => !leads(document, text, target));
}

/** npm adds the README and the license to `files`, whose entries are plain paths. */
function isPackaged(path: string): boolean {
  const covers = (entry: string): boolean => `${path}/`.startsWith(`${entry}/`) || matchesGlob(path, entry);
  const excluded = manifest.files.filter((entry) => entry.startsWith("!")).map((entry) => entry.slice(1));
  return ["README.md", "LICENSE", ...manifest.files].some(covers) && !excluded.some(covers);
}

/** Returns links and images whose file is not in the npm package. */
function linksOutOfPackage(document: string, text: string): string[] {
  return relativeLinks(text).filter((target) => {
    const [path = ""] = target.split("#");
    return path !== "" && !isPackaged(join(dirname(document), decodeURIComponent(path)));
  });
}

function leads(document: string, text: string, target: string): boolean {
  const [path = "", anchor] = target.split("#", 2);
  if (path === "") return anchors(text).includes(anchor ?? "");
  const file = join(dirname(document), decodeURIComponent(path));
  if (!existsSync(join(root, file))) return false;
  if (anchor === undefined) return true;
  return statSync(join(root, file)).isFile() && anchors(read(file)).includes(anchor);
}

/** Returns the anchors that GitHub generates for headings. */
function anchors(text: string): string[] {
  return [...withoutBlocks(text).matchAll(/^#+ +(.+)$/gm)].map(([, heading = ""]) => {
    return heading
      .toLowerCase()
      .replaceAll(/[^\p{L}\p{N} _-]/gu, "")
      .replaceAll(" ", "-");
  });
}

/** Returns code spans that name a missing file or folder of this repository. */
function missingPaths(text: string): string[] {
  const named = codeSpans(text).filter((code) => /^(src|test|bench|scripts|docs|tools|bin)\/[\w./-]*$/.test(code));
  return named.filter((path) => !existsSync(join(root, path)));
}

describe("paths", () => {
  it.each(documents())("in %s exist", (document) => expect(missingPaths(read(document))).toEqual([]));

  it("that do not exist are reported", () => {
    expect(missingPaths("`src/index.ts`, `src/indices.ts`, `src/library/cache/`, `/metrics`")).toEqual([
      "src/indices.ts",
    ]);
  });
});

it("the table of contents leads to each guide and each page of the reference", () => {
  const contents = read("docs/README.md") + read("docs/reference/README.md").replaceAll("](", "](reference/");
  const pages = globSync("{,reference/}*.md", { cwd: join(root, "docs") });
  expect(pages.filter((page) => !contents.includes(`](${page})`)).toSorted()).toEqual(["README.md"]);
});

describe("relative links", () => {
  it.each(documents())("in %s work", (document) => {
    expect(brokenLinks(document, read(document))).toEqual([]);
  });

  it("in the sources, alerts, dashboards and chart lead to a page of docs/", () => {
    const patterns = ["src/**/*.ts", "{alerts,dashboards,deploy}/*.{yaml,json}", "charts/**/*.{yaml,txt}"];
    const links = globSync(patterns, { cwd: root }).flatMap(
      (file) => read(file).match(/\bdocs\/(?<!https:\S*)[\w/-]+\.md(?:#[\w-]+)?/g) ?? [],
    );
    expect(links).toContain("docs/targets.md#go-controllers");
    expect([...new Set(links)].filter((link) => !leads("README.md", "", link))).toEqual([]);
  });

  it.each([
    "[x](no-such-file.md)",
    "[x](README.md#no-such-heading)",
    "[x](#b)",
    "[x]: gone.md",
    '<img src="gone.png">',
    '<a href="gone.md">x</a>',
  ])("that are broken are reported: %s", (link) => expect(brokenLinks("NEW.md", `# A\n\n${link}\n`)).toHaveLength(1));

  it.each(["[x](README.md)", "[x](README.md#limits)", "[x](#a)", "[x](docs)", "[x](https://example.com/gone)"])(
    "that work are not reported: %s",
    (link) => expect(brokenLinks("NEW.md", `# A\n\n${link}\n`)).toEqual([]),
  );
});

// npm packs the pages as they are, so they name any other file of the repository by its path instead of linking to it.
describe("links in the npm package", () => {
  it.each(documents().filter(isPackaged))("lead from %s to packaged files", (document) => {
    expect(linksOutOfPackage(document, read(document))).toEqual([]);
  });

  it.each([
    ["[x](../src/index.ts)", 1],
    ["![x](../charts/stalewatch/icon.png)", 1],
    ["[x](../bin/executable.js)", 1],
    ["[x](../go/stalewatch/internal/healing/audit_test.go) [y](../go/stalewatch/internal/healing/audit.go)", 1],
    ["[x](../README.md#limits) [y](../dashboards) [z](#a) ![picture](images/trace.png)", 0],
  ])("that leave it are reported: %s", (links, count) => {
    expect(linksOutOfPackage("docs/NEW.md", links)).toHaveLength(count);
  });
});
