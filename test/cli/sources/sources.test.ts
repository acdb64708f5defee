import { readFileSync } from "node:fs";
import { join } from "node:path";
import { getDefaultHighWaterMark, setDefaultHighWaterMark } from "node:stream";
import { isDeepStrictEqual } from "node:util";
import { beforeEach, expect, test, vi } from "vitest";
import type { ControllerView } from "../../../src/controllers/index.ts";
import type { ReplayReport } from "../../../src/reports/index.ts";
import type { JobsReport } from "../../../src/jobs/index.ts";
import { EmbeddedCluster, VirtualClock } from "../../../src/testing/index.ts";
import { folderOf } from "../../cluster/sources/files.ts";
import { startSidecar } from "../../sidecar/rig.ts";
import { isFullRun } from "../../trials.ts";
import { type Difference, differences } from "./differences.ts";
import { renewLease, runJob, seedCluster } from "./seeded-cluster.ts";
import { reportOf, dump, startRecorder } from "./sources.ts";

type Source = "watch" | "sidecar" | "dump" | "recording";

/** How the report of a source differs from that of a list. */
interface Disagreement extends Difference {
  readonly command: string;
  readonly source: Source;
}

/** When a field may differ, by its name in the docs. */
type Exceptions = Readonly<Record<string, (disagreement: Disagreement) => boolean>>;

const isFile = ({ source }: Disagreement): boolean => source === "dump" || source === "recording";
const isDump = ({ source }: Disagreement): boolean => source === "dump";
const hasHistory = ({ source }: Disagreement): boolean => source === "sidecar" || source === "recording";
const hasNamespace = ({ command }: Disagreement): boolean => command.includes(" -n ");

const isPartOf = (all: unknown, part: unknown): boolean =>
  (part as unknown[]).every((item) => (all as unknown[]).some((other) => isDeepStrictEqual(item, other)));

const CANNOT_KNOW: Exceptions = {
  namespaces: (one) => one.source === "watch" && hasNamespace(one),
  observedSince: hasHistory,
  oldestAt: isDump,
  "objects.pods": isFile,
  "objects.leases": isDump,
  "objects.events": isFile,
  "controllers[]": (one) => isDump(one) && (one.expected as ControllerView | undefined)?.objects?.total === 0,
  checked: (one) => isDump(one) && isPartOf(one.expected, one.actual),
  unchecked: (one) => isDump(one) && isPartOf(one.expected, one.actual),
  "controllers[].response": hasHistory,
  "controllers[].lastAnswerAt": hasNamespace,
};

function fieldOf({ path }: Difference): string {
  return path.replaceAll(/\[.*?\]/g, "[]");
}

// The recorder must not wait for the disk: meanwhile, the virtual clock would advance.
beforeEach(() => {
  const highWaterMark = getDefaultHighWaterMark(false);
  setDefaultHighWaterMark(false, 2 ** 30);
  return () => {
    setDefaultHighWaterMark(false, highWaterMark);
    vi.useRealTimers();
  };
});

const SELECTIONS = ["-A", "-n shop", "-l team=a", "-n shop -l team=a"];

/** Asks each source about the same moment, 50 minutes after the problems began. */
async function disagreementsIn(seed: number, hasLeader: boolean): Promise<readonly Disagreement[]> {
  await using cluster = await EmbeddedCluster.start({
    http: true,
    clock: new VirtualClock(),
    progressNotifyMs: 600_000,
  });
  seedCluster(cluster, seed);
  await cluster.settle({ advance: 50 * 60_000 });
  if (hasLeader) renewLease(cluster);
  const endRecording = await startRecorder(cluster);
  await using sidecar = await startSidecar(cluster);
  await cluster.settle({ advance: 1_000 });
  if (hasLeader) runJob(cluster);
  await cluster.settle({ advance: 20_000 });
  const recording = await endRecording();
  expect(readFileSync(recording, "utf8")).not.toContain('"namespace":"kube-node-lease"');

  // Commands read the system's date.
  vi.useFakeTimers({ toFake: ["Date"], now: cluster.clock.now() });
  const kubeconfig = join(folderOf({ kubeconfig: cluster.kubeconfig() }), "kubeconfig");
  const list = [`--kubeconfig=${kubeconfig}`, "--request-timeout=10m"];
  const sources: Readonly<Record<Source, readonly string[]>> = {
    watch: [...list, "--watch"],
    sidecar: [`--sidecar=${sidecar.urls.status}`, "--request-timeout=10m"],
    dump: ["-f", dump(cluster), `--at=${new Date().toISOString()}`],
    recording: ["-f", recording, `--at=${new Date().toISOString()}`],
  };
  const found: Disagreement[] = [];
  const compare = (command: string, source: Source, expected: unknown, actual: unknown): void => {
    found.push(...differences(expected, actual).map((difference) => ({ command, source, ...difference })));
  };
  for (const name of ["jobs", "cronjobs", "controllers"]) {
    for (const command of SELECTIONS.map((selection) => `${name} ${selection}`)) {
      const argv = command.split(" ");
      const listed = await reportOf([...argv, ...list]);
      expect(listed, command).toHaveProperty([{ jobs: "findings", cronjobs: "cronJobs" }[name] ?? name, 0]);
      for (const [source, flags] of Object.entries(sources) as [Source, readonly string[]][]) {
        const isRefused = name === "controllers" && source === "sidecar" && argv.includes("-l");
        if (!isRefused) compare(command, source, listed, await reportOf([...argv, ...flags]));
      }
      if (command !== "jobs -A") continue;
      const { final } = (await reportOf(["replay", recording])) as ReplayReport;
      compare("replay", "recording", { findings: (listed as JobsReport).findings }, { findings: final });
    }
  }
  vi.useRealTimers();
  return found;
}

const unexplained = (found: readonly Disagreement[]) => found.filter((one) => !CANNOT_KNOW[fieldOf(one)]?.(one));

test("all sources agree, apart from the exceptions, while kube-controller-manager leads but leaves objects waiting", async () => {
  const found = await disagreementsIn(1, true);
  expect(unexplained(found)).toEqual([]);
  // No exception outlives its reason.
  expect(new Set(found.map(fieldOf))).toEqual(new Set(Object.keys(CANNOT_KNOW)));
});

if (isFullRun)
  test("they also agree after it was killed", async () => {
    expect(unexplained(await disagreementsIn(2, false))).toEqual([]);
  });

test("the exceptions are those in the manual", () => {
  const page = readFileSync(new URL("../../../docs/reference/jobs.md", import.meta.url), "utf8");
  const section = page.split(/^#+ /m).find((text) => text.startsWith("What a source cannot know")) ?? "";
  const cells = section.match(/^\|[^|]*/gm)?.join("") ?? "";
  expect(Array.from(cells.matchAll(/`(.*?)`/g), ([, field]) => field)).toEqual(Object.keys(CANNOT_KNOW));
});
