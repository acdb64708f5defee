// Dumps of kustomize-controller 1.9.6, source-controller 1.9.0 and cert-manager 1.21.3, with failing, suspended and slow objects. "Frozen":
// a proxy holds back the watches of their own types. "Stopped": SIGSTOP. "Killed": their pods are replaced by pods that never lead.
// "Changed": two objects of each were changed over two minutes ago. The right results are model-labelled.
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import type { ControllersReport, ControllerView } from "../../../src/controllers/index.ts";
import { controllersInFiles } from "../../reports/reports.ts";
import { CHANGE, expectFaults, type Fault, IN_PROGRESS, named, PAGE, PROCESS, RUN, WARNING } from "./expectations.ts";

const ANY_WAIT = [...CHANGE, ...IN_PROGRESS, ...RUN];
const kustomize = { controller: /^kustomize-controller$/, amongWaiting: named("Kustomization", "b", "c") };
const source = { controller: /^source-controller$/, amongWaiting: named("GitRepository", "app", "app2") };
const certManager = { controller: /^cert-manager$/, amongWaiting: named("Certificate", "a", "b") };

const frozen = { status: PAGE, reason: ANY_WAIT };
const dead = { status: PAGE, reason: [...PROCESS, ...ANY_WAIT], cause: ["no-leader"] } as const;

const ALL_DEAD: readonly Fault[] = [kustomize, source, certManager].map((one) => ({ ...one, ...dead }));
/** A dead process is critical only if it has work to do. */
const IDLE_SOURCE: Fault = { ...source, ...dead, status: WARNING, waiting: [] };
const RETRYING_SOURCE: Fault = { ...source, ...dead, amongWaiting: named("GitRepository", "bad-url", "no-secret") };
const OTHERS_UNCHANGED: readonly Fault[] = [
  { ...kustomize, ...dead, amongWaiting: named("Kustomization", "a", "b") },
  { ...certManager, ...dead, amongWaiting: named("Certificate", "renew1", "renew2") },
];

/** The dump, when it was made, and its faults. */
const DUMPS: readonly (readonly [string, string, readonly Fault[]])[] = [
  ["healthy", "13:23:32", []],
  ["frozen-changed", "13:39:42", [kustomize, source, certManager].map((one) => ({ ...one, ...frozen }))],
  ["stopped-unchanged", "13:44:32", [RETRYING_SOURCE, ...OTHERS_UNCHANGED]],
  ["stopped-changed", "13:47:19", ALL_DEAD],
  ["killed-unchanged", "13:52:02", [IDLE_SOURCE, ...OTHERS_UNCHANGED]],
  ["killed-changed", "13:54:42", ALL_DEAD],
  ["source-stopped-unchanged", "13:28:43", [IDLE_SOURCE]],
  ["source-stopped-changed", "13:31:03", [{ ...source, ...dead }]],
];

const frozenInProgress = { status: PAGE, reason: IN_PROGRESS };

/** A stopped source-controller blocks the workers of kustomize-controller. */
function isBlocked({ name, finding }: ControllerView): boolean {
  return name === "kustomize-controller" && finding?.causedBy?.name.startsWith("source-controller") === true;
}

async function reportOf(name: string, time: string): Promise<ControllersReport> {
  const paths = [join(import.meta.dirname, "recorded", `flux-${name}.yaml.gz`)];
  return await controllersInFiles({ paths, at: Date.parse(`2026-12-26T${time}Z`), limit: 100 });
}

describe("dumps of Flux and cert-manager", () => {
  it.each(DUMPS)("%s", async (name, time, faults) => {
    const { controllers } = await reportOf(name, time);
    // The cluster has queues of Kueue, which never ran there.
    const ofFlux = controllers.filter((view) => view.name !== "kueue");
    const own = name.startsWith("source-") ? ofFlux.filter((view) => !isBlocked(view)) : ofFlux;
    expectFaults({ controllers: own }, faults);
  });

  describe("frozen-unchanged", () => {
    const ofKustomize = { ...kustomize, ...frozenInProgress, amongWaiting: named("Kustomization", "a", "b", "dep-ok") };

    // All three are frozen, but a failing object and a young issuance are still excused.
    it("misses source-controller and cert-manager at first", async () => {
      const report = await reportOf("frozen-unchanged", "13:36:42");
      const statuses = Object.fromEntries(report.controllers.map(({ name, status }) => [name, status]));
      expectFaults(report, [ofKustomize]);
      expect(statuses).toMatchObject({ "source-controller": "pending", "cert-manager": "ok" });
    });

    it("finds source-controller when the excuse of its failing objects has expired", async () => {
      const ofSource = { ...source, ...frozenInProgress, amongWaiting: named("GitRepository", "bad-url", "no-secret") };
      expectFaults(await reportOf("frozen-unchanged", "13:37:16"), [ofKustomize]);
      expectFaults(await reportOf("frozen-unchanged", "13:37:18"), [ofKustomize, ofSource]);
    });
  });

  it("a change waits for a health check, but not beyond its timeout", async () => {
    expectFaults(await reportOf("change-during-health-check", "13:18:00"), []);
    expectFaults(await reportOf("change-during-health-check", "13:25:00"), [
      { controller: kustomize.controller, status: WARNING, reason: ANY_WAIT, waiting: named("Kustomization", "slow") },
    ]);
  });
});
