import {
  type ClusterAccess,
  type ControllerManager,
  Kubelet,
  pause,
  persistently,
} from "../../../real/harness/index.ts";
import { createJob } from "../../../real/jobs.ts";
import type { Reading, Truth } from "./true-lag.ts";

/** A reported lag and the true one. */
export interface CheckedReading {
  readonly reading: Reading;
  readonly truth: Truth;
  readonly contained: boolean;
}

export function markdownTable(head: readonly string[], rows: readonly (readonly string[])[]): string {
  return [head, head.map(() => "---"), ...rows].map((row) => `| ${row.join(" | ")} |`).join("\n");
}

export function contained(evaluated: readonly CheckedReading[]): string {
  const { length } = evaluated.filter((it) => it.contained);
  return length === evaluated.length ? "all" : `${length} of ${evaluated.length}`;
}

export function states(evaluated: readonly CheckedReading[]): string {
  const counts = Map.groupBy(evaluated, ({ reading }) => reading.state);
  return [...counts].map(([state, { length }]) => (counts.size === 1 ? state : `${length} ${state}`)).join(", ");
}

export function most(evaluated: readonly CheckedReading[], of: (evaluated: CheckedReading) => number): string {
  return seconds(Math.max(...evaluated.map(of)));
}

export function seconds(value: number): string {
  return value.toFixed(1);
}

const NAMESPACE = "default";

const template = { spec: { restartPolicy: "Never", containers: [{ name: "main", image: "example.test/main" }] } };
const neverDue = { suspend: true, schedule: "0 0 1 1 *", jobTemplate: { spec: { template } } };

/**
 * Creates Jobs with two pods one after the other, and deletes them after they have succeeded. Also updates a CronJob equally often: the
 * sidecar watches this type from the start, and learns the lag of an idle cache only after a minute.
 */
export class JobLoad implements AsyncDisposable {
  readonly #kubelet: Kubelet;
  readonly #stopping = new AbortController();
  readonly #running: Promise<void>;

  constructor(access: ClusterAccess, everyMs = 750) {
    this.#kubelet = new Kubelet(access, { namespace: NAMESPACE, plan: () => ["running", "succeeded"] });
    this.#running = this.#run(access, everyMs);
    this.#running.catch(() => undefined); // `stop` reports the error
  }

  async stop(): Promise<void> {
    this.#stopping.abort();
    await this.#running;
    await this.#kubelet.stop();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.stop();
  }

  async #run(access: ClusterAccess, everyMs: number): Promise<void> {
    const cronJobs = `/apis/batch/v1/namespaces/${NAMESPACE}/cronjobs`;
    await persistently(() => access.raw.post(cronJobs, { metadata: { name: "load" }, spec: neverDue }));
    const spec = { parallelism: 2, completions: 2, ttlSecondsAfterFinished: 5 };
    for (let made = 0; !this.#stopping.signal.aborted; made += 1) {
      await persistently(() => createJob(access, NAMESPACE, `load-${made}`, spec));
      await persistently(() => access.raw.patch(`${cronJobs}/load`, { metadata: { labels: { made: String(made) } } }));
      await pause(everyMs);
    }
  }
}

/** Name of the target in reports of the sidecar. */
export const TARGET = "kcm";

/** Returns the flags that add the kube-controller-manager as a target. */
export function targetFlags({ authority, admin }: ClusterAccess, manager: ControllerManager): string[] {
  return [
    `--target=${TARGET}=${manager.url}`,
    `--target-ca-file=${authority.ca.certFile}`,
    `--target-cert-file=${admin.certFile}`,
    `--target-key-file=${admin.keyFile}`,
  ];
}
