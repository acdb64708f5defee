import { Burst, type Env, type LogFields } from "../../library/base/index.ts";
import { keyOf } from "../../library/kube/index.ts";
import type { Finding } from "../../cluster/findings/index.ts";

/** If more objects than this change together, they share one line. A few are normal, such as a Job and its owner. */
const MAX_LINES = 3;

/**
 * Logs when an object becomes stuck, when its finding changes, and when it recovers.
 *
 * If the sidecar starts in a cluster with 200 stuck Jobs, a warning for each would bury everything else. So we hold
 * changes back until their burst ends, and log one line that counts them by check and severity. The individual objects
 * are then logged at debug level.
 */
export class FindingLog {
  readonly #log: Env["log"];
  readonly #stuck: Burst<Finding>;
  readonly #solved: Burst<Finding>;

  constructor({ clock, log }: Pick<Env, "clock" | "log">) {
    this.#log = log;
    this.#stuck = new Burst(clock, (findings) => {
      this.#write("warn", findings, ["Object is stuck", "Objects are stuck"], ({ severity, since, message }) => {
        return { severity, since, problem: message };
      });
    });
    this.#solved = new Burst(clock, (findings) => {
      const messages = ["Object is no longer stuck", "Objects are no longer stuck"] as const;
      this.#write("info", findings, messages, ({ since }) => ({ since }));
    });
  }

  /** Call it after each evaluation of an object, with its previous and its new finding. */
  evaluated(before: Finding | undefined, after: Finding | undefined): void {
    const was = isAlerting(before) ? before : undefined;
    const is = isAlerting(after) ? after : undefined;
    if (was?.check === is?.check && was?.reason === is?.reason && was?.severity === is?.severity) return;
    if (is) this.#stuck.add(is);
    else if (was) this.#solved.add(was);
  }

  /** Logs any changes that are still held back. */
  end(): void {
    this.#stuck.end();
    this.#solved.end();
  }

  #write(
    level: "info" | "warn",
    findings: readonly Finding[],
    [one, many]: readonly [one: string, many: string],
    more: (finding: Finding) => LogFields,
  ): void {
    const isBurst = findings.length > MAX_LINES;
    for (const finding of findings) {
      const { object, check, reason } = finding;
      const fields = { kind: object.kind, key: keyOf(object), check, reason, ...more(finding) };
      this.#log[isBurst ? "debug" : level](one, fields);
    }
    if (!isBurst) return;
    const byCheck = Map.groupBy(findings, ({ check, severity }) => `${check} ${severity}`);
    const checks = Array.from(byCheck, ([name, { length }]) => `${length} ${name}`);
    const remedy = level === "warn" ? { remedy: "run stalewatch jobs to list them" } : {};
    this.#log[level](many, { count: findings.length, checks, ...remedy });
  }
}

function isAlerting(finding: Finding | undefined): finding is Finding {
  return finding?.state === "stuck" && finding.silencedUntil === undefined;
}
