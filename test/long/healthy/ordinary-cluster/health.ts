import { expect } from "vitest";
import { type ControllersReport, hasProblem } from "../../../../src/controllers/index.ts";
import { kubernetesMinor, pause, type RealCluster, type Sidecar, stalewatch } from "../../../real/harness/index.ts";
import type { Report } from "../../../real/stuck-jobs/findings.ts";
import { TARGET } from "../../delays/lag-proof/proof.ts";
import { isHealthy, type Reading } from "../../delays/lag-proof/true-lag.ts";
import { Disturbances } from "./disturbances.ts";

/** The names of objects that their programs ignore on purpose. They keep waiting. */
export const IGNORED: readonly string[] = ["excluded", "other-class", "foreign"];

export const SAMPLE_EVERY_MS = 2_000;
/** A command costs much more CPU time than a request. */
const COMMAND_EVERY = 10;
const REPORT_EVERY_MS = 60_000;
const ALL_CLEAR = new Set(["Nothing is stuck"]);
/** The page gives no all-clear for a target without cache versions, which kube-controller-manager is before 1.37. */
const UNMEASURED_TARGET = new RegExp(`${TARGET}.*no cache versions`);
/** Longer than the time between two scrapes, in which a target that starts may add caches. */
const SETTLED_MS = 20_000;
const SETTLE_TIMEOUT_MS = 180_000;

/** Something that the sidecar must not say about a healthy cluster. */
interface Concern {
  readonly what: string;
  readonly detail: string;
  /** A finding. A restart is no reason for one. */
  readonly isAlarm?: boolean;
}

interface ObserveOptions<Look> {
  /** The phase lasts until all of these have ended. */
  readonly during?: readonly Promise<unknown>[];
  /** Is called with each sample. */
  readonly look?: () => Promise<Look>;
}

export interface Phase<Look = unknown> {
  /** Samples outside disturbances. */
  readonly judged: number;
  /** The results of `look` in these samples. */
  readonly looks: readonly Look[];
  /** One line for each kind of concern that has no excuse. */
  readonly violations: readonly string[];
  /** The errors of `during`. */
  readonly errors: readonly unknown[];
}

export function expectAllClear({ errors, violations, judged }: Phase): void {
  expect.soft(errors).toEqual([]);
  expect.soft(violations).toEqual([]);
  expect(judged).toBeGreaterThan(0);
}

/** Prints at once. Vitest holds back the console output of a hook. */
export function progress(text: string): void {
  process.stdout.write(`${new Date().toISOString().slice(11, 19)} ${text}\n`);
}

/** Omits Secrets, which the sidecar never reads. */
export async function cachesOf(sidecar: Sidecar): Promise<Reading[]> {
  const { caches } = await sidecar.api<{ caches: Reading[] }>("caches");
  return caches.filter(({ resource }) => resource !== "secrets");
}

/** Looks at a healthy cluster through all reports of a sidecar, and collects everything that is not an all-clear. */
export class HealthWatch {
  readonly #sidecar: Sidecar;
  readonly #disturbances: Disturbances;
  readonly #minor: number = kubernetesMinor();

  constructor(cluster: RealCluster, sidecar: Sidecar) {
    this.#sidecar = sidecar;
    this.#disturbances = new Disturbances(cluster, progress);
  }

  /** Waits for an all-clear that lasts. Does not fail without one, because the next phase shows what is missing. */
  async settle(): Promise<void> {
    const from = Date.now();
    let last: Concern | undefined;
    let clearSince = from;
    while (Date.now() - clearSince < SETTLED_MS && Date.now() - from < SETTLE_TIMEOUT_MS) {
      await pause(SAMPLE_EVERY_MS);
      const { concerns } = await this.#sample(false);
      if (concerns[0]) [last, clearSince] = [concerns[0], Date.now()];
    }
    const seconds = Math.round((clearSince - from) / 1_000);
    progress(last ? `last concern after ${seconds} s: ${last.what}: ${last.detail}` : "all-clear at once");
  }

  /** Concerns during the restart, and shortly after it, are no violations. */
  excuse(restart: () => Promise<void>): Promise<void> {
    return this.#disturbances.during(restart);
  }

  /** Concerns are no violations until there is an all-clear that lasts. */
  excuseUntilSettled(): Promise<void> {
    return this.#disturbances.during(() => this.settle(), 0);
  }

  /** Samples for this time. If less than a third of the planned samples could be judged, it takes up to three times as long. */
  async observe<Look>(name: string, seconds: number, options: ObserveOptions<Look> = {}): Promise<Phase<Look>> {
    const { during = [], look } = options;
    const from = Date.now();
    let errors: unknown[] = [];
    let endedAt = Infinity;
    void Promise.allSettled(during).then((ends) => {
      errors = ends.filter((end) => end.status === "rejected").map(({ reason }) => reason);
      endedAt = Date.now();
    });
    const disturbances = this.#disturbances;
    await using _pulse = disturbances.takePulse();
    const [judged, excused] = [new Tally(), new Tally()];
    const looks: Look[] = [];
    const states = new Map<string, number>();
    const summary = (): string => {
      const total = [...states.values()].reduce((sum, count) => sum + count, 0);
      const shares = [...states].map(([state, count]) => `${((100 * count) / total).toFixed(1)} % ${state}`);
      return (
        `${name}, ${Math.round((Date.now() - from) / 1_000)} s: concerns in ${judged.withConcerns} of ${judged.samples} samples, and in ` +
        `${excused.withConcerns} of ${excused.samples} during a restart or stall. ` +
        `${Math.round(total / Math.max(1, judged.samples))} caches: ${shares.join(", ")}`
      );
    };
    const isOver = (): boolean => {
      if (Date.now() < endedAt + (judged.samples === 0 ? SETTLE_TIMEOUT_MS : 0)) return false;
      const hasEnough = judged.samples * SAMPLE_EVERY_MS * 3 >= seconds * 1_000;
      return Date.now() - from >= seconds * (hasEnough ? 1_000 : 3_000);
    };
    const note = (concerns: readonly Concern[]): void => {
      for (const { what, detail } of judged.note(concerns)) progress(`${name}: VIOLATION ${what}: ${detail}`);
    };
    for (let count = 0, reportedAt = from; !isOver(); count += 1) {
      const next = pause(SAMPLE_EVERY_MS);
      const wasDisturbed = disturbances.isDisturbed;
      const withCommand = (wasDisturbed ? count : judged.samples) % COMMAND_EVERY === 0;
      const { caches, concerns } = await this.#sample(withCommand);
      const seen = await look?.().catch((thrown: unknown) => {
        concerns.push({ what: "a look has failed", detail: String(thrown) });
      });
      if (wasDisturbed || disturbances.isDisturbed) {
        excused.count(concerns);
        excused.note(concerns);
        if (!disturbances.isOutage) note(concerns.filter(({ isAlarm }) => isAlarm));
      } else {
        judged.count(concerns);
        note(concerns);
        if (seen !== undefined) looks.push(seen);
        for (const { state } of caches) states.set(state, (states.get(state) ?? 0) + 1);
      }
      if (Date.now() - reportedAt >= REPORT_EVERY_MS) {
        reportedAt = Date.now();
        progress(summary());
      }
      await next;
    }
    const violations = judged.lines();
    const lines = [
      ...violations.map((line) => `  violation: ${line}`),
      ...excused.lines().map((line) => `  excused: ${line}`),
    ];
    progress([summary(), ...lines].join("\n"));
    return { judged: judged.samples, looks, violations, errors };
  }

  async #sample(withCommand: boolean): Promise<{ caches: readonly Reading[]; concerns: Concern[] }> {
    const sidecar = this.#sidecar;
    try {
      const caches = await cachesOf(sidecar);
      const concerns = concernsIn(caches);
      concerns.push(...(await pageConcerns(sidecar, this.#minor)));
      for (const ask of [controllerConcerns, jobConcerns]) concerns.push(...(await ask(sidecar)));
      if (withCommand) concerns.push(...(await commandConcerns(sidecar)));
      return { caches, concerns };
    } catch (thrown) {
      return { caches: [], concerns: [{ what: "the sidecar does not respond", detail: String(thrown) }] };
    }
  }
}

function concernsIn(caches: readonly Reading[]): Concern[] {
  if (caches.length === 0) return [{ what: "there are no caches", detail: "" }];
  const kinds = Map.groupBy(
    caches.filter((cache) => !isHealthy(cache)),
    ({ target, state, message }) => `caches of ${target} are ${state} (${withoutDetails(message ?? "")})`,
  );
  return Array.from(kinds, ([what, all]) => {
    const { group, resource, message } = all[0] as Reading;
    return { what, detail: `${all.length}, such as ${group}/${resource}: ${message}` };
  });
}

/** Removes types, addresses and numbers, so that messages with the same reason are equal. */
function withoutDetails(message: string): string {
  return message.replaceAll(/\S*\d\S*/g, "…");
}

async function pageConcerns({ urls }: Sidecar, minor: number): Promise<Concern[]> {
  const page = await (await fetch(urls.status)).text();
  const [, headline = "", why = ""] = /<h1[^>]*>(.*?)<\/h1>(?:<p class="why">(.*?)<\/p>)?/s.exec(page) ?? [];
  const isUnmeasured = minor < 37 && UNMEASURED_TARGET.test(`${headline}: ${why}`);
  return ALL_CLEAR.has(headline) || isUnmeasured ? [] : [{ what: `the page says "${headline}"`, detail: why }];
}

async function controllerConcerns(sidecar: Sidecar): Promise<Concern[]> {
  const { controllers } = await sidecar.api<ControllersReport>("controllers");
  if (!controllers.some(({ name }) => name === "deployment")) return [{ what: "controllers are missing", detail: "" }];
  return controllers
    .filter(({ status }) => !["ok", "idle", "pending"].includes(status))
    .filter((row) => !isAboutIgnored(row))
    .map((row) => ({ what: `controller ${row.name} is ${row.status}`, detail: row.why, isAlarm: hasProblem(row) }));
}

function isAboutIgnored({ status, waitingObjects }: ControllersReport["controllers"][number]): boolean {
  return status === "info" && waitingObjects.some(({ name }) => IGNORED.includes(name));
}

async function jobConcerns(sidecar: Sidecar): Promise<Concern[]> {
  const { findings } = await sidecar.api<Report>("jobs");
  return Array.from(
    Map.groupBy(findings, ({ check }) => check),
    ([check, [first]]) => ({ what: `a finding of ${check}`, detail: JSON.stringify(first), isAlarm: true }),
  );
}

async function commandConcerns({ urls }: Sidecar): Promise<Concern[]> {
  const { code, stdout, stderr } = await stalewatch("jobs", `--sidecar=${urls.status}`, "--exit-code");
  return code === 0 ? [] : [{ what: `jobs --exit-code exits with ${code}`, detail: (stderr + stdout).slice(0, 500) }];
}

/** Counts samples, and keeps the first concern of each kind. */
class Tally {
  samples = 0;
  withConcerns = 0;
  readonly #kinds = new Map<string, { count: number; first: string; last: string; detail: string }>();

  count(concerns: readonly Concern[]): void {
    this.samples += 1;
    if (concerns.length > 0) this.withConcerns += 1;
  }

  /** Returns the concerns of new kinds. */
  note(concerns: readonly Concern[]): Concern[] {
    const now = new Date().toISOString().slice(11, 19);
    const added = concerns.filter(({ what }) => !this.#kinds.has(what));
    for (const { what, detail } of concerns) {
      const kind = this.#kinds.get(what) ?? { count: 0, first: now, last: now, detail };
      this.#kinds.set(what, { ...kind, count: kind.count + 1, last: now });
    }
    return added;
  }

  lines(): string[] {
    return Array.from(
      this.#kinds,
      ([what, { count, first, last, detail }]) => `${what} in ${count} samples from ${first} to ${last}: ${detail}`,
    );
  }
}
