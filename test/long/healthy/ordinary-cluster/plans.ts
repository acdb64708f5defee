import { externalSecrets, kopf, type Program } from "../../faults/silent-controllers/programs.ts";

/** A time in which API servers restart, one after the other. */
interface Period {
  readonly seconds: number;
  /** The seconds at which the next one restarts. */
  readonly restartsAt: readonly number[];
}

export interface Plan {
  /** Run besides the programs of Kubernetes and a controller-runtime program. */
  readonly operators: readonly Program[];
  /** No built-in object changes, and nothing restarts. */
  readonly idleSeconds: number;
  /** Still no built-in object changes. */
  readonly quiet: Period;
  /** Jobs that succeed at once, and a rollout of this many pods. All controllers restart in it. */
  readonly burst: { readonly jobs: number; readonly pods: number };
  /** Jobs that look stuck for a while. The CronJobs need 200 s. */
  readonly load: Period & { readonly jobsPerLife: number };
}

/** A watch times out after ten minutes at most. */
export const WATCH_SECONDS = 610;

/** Each API server restarts once. */
export const USUAL: Plan = {
  operators: [kopf, externalSecrets],
  idleSeconds: WATCH_SECONDS,
  quiet: { seconds: 100, restartsAt: [0] },
  burst: { jobs: 500, pods: 100 },
  load: { seconds: 270, restartsAt: [30, 150], jobsPerLife: 10 },
};

/** For older versions of Kubernetes. */
export const SHORT: Plan = {
  operators: [kopf],
  idleSeconds: 50,
  quiet: { seconds: 20, restartsAt: [] },
  burst: { jobs: 50, pods: 50 },
  load: { seconds: 200, restartsAt: [15], jobsPerLife: 2 },
};
