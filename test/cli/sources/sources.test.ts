import { readFileSync } from "node:fs";
import { join } from "node:path";
import { getDefaultHighWaterMark, setDefaultHighWaterMark } from "node:stream";
import { beforeEach, expect, test, vi } from "vitest";
import type { ControllerView } from "../../../src/monitor/controllers/index.ts";
import type { ReplayAnswer } from "../../../src/monitor/sources/index.ts";
import type { JobsAnswer } from "../../../src/monitor/status/index.ts";
import { EmbeddedCluster, VirtualClock } from "../../../src/testing/index.ts";
import { folderOf } from "../../monitor/sources/files.ts";
import { startSidecar } from "../../monitor/sidecar/rig.ts";
import { type Difference, differences } from "./differences.ts";
import { renewLease, runJob, seedCluster } from "./seeded-cluster.ts";
import { answerOf, dump, startRecorder } from "./sources.ts";

type Source = "watch" | "sidecar" | "dump" | "recording";

/** How the answer of a source differs from that of a list. */
interface Disagreement extends Difference {
  readonly command: string;
  readonly source: Source;
}

/** When a field may differ, by its name in the docs. */
type Exceptions = Readonly<Record<string, (disagreement: Disagreement) => boolean>>;

const isDump = ({ source }: Disagreement): boolean => source === "dump";
const hasHistory = ({ source }: Disagreement): boolean => source === "sidecar" || source === "recording";
const hasNamespace = ({ command }: Disagreement): boolean => command.includes(" -n ");
const watchesNamespace = (one: Disagreement): boolean => one.source === "watch" && hasNamespace(one);

const CANNOT_KNOW: Exceptions = {
  namespaces: watchesNamespace,
  observedSince: hasHistory,
  oldestAt: isDump,
  "objects.pods": isDump,
  "objects.leases": isDump,
  "objects.events": isDump,
  "controllers[]": (one) => isDump(one) && (one.expected as ControllerView | undefined)?.objects?.total === 0,
  "controllers[].response": hasHistory,
  "controllers[].lastAnswerAt": hasNamespace,
};

const DEFECTS: Exceptions = {
  "findings[].causedBy": ({ source, actual }) =>
    source === "sidecar" && (actual as { kind: string } | undefined)?.kind === "Controller",
  "controllers[].why": watchesNamespace,
  "controllers[].status": watchesNamespace,
  "controllers[].finding.severity": watchesNamespace,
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

const SELECTIONS = ["-A", "-n shop", "-l team=a"];

/** Asks each source about the same moment, 50 minutes after the problems began. */
async function disagreementsIn(seed: number): Promise<readonly Disagreement[]> {
  await using cluster = await EmbeddedCluster.start({
    http: true,
    clock: new VirtualClock(),
    progressNotifyMs: 600_000,
  });
  seedCluster(cluster, seed);
  await cluster.settle({ advance: 50 * 60_000 });
  renewLease(cluster);
  const endRecording = await startRecorder(cluster);
  await using sidecar = await startSidecar(cluster);
  await cluster.settle({ advance: 1_000 });
  runJob(cluster);
  await cluster.settle({ advance: 20_000 });
  const recording = await endRecording();
  expect(readFileSync(recording, "utf8")).not.toContain("kube-node-lease");

  // Commands read the system's date.
  vi.useFakeTimers({ toFake: ["Date"], now: cluster.clock.now() });
  const kubeconfig = join(folderOf({ kubeconfig: cluster.kubeconfig() }), "kubeconfig");
  const list = [`--kubeconfig=${kubeconfig}`, "--request-timeout=10m"];
  const sources: Readonly<Record<Source, readonly string[]>> = {
    watch: [...list, "--watch"],
    sidecar: [`--sidecar=${sidecar.urls.status}`, "--request-timeout=10m"],
    dump: ["-f", dump(cluster), `--at=${new Date().toISOString()}`],
    recording: ["-f", recording],
  };
  const found: Disagreement[] = [];
  const compare = (command: string, source: Source, expected: unknown, actual: unknown): void => {
    found.push(...differences(expected, actual).map((difference) => ({ command, source, ...difference })));
  };
  for (const name of ["jobs", "cronjobs", "controllers"]) {
    for (const command of SELECTIONS.map((selection) => `${name} ${selection}`)) {
      const argv = command.split(" ");
      const listed = await answerOf([...argv, ...list]);
      expect(listed, command).toHaveProperty([{ jobs: "findings", cronjobs: "cronJobs" }[name] ?? name, 0]);
      for (const [source, flags] of Object.entries(sources) as [Source, readonly string[]][]) {
        const isRefused = name === "controllers" ? source === "sidecar" && argv.includes("-l") : source === "recording";
        if (!isRefused) compare(command, source, listed, await answerOf([...argv, ...flags]));
      }
      if (command !== "jobs -A") continue;
      const { final } = (await answerOf(["replay", recording])) as ReplayAnswer;
      compare("replay", "recording", { findings: (listed as JobsAnswer).findings }, { findings: final });
    }
  }
  vi.useRealTimers();
  return found;
}

test("a list, watches, a sidecar, a dump and a recording agree, apart from the exceptions", async () => {
  const found = await disagreementsIn(1);
  const exceptions = { ...CANNOT_KNOW, ...DEFECTS };
  expect(found.filter((one) => exceptions[fieldOf(one)]?.(one) !== true)).toEqual([]);
  // No exception outlives its reason.
  expect(new Set(found.map(fieldOf))).toEqual(new Set(Object.keys(exceptions)));
});

test.each([
  ["What a source cannot know", CANNOT_KNOW],
  ["Where sources still disagree", DEFECTS],
])("the exceptions are those under the heading: %s", (heading, exceptions) => {
  const page = readFileSync(new URL("../../../docs/jobs.md", import.meta.url), "utf8");
  const section = page.split(/^#+ /m).find((text) => text.startsWith(heading)) ?? "";
  const cells = section.match(/^\|[^|]*/gm)?.join("") ?? "";
  expect(Array.from(cells.matchAll(/`(.*?)`/g), ([, field]) => field)).toEqual(Object.keys(exceptions));
});
