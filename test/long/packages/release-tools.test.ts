// Tests the tools behind test/real/released.test.ts: the check fails when it should, and the script freezes a release that it accepts.
import { execFile } from "node:child_process";
import { cpSync, globSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { describe, expect, it } from "vitest";
import { folderOf } from "../../cluster/sources/files.ts";
import { reserveDist } from "../../real/harness/locks.ts";
import { packedProduct } from "../../real/harness/packed-product.ts";
import { lostNames, PARTS } from "../../released/parts.ts";
import { NAMES_FILE, readRelease, RELEASES_FOLDER } from "../../released/releases.ts";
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
  /** One of the lost names, or the error. */
  readonly reported: string;
}

const COMMANDS = `${PACKAGE}/dist/cli/**/*.cjs`;

const BREAKS: readonly Break[] = [
  {
    what: "a removed export",
    files: `${PACKAGE}/dist/patterns.js`,
    from: /\bnextAction\b,?/g,
    to: "",
    part: "exports",
    reported: "value stalewatch/patterns nextAction",
  },
  {
    what: "a removed type",
    files: `${PACKAGE}/dist/patterns.d.ts`,
    from: /type DueRun\b,?/g,
    to: "",
    part: "exports",
    reported: "type stalewatch/patterns DueRun",
  },
  {
    what: "a renamed option of the library",
    files: `${PACKAGE}/dist/**/*.d.ts`,
    from: "healthProbeBindAddress",
    to: "probeAddress",
    part: "programs",
    reported: "healthProbeBindAddress",
  },
  {
    what: "a renamed flag",
    files: COMMANDS,
    from: "--step DURATION",
    to: "--every DURATION",
    part: "commands",
    reported: "flag replay --step",
  },
  {
    what: "a renamed metric",
    files: COMMANDS,
    from: "stalewatch_stuck_objects",
    to: "stalewatch_stuck",
    part: "routes",
    reported: "metric stalewatch_stuck_objects gauge",
  },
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
    what: "a changed parameter of a method that no program calls",
    files: `${PACKAGE}/dist/**/*.d.ts`,
    from: "rollback(version: string)",
    to: "rollback(version: number)",
    release: "9d027f4",
    part: "declarations",
    reported: "stalewatch/testing (it: FaultControl): { rollback(version: string): void; } => it",
  },
  {
    what: "a refused key of profiles",
    files: COMMANDS,
    from: /\bprovesWatch\b/g,
    to: "showsWatch",
    release: "9d027f4",
    part: "dumps",
    reported: "provesWatch",
  },
  {
    what: "a renamed field of the Go package",
    files: `${PACKAGE}/go/stalewatch/*.go`,
    from: "MeasureOnly",
    to: "DryRun",
    release: "0.5.0",
    part: "goPackage",
    reported: "field Gate.MeasureOnly",
  },
  {
    what: "a renamed label of the Go package",
    files: `${PACKAGE}/go/stalewatch/*.go`,
    from: '"resource", "write")',
    to: '"resource", "kind")',
    release: "0.5.0",
    part: "goPackage",
    reported: "metric stalewatch_stale_sync_timeouts_total{write}",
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
    expect(await lostNames(product, release, part)).toEqual([]);
    for (const file of globSync(join(product.project, files))) {
      writeFileSync(file, readFileSync(file, "utf8").replaceAll(from, to));
    }
    expect(await lostNames(product, release, part).catch(String)).toContain(reported);
  });
});

describe("scripts/freeze-release.ts", () => {
  it("freezes a release that the product keeps", async () => {
    const folder = join(copyOfReleases(), "next");
    await freezeRelease(folder);
    expect(readdirSync(folder).toSorted()).toEqual(["config", "dumps", "programs", "recordings", "state-dir"]);
    const release = readRelease(folder);
    const recorded = ["image-pull ImagePullBackOff Job/pull ", "silenced until", "missing-job", "kcm jobs"];
    for (const result of recorded) expect(release.names["recordings"]?.join("\n")).toContain(result);
    expect(release.names["settings"]).toEqual([
      expect.stringMatching(/^job-failed .* since 2026-01-02T03:00/),
      expect.stringMatching(/^uncounted-pods since 2026-01-02T03:0/),
    ]);
    for (const part of PARTS) {
      expect(release.names[part]?.length, part).toBeGreaterThan(0);
      expect(await lostNames(productIn(packedProduct().project), release, part), part).toEqual([]);
    }
  });

  it("does not overwrite a release", async () => {
    const parent = copyOfReleases();
    await expect(freezeRelease(join(parent, "0.6.0"))).rejects.toThrow("already exists");
    expect(readFileSync(join(parent, NAMES_FILE), "utf8")).toBe(
      readFileSync(join(RELEASES_FOLDER, NAMES_FILE), "utf8"),
    );
  });
});
