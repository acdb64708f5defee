// Tests the tools behind test/real/released.test.ts: the check fails when it should, and the script freezes a release that it accepts.
import { execFile } from "node:child_process";
import { cpSync, globSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { describe, expect, it } from "vitest";
import { folderOf } from "../../cluster/sources/files.ts";
import { reserveDist } from "../../real/harness/locks.ts";
import { packedProduct } from "../../real/harness/packed-product.ts";
import { lostResults, PARTS } from "../../released/parts.ts";
import { EXPECTED_FILE, readRelease, RELEASES_FOLDER } from "../../released/releases.ts";
import { PACKAGE, type Product, productIn, root } from "../../released/workspace.ts";

interface Break {
  readonly what: string;
  /** A pattern, relative to a copy of the product. */
  readonly files: string;
  readonly from: string | RegExp;
  readonly to: string;
  /** Defaults to the first. */
  readonly release?: string;
  readonly part: string;
  /** One of the lost results, or the error. */
  readonly reported: string;
}

const COMMANDS = `${PACKAGE}/dist/cli/**/*.cjs`;

const BREAKS: readonly Break[] = [
  {
    what: "a field of recordings that is no longer read",
    files: COMMANDS,
    from: "samples: samplesIn(json)",
    to: "samples: []",
    part: "recordings",
    reported: "1b75fa5.ndjson.gz: kcm jobs 13 lags 22.495s",
  },
  {
    what: "a state file that is no longer read",
    files: COMMANDS,
    from: "observed-states.json",
    to: "states.json",
    part: "settings",
    reported: "uncounted-pods since 2026-01-02T03:04:05Z",
  },
  {
    what: "a renamed setting",
    files: COMMANDS,
    from: "--max-series",
    to: "--series-limit",
    part: "settings",
    reported: "max-series",
  },
  {
    what: "an ignored value of the chart",
    files: "chart/templates/*.*",
    from: ".Values.priorityClassName",
    to: '""',
    part: "chart",
    reported: "uses .priorityClassName",
  },
  {
    what: "a refused key of profiles",
    files: COMMANDS,
    from: /\bprovesWatch\b/g,
    to: "showsWatch",
    release: "9d027f4",
    part: "evaluation",
    reported: "provesWatch",
  },
];

function copyOfProduct(): Product {
  const original = productIn(packedProduct().project);
  const project = folderOf({});
  const chart = join(project, "chart");
  cpSync(original.project, project, { recursive: true, verbatimSymlinks: true });
  cpSync(original.chart, chart, { recursive: true, dereference: true });
  return { project, chart };
}

function copyOfReleases(): string {
  const parent = folderOf({});
  cpSync(RELEASES_FOLDER, parent, { recursive: true, verbatimSymlinks: true });
  return parent;
}

async function freezeRelease(name: string): Promise<void> {
  await using _dist = await reserveDist();
  await promisify(execFile)(process.execPath, [join(root, "scripts/freeze-release.ts"), name]);
}

describe("the check of a release", () => {
  it.for(BREAKS)("fails for $what", async ({ files, from, to, release: name = "1b75fa5", part, reported }) => {
    const release = readRelease(join(RELEASES_FOLDER, name));
    const product = copyOfProduct();
    expect(await lostResults(product, release, part)).toEqual([]);
    for (const file of globSync(join(product.project, files))) {
      writeFileSync(file, readFileSync(file, "utf8").replaceAll(from, to));
    }
    expect(await lostResults(product, release, part).catch(String)).toContain(reported);
  });
});

describe("scripts/freeze-release.ts", () => {
  it("freezes a release that the product keeps", async () => {
    const folder = join(copyOfReleases(), "99.0.0");
    await freezeRelease(folder);
    expect(readdirSync(folder).toSorted()).toEqual(["config", "expected.json", "recordings", "state-dir"]);
    const release = readRelease(folder);
    const recorded = ["image-pull ImagePullBackOff Job/pull ", "silenced until", "missing-job", "kcm jobs"];
    for (const result of recorded) expect(release.expected["recordings"]?.join("\n")).toContain(result);
    expect(release.expected["settings"]).toEqual([
      expect.stringMatching(/^job-failed .* since 2026-01-02T03:00/),
      expect.stringMatching(/^query with /),
      expect.stringMatching(/^uncounted-pods since 2026-01-02T03:0/),
    ]);
    for (const part of PARTS) {
      expect(release.expected[part]?.length, part).toBeGreaterThan(0);
      expect(await lostResults(productIn(packedProduct().project), release, part), part).toEqual([]);
    }
  });

  it("does not overwrite a release", async () => {
    const parent = copyOfReleases();
    await expect(freezeRelease(join(parent, "0.6.0"))).rejects.toThrow("already exists");
    expect(readFileSync(join(parent, "0.6.0", EXPECTED_FILE), "utf8")).toBe(
      readFileSync(join(RELEASES_FOLDER, "0.6.0", EXPECTED_FILE), "utf8"),
    );
  });
});
