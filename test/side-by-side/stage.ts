import { mkdirSync, mkdtempDisposableSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { addJob, troubledCluster } from "../docs/example-cluster.ts";
import { startSidecar } from "../sidecar/rig.ts";
import { fakePrometheus } from "../tune/fake-prometheus.ts";
import { scrapes } from "../tune/scrapes.ts";
import { LoopbackServer } from "../library/kube/loopback-server.ts";

/** All that the command lines can reach: a folder, servers whose clock does not advance, and programs that do nothing. */
export interface Stage extends AsyncDisposable {
  readonly folder: string;
  readonly env: Readonly<Record<"HOME" | "KUBECONFIG" | "PATH" | "TZ" | "SIDECAR_ADDRESS", string>>;
  readonly urls: Readonly<Record<"cluster" | "sidecar" | "prometheus", string>>;
  readonly ports: readonly string[];
  /** The time of the cluster. */
  readonly now: number;
  /** Writes a file into the folder, and returns its relative path. */
  write(path: string, content: string): string;
}

/** The Jobs in the namespace of the context, with their outcomes. */
export const JOBS: Readonly<Record<string, string>> = {
  migrate: "succeeds 1s",
  seed: "fails 1s",
  export: "runs-on",
  hook: "image-pull-fails",
  sync: "fails 1s",
};

/** The programs in PATH, with their exit codes. One has the name of a Job. */
export const PROGRAMS: Readonly<Record<string, number>> = { helm: 0, kubectl: 0, sync: 0, false: 1 };

/** Has the cluster of the docs, and `JOBS`. */
export async function startStage(): Promise<Stage> {
  await using stack = new AsyncDisposableStack();
  const { path: folder } = stack.use(mkdtempDisposableSync(join(tmpdir(), "stalewatch-side-by-side-")));
  const write = (path: string, content: string, mode = 0o600): string => {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), content, { mode });
    return path;
  };
  for (const [name, code] of Object.entries(PROGRAMS)) write(`bin/${name}`, `#!/bin/sh\nexit ${code}\n`, 0o700);

  const cluster = stack.use(await troubledCluster());
  for (const [name, outcome] of Object.entries(JOBS)) addJob(cluster, { namespace: "default", name }, outcome);
  await cluster.settle({ advance: 10_000 });
  const sidecar = stack.use(await startSidecar(cluster));
  const changes = scrapes(200, () => ({ adds: 60 }));
  const prometheus = stack.use(await LoopbackServer.start(fakePrometheus([["orders", "shop", changes]])));
  const urls = { cluster: cluster.url ?? "", sidecar: sidecar.urls.status ?? "", prometheus: prometheus.url };
  const kubeconfig = join(folder, write("kubeconfig", cluster.kubeconfig()));

  const started = stack.move();
  return {
    folder,
    env: {
      HOME: folder,
      KUBECONFIG: kubeconfig,
      PATH: join(folder, "bin"),
      TZ: "UTC",
      SIDECAR_ADDRESS: new URL(urls.sidecar).host,
    },
    urls,
    ports: Object.values(urls).map((url) => new URL(url).port),
    now: cluster.clock.now(),
    write,
    [Symbol.asyncDispose]: () => started.disposeAsync(),
  };
}
