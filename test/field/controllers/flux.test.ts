// Dumps of kustomize-controller 1.9.6, source-controller 1.9.0 and cert-manager 1.21.3, with failing, suspended and slow objects. "Frozen":
// a proxy holds back the watches of their own types. "Stopped": SIGSTOP. "Killed": their pods are replaced by pods that never lead.
// "Changed": two objects of each were changed over two minutes ago. The right answers are model-labelled.
import { join } from "node:path";
import { describe, it } from "vitest";
import type { ControllersAnswer, ControllerView } from "../../../src/monitor/controllers/index.ts";
import { controllersInFiles } from "../../monitor/answers.ts";
import {
  ALARM,
  CHANGE,
  expectFaults,
  type Fault,
  IN_PROGRESS,
  named,
  PAGE,
  PROCESS,
  RUN,
  WARNING,
} from "./right-answer.ts";

const ANY_WAIT = [...CHANGE, ...IN_PROGRESS, ...RUN];
const kustomize = { controller: /^kustomize-controller$/, amongWaiting: named("Kustomization", "b", "c") };
const source = { controller: /^source-controller$/, amongWaiting: named("GitRepository", "app", "app2") };
const certManager = { controller: /^cert-manager$/, amongWaiting: named("Certificate", "a", "b") };

const frozen = { status: ALARM, reason: ANY_WAIT };
const dead = { status: PAGE, reason: [...PROCESS, ...ANY_WAIT], cause: ["no-leader"] } as const;

const ALL_DEAD: readonly Fault[] = [kustomize, source, certManager].map((one) => ({ ...one, ...dead }));
const DEAD_UNCHANGED: readonly Fault[] = [
  { ...kustomize, ...dead, amongWaiting: named("Kustomization", "a", "b") },
  { ...source, ...dead, status: ALARM, amongWaiting: [] },
  { ...certManager, ...dead, amongWaiting: named("Certificate", "renew1", "renew2") },
];

/** The dump, when it was made, and its faults. */
const DUMPS: readonly (readonly [string, string, readonly Fault[]])[] = [
  ["healthy", "13:23:32", []],
  ["frozen-changed", "13:39:42", [kustomize, source, certManager].map((one) => ({ ...one, ...frozen }))],
  ["stopped-unchanged", "13:44:32", DEAD_UNCHANGED],
  ["stopped-changed", "13:47:19", ALL_DEAD],
  ["killed-unchanged", "13:52:02", DEAD_UNCHANGED],
  ["killed-changed", "13:54:42", ALL_DEAD],
  ["source-stopped-unchanged", "13:28:43", [{ ...source, ...dead, status: ALARM, amongWaiting: [] }]],
  ["source-stopped-changed", "13:31:03", [{ ...source, ...dead }]],
];

const frozenInProgress = { status: ALARM, reason: IN_PROGRESS };

/** Right answers for `frozen-unchanged` that Stalewatch does not give: a failing object and a young issuance are still excused. */
const MISSED: readonly Fault[] = [
  { ...source, ...frozenInProgress, amongWaiting: named("GitRepository", "bad-url", "no-secret") },
  { ...certManager, ...frozenInProgress, amongWaiting: named("Certificate", "renew1", "renew2") },
];

/** A stopped source-controller blocks the workers of kustomize-controller. */
function isBlocked({ name, finding }: ControllerView): boolean {
  return name === "kustomize-controller" && finding?.causedBy?.name.startsWith("source-controller") === true;
}

async function answerOf(name: string, time: string): Promise<ControllersAnswer> {
  const paths = [join(import.meta.dirname, "recorded", `flux-${name}.yaml.gz`)];
  return await controllersInFiles({ paths, at: Date.parse(`2026-12-26T${time}Z`), limit: 100 });
}

describe("dumps of Flux and cert-manager", () => {
  it.each(DUMPS)("%s", async (name, time, faults) => {
    const { controllers } = await answerOf(name, time);
    // The cluster has queues of Kueue, which never ran there.
    const ofFlux = controllers.filter((view) => view.name !== "kueue");
    const own = name.startsWith("source-") ? ofFlux.filter((view) => !isBlocked(view)) : ofFlux;
    expectFaults({ controllers: own }, faults);
  });

  it("frozen-unchanged", async () => {
    const { controllers } = await answerOf("frozen-unchanged", "13:36:42");
    const others = controllers.filter(
      ({ name }) => name !== "kueue" && !MISSED.some(({ controller }) => controller.test(name)),
    );
    expectFaults({ controllers: others }, [
      { ...kustomize, ...frozenInProgress, amongWaiting: named("Kustomization", "a", "b", "dep-ok") },
    ]);
  });

  it.fails.each(MISSED)("frozen-unchanged: $controller is missed", async (fault) => {
    const { controllers } = await answerOf("frozen-unchanged", "13:36:42");
    expectFaults({ controllers: controllers.filter(({ name }) => fault.controller.test(name)) }, [fault]);
  });

  it("a change waits for a health check, but not beyond its timeout", async () => {
    expectFaults(await answerOf("change-during-health-check", "13:18:00"), []);
    expectFaults(await answerOf("change-during-health-check", "13:25:00"), [
      { controller: kustomize.controller, status: WARNING, reason: ANY_WAIT, waiting: named("Kustomization", "slow") },
    ]);
  });
});
