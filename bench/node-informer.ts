// Compares our `makeInformer` with that of client-node 2, in the same program and with complete objects.
//
// A real API server makes one pod and one custom resource, and a small TLS server then serves copies with their own names, UIDs,
// addresses and times. Each side lists them, receives a burst that updates every object at least once, and then 1,000 updates a second.
// The figures are CPU time and the whole process's memory. Both sides run at once, so that other work on the machine affects them alike.
// The goal is half of client-node's
// CPU time per event and half its live memory, and more than client-node's is a regression.
import { execFileSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { RealCluster } from "../test/real/harness/real-cluster.ts";
import { missingLine, missingTools, type Tool } from "../test/real/harness/suites.ts";
import { type Benchmark, compare, type Comparison, NO_GOAL } from "./benchmark.ts";
import { Child } from "./child.ts";
import { folderUntilExit } from "./load/built-sidecar.ts";
import { MARKS, realCustomObject, realPod } from "./load/informer-objects.ts";
import type { Usage } from "./load/informer-program.ts";

const TOOLS: readonly Tool[] = ["openssl", "etcd", "kube-apiserver"];
const SCENES = [
  ["pods", 5_000],
  ["pods", 50_000],
  ["custom", 5_000],
] as const;
const PROGRAM = join(import.meta.dirname, "load/informer-program.ts");
const MIN_BURST = 20_000;
const PER_SECOND = 1_000;
const STEADY_EVENTS = 8_000;

export const nodeInformer: Benchmark = {
  name: "node-informer",
  missing: () => (missingTools(TOOLS).length > 0 ? missingLine(TOOLS) : undefined),
  async run() {
    // The program runs the built package, as a user would.
    execFileSync(process.execPath, [join(import.meta.dirname, "../scripts/build.ts")], { stdio: "inherit" });
    const folder = folderUntilExit();
    await writeObjects(folder);
    const figures: Comparison[] = [];
    for (const [type, count] of SCENES) {
      const burst = Math.max(count, MIN_BURST);
      const playAs = (side: string): Promise<Run> => play(side, join(folder, type), type, count, burst);
      const [ours, theirs] = await Promise.all([playAs("stalewatch"), playAs("client-node")]);
      const beside = (what: string, unit: string, goal: number, of: (run: Run) => number): Comparison =>
        compare({
          name: `${count} ${type}: ${what}`,
          unit,
          ours: of(ours),
          peer: "client-node",
          peerValue: of(theirs),
          goal,
        });
      figures.push(
        beside("CPU per event, steady", "µs", 0.5, ({ steady }) => (1_000 * steady.cpuMs) / STEADY_EVENTS),
        beside("CPU per event, burst", "µs", 0.5, ({ updated }) => (1_000 * updated.cpuMs) / burst),
        beside("live memory, listed", "MB", 0.5, ({ listed }) => listed.liveBytes / 1e6),
        beside("live memory, updated", "MB", 0.5, ({ steady }) => steady.liveBytes / 1e6),
        beside("peak resident memory", "MB", NO_GOAL, ({ steady }) => steady.peakResidentBytes / 1e6),
        beside("CPU for the list", "ms", NO_GOAL, ({ listed }) => listed.cpuMs),
      );
    }
    return figures;
  },
};

type Run = Readonly<Record<"listed" | "updated" | "steady", Usage>>;

async function writeObjects(folder: string): Promise<void> {
  await using cluster = await RealCluster.start({ controllerManager: false });
  await cluster.raw.post("/api/v1/namespaces", { metadata: { name: MARKS.namespace } });
  writeFileSync(join(folder, "pods"), JSON.stringify(await realPod(cluster.raw)));
  writeFileSync(join(folder, "custom"), JSON.stringify(await realCustomObject(cluster.raw)));
}

async function play(side: string, file: string, type: string, count: number, burst: number): Promise<Run> {
  const kubeconfig = join(folderUntilExit(), "kubeconfig");
  await using server = Child.script("load/replayed-objects.ts", kubeconfig, file, String(count));
  await server.next();
  await using program = new Child(process.execPath, ["--expose-gc", PROGRAM, side, kubeconfig, type]);
  const update = (events: number, perSecond: number): Promise<Usage> => {
    program.send(String(events));
    server.send(`${events} ${perSecond}`);
    return program.next<Usage>();
  };
  const listed = await program.next<Usage>();
  return { listed, updated: await update(burst, 0), steady: await update(STEADY_EVENTS, PER_SECOND) };
}
