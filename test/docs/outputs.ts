// In a block with the language `console`, the text after `$ stalewatch …` is what that command prints. `npm run generate` writes it.
import { spawnSync } from "node:child_process";
import { parseArgs } from "node:util";
import { main, type Terminal } from "../../src/cli/index.ts";
import { waitForJobs } from "../../src/cli/wait/wait.ts";
import { resolveEnv, seededRandom } from "../../src/library/base/index.ts";
import { memoryTerminal } from "../cli/memory-terminal.ts";
import { FakeTarget } from "../sidecar/fake-target.ts";
import { startSidecar } from "../sidecar/rig.ts";
import { fakePrometheus } from "../tune/fake-prometheus.ts";
import { scrapes } from "../tune/scrapes.ts";
import { LoopbackServer } from "../library/kube/loopback-server.ts";
import { addJob, addRoles, emptyCluster, troubledCluster } from "./example-cluster.ts";
import { documents, read } from "./markdown.ts";
import { afterFailedJob } from "./failed-job.ts";
import { runIn } from "./run-in.ts";

const BLOCK = /^```console\n\$ (.*)\n[\s\S]*?^```/gm;
const COLUMNS = 100;
/** A busy machine must not change the output. */
const ENV = { STALEWATCH_REQUEST_TIMEOUT: "10m" };

/** Runs a command line in the situation that the manual describes. */
type Scene = (argv: readonly string[], terminal: Terminal) => Promise<unknown>;

const withoutCluster: Scene = (argv, terminal) => main(argv, { terminal });

/** By the whole command line without its filters, or else by the name of the command. */
const scenes: Readonly<Record<string, Scene>> = {
  "jobs -n billing": afterFailedJob,
  jobs: inTroubledCluster,
  cronjobs: inTroubledCluster,
  controllers: inTroubledCluster,
  doctor: inTroubledCluster,
  wait: whileImageIsMissing,
  lag: withLaggingTarget,
  tune: withShortSyncPeriod,
  explain: withoutCluster,
  replay: withoutCluster,
  rules: withoutCluster,
  dashboards: withoutCluster,
};

export function pagesWithOutputs(): string[] {
  return documents().filter((document) => read(document).search(BLOCK) >= 0);
}

/** Returns the page with today's output in each block. */
export async function withOutputs(page: string): Promise<string> {
  const blocks: string[] = [];
  for (const [, line = ""] of page.matchAll(BLOCK))
    blocks.push(`\`\`\`console\n$ ${line}\n${await outputOf(line)}\`\`\``);
  return page.replaceAll(BLOCK, () => blocks.shift() ?? "");
}

/** Returns what a terminal shows. The command may be piped to others, such as `head`. */
async function outputOf(line: string): Promise<string> {
  const [command = "", ...filters] = line.split(" | ");
  const [program, ...argv] = command.split(" ");
  const scene = scenes[argv.join(" ")] ?? scenes[argv[0] ?? ""];
  if (program !== "stalewatch" || !scene) throw new Error(`test/docs/outputs.ts has no scene for ${line}`);
  const isPiped = filters.length > 0;
  let [screen, pipe] = ["", ""];
  const err = (text: string): void => void (screen += text);
  const out = isPiped ? (text: string): void => void (pipe += text) : err;
  await scene(argv, { ...memoryTerminal(ENV), out, err, width: isPiped ? undefined : COLUMNS });
  if (isPiped) screen += spawnSync("sh", ["-c", filters.join(" | ")], { input: pipe, encoding: "utf8" }).stdout;
  if (screen === "" || /^error: /m.test(screen)) throw new Error(`${line} has failed: ${screen}`);
  return screen.replaceAll(/(?<=127\.0\.0\.1:)\d{5}\b/g, "6443"); // the free port of the API server
}

async function inTroubledCluster(argv: readonly string[], terminal: Terminal): Promise<void> {
  await using cluster = await troubledCluster();
  addRoles(cluster);
  await runIn(cluster, argv, terminal);
}

/** The command prints how long it has waited, so this passes the virtual clock to its implementation. */
async function whileImageIsMissing(argv: readonly string[], terminal: Terminal): Promise<void> {
  const options = { namespace: { type: "string", short: "n" }, "fail-fast": { type: "boolean" } } as const;
  const { values, positionals } = parseArgs({ args: argv.slice(1), options, allowPositionals: true });
  const { namespace = "default", "fail-fast": failFast = false } = values;
  const names = positionals.map((name) => name.replace("job/", ""));
  await using cluster = await emptyCluster();
  for (const name of names) addJob(cluster, { namespace, name }, "image-pull-fails");
  const env = resolveEnv({ clock: cluster.clock, random: seededRandom(1) });
  const { signal } = new AbortController();
  const waiting = waitForJobs(
    { namespace, names, failFast, logs: false, timeoutMs: 30_000, requestTimeoutMs: 30_000 },
    { cluster: cluster.connect(), terminal, signal, env },
  );
  await Promise.all([waiting, cluster.settle({ advance: 60_000 })]);
}

/** The cache of Jobs in kube-controller-manager misses a new Job. */
async function withLaggingTarget(argv: readonly string[], terminal: Terminal): Promise<void> {
  await using cluster = await emptyCluster();
  const target = new FakeTarget(cluster.clock);
  target.store({ group: "batch", resource: "jobs", value: cluster.currentVersion() });
  await using sidecar = await startSidecar(cluster, { targets: [target.as("kcm")] });
  await cluster.settle({ advance: 40_000 });
  addJob(cluster, { namespace: "shop", name: "export" }, "runs-on");
  await cluster.settle({ advance: 55_000 });
  await main(withAddress(argv, "--sidecar", sidecar.urls.status), { terminal });
}

/** The controller `orders` resyncs 3,000 objects of 50 ms every two minutes, and `mail` keeps up. */
async function withShortSyncPeriod(argv: readonly string[], terminal: Terminal): Promise<void> {
  const resyncs = scrapes(200, (at) => ({
    adds: at === 0 ? 3_000 : at % 4 ? 0 : 2_400,
    reconciles: 600,
    depth: 2_400 - 600 * (at % 4),
  }));
  const changes = scrapes(200, () => ({ adds: 60 }));
  await using prometheus = await LoopbackServer.start(
    fakePrometheus([
      ["orders", "shop", resyncs],
      ["mail", "shop", changes],
    ]),
  );
  await main(withAddress(argv, "--prometheus", prometheus.url), { terminal });
}

function withAddress(argv: readonly string[], flag: string, url = ""): readonly string[] {
  return argv.map((word, at) => (argv[at - 1] === flag ? url : word));
}
