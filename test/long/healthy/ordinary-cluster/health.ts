import type { ControllersAnswer } from "../../../../src/monitor/controllers/index.ts";
import { pause, type Sidecar, stalewatch } from "../../../real/harness/index.ts";
import { isHealthy, type Reading } from "../../delays/lag-proof/true-lag.ts";

const SAMPLE_EVERY_MS = 2_000;
/** A command costs much more CPU time than a request. */
const COMMAND_EVERY = 10;
const REPORT_EVERY_MS = 60_000;
const ALL_CLEAR = new Set(["Nothing is stuck", "There are no Jobs"]);
/** Longer than the time between two scrapes, in which a target that starts may add caches. */
const SETTLED_MS = 20_000;

/** Time that clients get to reconnect and catch up after a disturbance. */
const RECOVERY_MS = 30_000;

/** Something that the sidecar must not say about a healthy cluster. */
interface Doubt {
  readonly what: string;
  readonly detail: string;
}

export interface Phase {
  readonly name: string;
  /** Samples outside disturbances. */
  readonly judged: number;
  /** One line for each kind of doubt in these samples. */
  readonly violations: readonly string[];
  readonly summary: string;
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

/** Looks at a healthy cluster through all answers of a sidecar, and collects everything that is not an all-clear. */
export class HealthWatch {
  readonly #sidecar: Sidecar;
  #restarts = 0;
  #disturbedUntil = 0;

  constructor(sidecar: Sidecar) {
    this.#sidecar = sidecar;
  }

  /** Waits for an all-clear that lasts. Does not fail without one, because the next phase shows what is missing. */
  async settle(timeoutMs: number): Promise<void> {
    const from = Date.now();
    let last: Doubt | undefined;
    let clearSince = from;
    while (Date.now() - clearSince < SETTLED_MS && Date.now() - from < timeoutMs) {
      await pause(SAMPLE_EVERY_MS);
      const { doubts } = await this.#sample(false);
      if (doubts[0]) [last, clearSince] = [doubts[0], Date.now()];
    }
    const seconds = Math.round((clearSince - from) / 1_000);
    progress(last ? `last doubt after ${seconds} s: ${last.what}: ${last.detail}` : "all-clear at once");
  }

  /** Doubts during the restart, and shortly after it, are no violations. */
  async excuse(restart: () => Promise<void>): Promise<void> {
    this.#restarts += 1;
    try {
      await restart();
    } finally {
      this.#restarts -= 1;
      this.#disturbedUntil = Date.now() + RECOVERY_MS;
    }
  }

  /** Samples for this time. If less than a third of the planned samples could be judged, it takes up to three times as long. */
  async observe(name: string, seconds: number): Promise<Phase> {
    const from = Date.now();
    const [judged, excused] = [new Tally(), new Tally()];
    const states = new Map<string, number>();
    const summary = (): string => {
      const total = [...states.values()].reduce((sum, count) => sum + count, 0);
      const shares = [...states].map(([state, count]) => `${((100 * count) / total).toFixed(1)} % ${state}`);
      return (
        `${name}, ${Math.round((Date.now() - from) / 1_000)} s: doubts in ${judged.doubtful} of ${judged.samples} samples, and in ` +
        `${excused.doubtful} of ${excused.samples} during a restart. ` +
        `${Math.round(total / judged.samples)} caches: ${shares.join(", ")}`
      );
    };
    const isOver = (): boolean => {
      const share = (Date.now() - from) / (seconds * 1_000);
      return share >= (judged.samples * SAMPLE_EVERY_MS * 3 >= seconds * 1_000 ? 1 : 3);
    };
    for (let count = 0, reportedAt = from; !isOver(); count += 1) {
      const next = pause(SAMPLE_EVERY_MS);
      const wasDisturbed = this.#isDisturbed();
      const withCommand = judged.samples % COMMAND_EVERY === 0 && (!wasDisturbed || count % COMMAND_EVERY === 0);
      const { caches, doubts } = await this.#sample(withCommand);
      if (wasDisturbed || this.#isDisturbed()) excused.add(doubts);
      else {
        for (const { what, detail } of judged.add(doubts)) progress(`${name}: VIOLATION ${what}: ${detail}`);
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
    return { name, judged: judged.samples, violations, summary: [summary(), ...lines].join("\n") };
  }

  #isDisturbed(): boolean {
    return this.#restarts > 0 || Date.now() < this.#disturbedUntil;
  }

  async #sample(withCommand: boolean): Promise<{ caches: readonly Reading[]; doubts: readonly Doubt[] }> {
    const sidecar = this.#sidecar;
    try {
      const caches = await cachesOf(sidecar);
      const doubts = [...doubtsOf(caches), ...(await doubtsOfPage(sidecar)), ...(await doubtsOfControllers(sidecar))];
      return { caches, doubts: withCommand ? [...doubts, ...(await doubtsOfCommand(sidecar))] : doubts };
    } catch (thrown) {
      return { caches: [], doubts: [{ what: "the sidecar does not answer", detail: String(thrown) }] };
    }
  }
}

function doubtsOf(caches: readonly Reading[]): Doubt[] {
  if (caches.length === 0) return [{ what: "there are no caches", detail: "" }];
  const kinds = Map.groupBy(
    caches.filter((cache) => !isHealthy(cache)),
    ({ target, state, message = "" }) => `caches of ${target} are ${state} (${withoutDetails(message)})`,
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

async function doubtsOfPage({ urls }: Sidecar): Promise<Doubt[]> {
  const page = await (await fetch(urls.status)).text();
  const [, headline = "", why = ""] = /<h1[^>]*>(.*?)<\/h1>(?:<p class="why">(.*?)<\/p>)?/s.exec(page) ?? [];
  return ALL_CLEAR.has(headline) ? [] : [{ what: `the page says "${headline}"`, detail: why }];
}

async function doubtsOfControllers(sidecar: Sidecar): Promise<Doubt[]> {
  const { controllers } = await sidecar.api<ControllersAnswer>("controllers");
  if (!controllers.some(({ name }) => name === "deployment")) return [{ what: "controllers are missing", detail: "" }];
  return controllers
    .filter(({ status }) => !["ok", "idle", "pending"].includes(status))
    .map(({ name, status, why }) => ({ what: `controller ${name} is ${status}`, detail: why }));
}

async function doubtsOfCommand({ urls }: Sidecar): Promise<Doubt[]> {
  const { code, stdout, stderr } = await stalewatch("jobs", `--sidecar=${urls.status}`, "--exit-code");
  return code === 0 ? [] : [{ what: `jobs --exit-code exits with ${code}`, detail: (stderr + stdout).slice(0, 500) }];
}

/** Counts samples, and keeps the first doubt of each kind. */
class Tally {
  samples = 0;
  doubtful = 0;
  readonly #kinds = new Map<string, { count: number; first: string; last: string; detail: string }>();

  /** Returns the doubts of new kinds. */
  add(doubts: readonly Doubt[]): Doubt[] {
    this.samples += 1;
    if (doubts.length > 0) this.doubtful += 1;
    const now = new Date().toISOString().slice(11, 19);
    const added = doubts.filter(({ what }) => !this.#kinds.has(what));
    for (const { what, detail } of doubts) {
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
