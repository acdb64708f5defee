import { describe, expect, it } from "vitest";
import {
  ago,
  reportOf,
  certificate,
  certManager,
  changed,
  condition,
  deleted,
  flux,
  kustomization,
  maker,
  QUIET,
  READY,
  type Shape,
  verdictOf,
  widget,
  widgetOperator,
} from "../../../controllers/small-dumps.ts";

const BEHIND = "warning ChangeNotAcknowledged";
const WORK = "warning WorkOverdue";

const ofWidget = (shape: Shape): Promise<string> => verdictOf([widget("a", shape), widget("b"), ...widgetOperator()]);
const ofKustomization = (shape: Shape): Promise<string> =>
  verdictOf([kustomization("a", shape), ...flux("kustomize-controller")]);
const ofCertificate = (shape: Shape): Promise<string> => verdictOf([certificate("a", shape), ...certManager()]);

/** The controller has set this condition for the first generation, and has written nothing since. */
function inCondition(type: string, status: string, since: string, reason = "Progressing"): Shape {
  const conditions = [{ ...condition(type, status, since, reason), observedGeneration: 1 }];
  return { written: since, status: { observedGeneration: 1, conditions } };
}

const reconciling = (since: string): Shape => inCondition("Reconciling", "True", since);

describe("work without a timeout", () => {
  describe.each([
    ["Widget", "Reconciling", "True", ofWidget],
    ["Widget", "Issuing", "True", ofWidget],
    ["Widget", "Ready", "Unknown", ofWidget],
    ["Widget", "Ready", "False", ofWidget],
    ["Kustomization", "Reconciling", "True", ofKustomization],
    ["Kustomization", "Ready", "Unknown", ofKustomization],
    ["Certificate", "Issuing", "True", ofCertificate],
  ])("of a %s in %s=%s", (_, type, status, verdictOn) => {
    it.each([
      ["5m", QUIET],
      ["63m", WORK],
    ])("for %s: %s", async (since, verdict) => {
      expect(await verdictOn(inCondition(type, status, since))).toBe(verdict);
    });
  });

  it.each([
    ["2h", WORK],
    ["5m", QUIET],
  ])("that began 2h ago, and whose status was written %s ago: %s", async (written, verdict) => {
    expect(await ofWidget({ ...reconciling("2h"), written })).toBe(verdict);
  });
});

describe("work with a timeout", () => {
  it.each([
    ["Widget", { timeout: "5m" }, "30m", WORK, ofWidget],
    ["Widget", { timeout: "45m" }, "30m", QUIET, ofWidget],
    ["Widget", { timeout: "45m" }, "3h", WORK, ofWidget],
    ["Widget", { timeout: "4h" }, "3h", QUIET, ofWidget],
    ["Widget", { timeout: "soon" }, "30m", QUIET, ofWidget],
    ["Widget", { timeout: "soon" }, "3h", WORK, ofWidget],
    ["Kustomization", { timeout: "1m" }, "5m", WORK, ofKustomization],
    ["Kustomization", { timeout: "10m" }, "5m", QUIET, ofKustomization],
    ["Kustomization", { interval: "1m" }, "5m", WORK, ofKustomization],
    ["Kustomization", { interval: "1m", timeout: "10m" }, "5m", QUIET, ofKustomization],
  ])("of a %s with %j, for %s: %s", async (_, spec, since, verdict, verdictOn) => {
    expect(await verdictOn({ ...reconciling(since), spec })).toBe(verdict);
  });
});

describe.each([
  ["Widget", ofWidget],
  ["Kustomization", ofKustomization],
])("a %s", (_, verdictOn) => {
  const spec = { timeout: "30m" };

  it.each([
    ["True", QUIET],
    ["False", BEHIND],
  ])("that was changed during Reconciling=%s: %s", async (status, verdict) => {
    expect(await verdictOn({ ...inCondition("Reconciling", status, "25m"), ...changed("20m"), spec })).toBe(verdict);
  });

  it.each([
    ["25m", QUIET],
    ["2h", WORK],
  ])("that was changed just now, and has been in progress for %s: %s", async (since, verdict) => {
    expect(await verdictOn({ ...reconciling(since), ...changed("5s"), spec })).toBe(verdict);
  });

  it.each([
    ["was changed 30m ago", changed("30m"), QUIET],
    ["was changed 63m ago", changed("63m"), BEHIND],
    ["was not changed", {}, QUIET],
  ])("that has failed for 5h, and %s", async (_title, shape, verdict) => {
    expect(await verdictOn({ ...inCondition("Ready", "False", "5h", "BuildFailed"), ...shape })).toBe(verdict);
  });

  it.each([
    ["3h", BEHIND],
    ["90m", QUIET],
  ])("that was changed 2h ago, and has last failed %s ago: %s", async (since, verdict) => {
    expect(await verdictOn({ ...inCondition("Ready", "False", since, "BuildFailed"), ...changed("2h") })).toBe(verdict);
  });

  it.each([
    ["45m", 1, "warning DeletionWaiting"],
    ["45m", 2, QUIET],
    ["63m", 2, "warning DeletionWaiting"],
  ])(
    "that was deleted %s ago, with generation %i of 2 acknowledged: %s",
    async (since, observedGeneration, verdict) => {
      const deletion = deleted(since, "finalizers.fluxcd.io", "example.com/cleanup");
      expect(await verdictOn({ ...deletion, status: { ...READY, observedGeneration } })).toBe(verdict);
    },
  );
});

describe("an overdue run", () => {
  it.each([
    ["not changed", {}],
    ["changed just now", changed("5s")],
  ])("keeps its age if the object was %s", async (_, shape) => {
    const status = { ...READY, nextScheduleTime: ago("20m") };
    const { failingObjects } = await reportOf([widget("a", { ...shape, status }), ...widgetOperator()]);
    expect(failingObjects).toMatchObject([{ state: "warning", reason: "RunOverdue", since: ago("19m59s") }]);
  });
});

describe("a controller whose objects wait", () => {
  const repository = maker("source.toolkit.fluxcd.io/v1", "GitRepository", { status: READY });

  it.each([
    ["GitRepository", "30m", "warning", "source-controller"],
    ["GitRepository", "2s", "critical", undefined],
    ["ExternalArtifact", "30m", "critical", undefined],
  ])(
    "and need a %s, with source-controller last renewed %s ago, is %s and blames %s",
    async (kind, renewed, status, blamed) => {
      const shape = { ...changed("20m"), spec: { sourceRef: { kind, name: "fleet" } } };
      const { controllers } = await reportOf([
        repository("fleet"),
        ...["a", "b"].map((name) => kustomization(name, shape)),
        ...flux("kustomize-controller"),
        ...flux("source-controller", renewed),
      ]);
      const row = controllers.find(({ name }) => name === "kustomize-controller");
      expect([row?.status, row?.finding?.causedBy?.name]).toEqual([status, blamed]);
    },
  );
});
