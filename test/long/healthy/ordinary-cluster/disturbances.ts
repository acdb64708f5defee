import { pause, type RealCluster } from "../../../real/harness/index.ts";

/** Time that clients get to reconnect and catch up after a restart. */
const RECOVERY_MS = 30_000;
/** A restart that takes longer is an outage: the shortest threshold of a check is a minute. */
const OUTAGE_MS = 50_000;

const PULSE_EVERY_MS = 1_000;
/** An API server gives up on a consistent read after this time. */
const STALL_MS = 3_000;
/** After a stall, the lag of a quiet cache is known again with its next probe. */
const STALL_RECOVERY_MS = 120_000;

/**
 * Knows when the cluster is not healthy, without asking the sidecar: the test restarts a program, or the machine is so busy that an API
 * server or this process stalls. This process runs the load balancer and the kubelets.
 */
export class Disturbances {
  readonly #cluster: RealCluster;
  readonly #report: (text: string) => void;
  /** When the restart in progress began. */
  #restartAt = Infinity;
  /** When the next pulse is due. */
  #pulseAt = Infinity;
  #disturbedUntil = 0;
  #outageUntil = 0;

  constructor(cluster: RealCluster, report: (text: string) => void) {
    this.#cluster = cluster;
    this.#report = report;
  }

  /** The sidecar may say that it does not know. */
  get isDisturbed(): boolean {
    return this.isOutage || this.#restartAt < Infinity || Date.now() < this.#disturbedUntil;
  }

  /** A finding may be true. */
  get isOutage(): boolean {
    const now = Date.now();
    return now < this.#outageUntil || now - this.#restartAt > OUTAGE_MS || now - this.#pulseAt > STALL_MS;
  }

  /** One restart at a time. */
  async during(restart: () => Promise<void>, recoveryMs: number = RECOVERY_MS): Promise<void> {
    this.#restartAt = Date.now();
    try {
      await restart();
    } finally {
      this.#disturbedUntil = Math.max(this.#disturbedUntil, Date.now() + recoveryMs);
      if (this.isOutage) this.#outageUntil = Math.max(this.#outageUntil, this.#disturbedUntil);
      this.#restartAt = Infinity;
    }
  }

  /** Notices stalls until the result is disposed. */
  takePulse(): AsyncDisposable {
    const stopping = new AbortController();
    const running = this.#pulse(stopping.signal);
    return {
      [Symbol.asyncDispose]: () => {
        stopping.abort();
        return running;
      },
    };
  }

  async #pulse(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      this.#pulseAt = Date.now() + PULSE_EVERY_MS;
      await pause(PULSE_EVERY_MS);
      // A list would move the watch cache, and so do the work of the sidecar.
      const ready = this.#cluster.apiServers.filter(({ isReady }) => isReady);
      await Promise.allSettled(ready.map(({ raw }) => raw.exchange("GET", "/readyz/etcd")));
      const lateMs = Date.now() - this.#pulseAt;
      if (lateMs <= STALL_MS) continue;
      this.#report(`the machine has stalled for ${Math.round(lateMs / 1_000)} s`);
      this.#outageUntil = Date.now() + STALL_RECOVERY_MS;
    }
    this.#pulseAt = Infinity;
  }
}
