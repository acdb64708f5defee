// Runs the last release and the checkout with the same command lines, and compares their exit codes, errors, JSON and rows.
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { compare, type Comparison, linesBySource, type Source, SOURCES } from "../../side-by-side/compare.ts";
import { CORRECTED_RESULTS, LAST_RELEASE } from "../../side-by-side/corrected-results.ts";
import { type Difference, withoutCorrected } from "../../side-by-side/differences.ts";
import { type Help, helpOf } from "../../side-by-side/help.ts";
import { buildRelease } from "../../side-by-side/history.ts";
import { inputsIn } from "../../side-by-side/inputs.ts";
import { type Line, Lines } from "../../side-by-side/lines.ts";
import { type Stage, startStage } from "../../side-by-side/stage.ts";
import { Version } from "../../side-by-side/version.ts";
import { linesInShell, linesInSource } from "../../side-by-side/written-lines.ts";
import { root } from "../../released/workspace.ts";
import { LoopbackServer } from "../../library/kube/loopback-server.ts";

/** Two versions agree on a line that both refuse, so a source that mostly has such lines would prove nothing. */
const MIN_OUTPUT_SHARE = 0.3;

const stack = new AsyncDisposableStack();
const comparisons = new Map<Source, Comparison>();
let stage: Stage;
let release: Version;
let checkout: Version;
let help: Help;
let lines: Readonly<Record<Source, readonly Line[]>>;

beforeAll(async () => {
  stage = stack.use(await startStage());
  release = await startRelease(LAST_RELEASE, "last");
  checkout = stack.use(new Version(root, stage));
  help = await helpOf(release);
  lines = linesBySource(stage, help, inputsIn(stage));
});

afterAll(() => stack.disposeAsync());

async function startRelease(revision: string, name: string): Promise<Version> {
  const folder = join(stage.folder, name);
  await buildRelease(revision, folder);
  return stack.use(new Version(folder, stage));
}

async function comparisonOf(source: Source): Promise<Comparison> {
  const comparison = comparisons.get(source) ?? (await compare(release, checkout, lines[source]));
  comparisons.set(source, comparison);
  return comparison;
}

function reportOf(differences: readonly Difference[]): string {
  return differences.map(({ line, difference }) => `${line} => ${difference}`).join("\n");
}

describe("the checkout", () => {
  it.for(SOURCES)("breaks no command line of the source %s", async (source, { annotate }) => {
    const { differences, withOutput } = await comparisonOf(source);
    await annotate(`${lines[source].length} command lines, ${withOutput} printed, ${differences.length} differences`);
    expect(withOutput).toBeGreaterThan(lines[source].length * MIN_OUTPUT_SHARE);
    expect(reportOf(withoutCorrected(differences, CORRECTED_RESULTS).breaks)).toBe("");
  });

  it("has each corrected result", async () => {
    const differences: Difference[] = [];
    for (const source of SOURCES) differences.push(...(await comparisonOf(source)).differences);
    expect(withoutCorrected(differences, CORRECTED_RESULTS).unused).toEqual([]);
  });
});

describe("the suite", () => {
  it("finds the breaks of 0.3.0 for a pod that owns a Job, and for a pod without a status", async () => {
    const older = await startRelease("f038f5d", "0.2.0");
    const newer = await startRelease("1e85d10", "0.3.0");
    const { differences } = await compare(older, newer, [...lines.names, ...lines["cut dumps"]]);
    const found = (line: RegExp): readonly string[] => {
      return differences.filter((each) => line.test(each.line)).map(({ difference }) => difference);
    };
    expect(found(/^jobs pod\/\S+ -f jobs-owned-by-Pod\//)).toEqual(
      expect.arrayContaining(["exit code 10 became 0", "lost .owners", "lost .jobs"]),
    );
    expect(found(/^jobs -f Pod-without-status\//)).toContainEqual(expect.stringMatching(/^new warning: .* decoded/));
    expect(found(/^jobs cronjob\/\S+ -f jobs-owned-by-CronJob\//)).not.toContain("lost .owners");
  });

  it("finds command lines in a shell script", () => {
    const script = "$ kubectl create -f a | stalewatch wait \\\n -l 'a in (b)' | head # stalewatch is slow";
    expect(linesInShell(script, help)).toEqual([["wait", "-l", "a in (b)"]]);
  });

  it("finds command lines in a test, but not in its title", () => {
    const source = 'it("jobs are listed", () => [main(["jobs", "-n", name]), run("--logs a"), cronjobs(dump, "-A")])';
    expect(linesInSource("wait.test.ts", source, help)).toEqual([
      ["jobs", "-n", "COMPUTED"],
      ["wait", "--logs", "a"],
      ["cronjobs", "-A"],
    ]);
  });

  it("replaces the addresses, files and programs of a command line", () => {
    const written =
      "wait --server=example.com --kubeconfig /etc/a -- /usr/bin/helm --kube-apiserver https://example.com";
    const { cluster } = stage.urls;
    expect(new Lines(stage, help, []).confined(written.split(" ")).join(" ")).toBe(
      `wait --server=${cluster} --kubeconfig kubeconfig -- helm --kube-apiserver ${cluster}`,
    );
  });

  it.for(["http", "https"])("connects to no server outside the stage with %s", async (scheme) => {
    await using other = await LoopbackServer.start((_request, response) => void response.end());
    await using version = new Version(root, stage);
    const ask = (url: string): Promise<unknown> => version.run({ argv: ["jobs", "--sidecar", url], now: stage.now });
    expect(await ask(stage.urls.sidecar)).toMatchObject({ code: 0 });
    await expect(ask(other.url.replace("http", scheme))).rejects.toThrow("not a server of the suite");
    expect(other.connections).toBe(0);
  });

  it("says how to get a release that the clone lacks", async () => {
    await expect(startRelease("v0.0.0", "missing")).rejects.toThrow("git fetch --unshallow");
  });
});
