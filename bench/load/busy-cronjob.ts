import { type Clock, systemClock } from "../../src/library/base/index.ts";
import { resources } from "../../src/library/kube/index.ts";
import { FINISH, HealthyRun, type RunOptions, START, type Step } from "./healthy-run.ts";
import { jobTemplate, type Series, timestamp } from "./run-states.ts";
import { type ClusterSize, namespaceOf, PODS_PER_JOB, RUNS, runsAt } from "./runs.ts";

const MINUTE_MS = 60_000;
const HOUR_MS = 3_600_000;
const DAY_MS = 24 * HOUR_MS;
/** How long the runs before the benchmark took. No Job counts as long-running while the programs start. */
const RUN_MS = 60 * MINUTE_MS;

/** A slow run pauses before the oldest Job is deleted and the next starts, and while its image is pulled. */
export const PAUSES = 2;
/** The mean length of a pause. */
export const PAUSE_MS: number = MINUTE_MS;

/** The clock of the API server, which can create objects in the past. */
export class BackdatingClock implements Clock {
  readonly monotonic: Clock["monotonic"] = systemClock.monotonic;
  readonly setTimer: Clock["setTimer"] = systemClock.setTimer;
  #backdatedTo: number | undefined;

  now(): number {
    return this.#backdatedTo ?? systemClock.now();
  }

  at<R>(time: number, write: () => R): R {
    this.#backdatedTo = time;
    const result = write();
    this.#backdatedTo = undefined;
    return result;
  }
}

export interface BusyCronJobOptions extends RunOptions {
  readonly size: ClusterSize;
  readonly clock: BackdatingClock;
}

/**
 * A daily CronJob with finished Jobs and a running one. The running Jobs of the first CronJobs are stuck. The benchmark starts runs at its
 * own rate, and each counts as that of the next day, so that all runs fit the schedule and none is overdue.
 */
export class BusyCronJob {
  readonly #options: BusyCronJobOptions;
  readonly #series: Series;
  /** The oldest first. */
  readonly #runs: HealthyRun[] = [];
  #state: "idle" | "changing" | "expired" = "idle";
  /** Wall time at which the newest run was due. */
  #scheduledAt: number;
  #stuckJob: { readonly name: string; readonly pods: readonly string[] } | undefined;

  constructor(index: number, options: BusyCronJobOptions) {
    const { objects, size, random, clock } = options;
    const namespace = namespaceOf(index, size);
    const name = `export-${index}`;
    const unsaved = { index, namespace, owner: { name, uid: "" }, pods: size.podsPerJob ?? PODS_PER_JOB };
    const lastDue = new Date(Math.floor((clock.now() - random() * 12 * HOUR_MS) / MINUTE_MS) * MINUTE_MS);
    const schedule = `${lastDue.getUTCMinutes()} ${lastDue.getUTCHours()} * * *`;
    const spec = { schedule, jobTemplate: jobTemplate(unsaved), successfulJobsHistoryLimit: RUNS - 1 };
    const isStuck = index < size.stuck;
    const createdAt = isStuck ? clock.now() : clock.now() - 30 * DAY_MS;
    const { uid } = clock.at(createdAt, () =>
      objects.create(resources.cronJobs, { metadata: { name, namespace }, spec }),
    ).metadata;
    this.#options = options;
    this.#series = { ...unsaved, owner: { name, uid } };
    this.#scheduledAt = lastDue.getTime() - RUNS * DAY_MS;

    let startedAt = clock.now() - MINUTE_MS - (RUNS - 1 + random() / 2) * RUN_MS;
    for (let place = 1; place <= (isStuck ? RUNS - 1 : RUNS); place += 1) {
      const run = this.#addRun();
      run.skip(START, startedAt);
      if (place < RUNS) run.skip(FINISH, startedAt + RUN_MS * (0.8 + random() / 6));
      clock.at(startedAt, () => run.write());
      startedAt += RUN_MS;
    }
    if (isStuck) this.#createStuckJob(index);
    else this.#writeStatus();
  }

  get isBusy(): boolean {
    return this.#state !== "idle";
  }

  /** Finishes the running Job, deletes the oldest one and starts another. Yields the milliseconds to wait before each step. */
  *nextRun(isSlow: boolean): Generator<number, void, void> {
    if (this.#stuckJob) {
      this.#replaceStuckJob(this.#stuckJob);
      return;
    }
    this.#state = "changing";
    yield* this.#take(this.#running, FINISH);
    this.#writeStatus();
    if (isSlow) yield this.#pauseMs();
    this.#options.objects.delete(resources.jobs, (this.#runs.shift() as HealthyRun).ref);
    const run = this.#addRun();
    yield* this.#take(run, START.slice(0, 1));
    this.#writeStatus();
    const running = START.findIndex((step) => "pod" in step && step.pod === "running");
    yield* this.#take(run, START.slice(1, running));
    if (isSlow) yield this.#pauseMs();
    yield* this.#take(run, START.slice(running));
    this.#state = "idle";
  }

  /** Gives the running Job a deadline that it has long exceeded. Returns its name. */
  expire(): string {
    const { objects, clock } = this.#options;
    const { ref } = this.#running;
    const status = { startTime: timestamp(clock.now() - HOUR_MS) };
    objects.patch(resources.jobs, ref, { spec: { activeDeadlineSeconds: 600 }, status });
    this.#state = "expired";
    return ref.name;
  }

  /** Undoes `expire`. Returns false if there was nothing to undo. */
  restore(): boolean {
    if (this.#state !== "expired") return false;
    this.#options.objects.patch(resources.jobs, this.#running.ref, { spec: { activeDeadlineSeconds: null } });
    this.#state = "idle";
    return true;
  }

  get #running(): HealthyRun {
    return this.#runs.at(-1) as HealthyRun;
  }

  #pauseMs(): number {
    return PAUSE_MS * (0.75 + this.#options.random() / 2);
  }

  #addRun(): HealthyRun {
    this.#scheduledAt += DAY_MS;
    this.#runs.push(new HealthyRun(this.#series, this.#scheduledAt / MINUTE_MS, this.#options));
    return this.#running;
  }

  *#take(run: HealthyRun, steps: readonly Step[]): Generator<number, void, void> {
    for (const step of steps) {
      yield step.afterMs * (0.5 + this.#options.random());
      run.take(step, this.#options.clock.now());
    }
  }

  #writeStatus(): void {
    const { ref, uid, reached } = this.#running;
    const isActive = reached.complete === undefined;
    const status = {
      active: isActive ? [{ apiVersion: "batch/v1", kind: "Job", ...ref, uid }] : null,
      lastScheduleTime: timestamp(this.#scheduledAt),
      lastSuccessfulTime: timestamp(this.#runs.at(isActive ? -2 : -1)?.reached.complete),
    };
    const { namespace, owner } = this.#series;
    this.#options.objects.patch(resources.cronJobs, { namespace, name: owner.name }, { status });
  }

  #createStuckJob(number: number): void {
    const { objects, size, clock } = this.#options;
    const run = runsAt(clock.now(), size)(this.#series.index, this.#series.owner, number);
    clock.at(clock.now() - HOUR_MS, () => {
      const { name, uid } = objects.create(resources.jobs, run.job).metadata;
      const pods = run.pods(uid).map((draft) => objects.create(resources.pods, draft).metadata.name);
      this.#stuckJob = { name, pods };
    });
  }

  #replaceStuckJob(job: { readonly name: string; readonly pods: readonly string[] }): void {
    const { objects, size } = this.#options;
    const { namespace, index } = this.#series;
    for (const name of job.pods) {
      objects.patch(resources.pods, { namespace, name }, { metadata: { finalizers: null } });
      objects.delete(resources.pods, { namespace, name }, { gracePeriodSeconds: 0 });
    }
    objects.delete(resources.jobs, { namespace, name: job.name });
    this.#scheduledAt += DAY_MS;
    this.#createStuckJob(Math.floor(this.#scheduledAt / DAY_MS) * size.cronJobs + index);
  }
}
