// Each rule has an object that waits, and its healthy case, which differs in one thing.
import { describe, expect, it } from "vitest";
import { rules } from "../../../src/monitor/profiles/index.ts";
import {
  ago,
  ahead,
  answerOf,
  changed,
  condition,
  deleted,
  READY,
  type Shape,
  widget,
  widgetOperator,
  WIDGETS,
} from "./small-dumps.ts";

interface Case {
  readonly waits: Shape;
  readonly healthy: Shape;
  readonly message: RegExp;
}

const requested = { metadata: { annotations: { "reconcile.example.com/requestedAt": "now" } }, changed: "20m" };
const failing = { observedGeneration: 1, conditions: [condition("Ready", "False", "72h", "InstallFailed")] };
const working = (since: string): Shape => ({
  written: since,
  status: { ...READY, conditions: [condition("Reconciling", "True", since, "Progressing")] },
});

const CASES: Readonly<Record<string, Case>> = {
  "unanswered-change": {
    waits: changed("20m"),
    healthy: { ...changed("20m"), spec: { paused: true } },
    message: /^No answer to the change of Widget shop\/a/,
  },
  "new-object": {
    waits: { created: "20m", status: undefined },
    healthy: { created: "20m" },
    message: /^No answer to the creation of Widget shop\/a/,
  },
  "unanswered-deletion": {
    waits: deleted("40m", "example.com/cleanup"),
    healthy: deleted("40m", "example.com/widget-protection"),
    message: /^The deletion of Widget shop\/a has waited .* finalizer example.com\/cleanup/,
  },
  "blocked-deletion": {
    waits: { ...deleted("2h", "example.org/cleanup"), status: { ...READY, observedGeneration: 2 } },
    healthy: { ...deleted("2h", "example.org/in-use"), status: { ...READY, observedGeneration: 2 } },
    message: /^The deletion of Widget shop\/a has waited .* finalizer example.org\/cleanup/,
  },
  "overdue-run": {
    waits: { status: { ...READY, nextRunTime: ago("20m") } },
    healthy: { status: { ...READY, nextRunTime: ahead("20m") } },
    message: /^No run of Widget shop\/a/,
  },
  "unhandled-request": {
    waits: requested,
    healthy: { ...requested, status: { ...READY, lastHandledReconcileAt: "now" } },
    message: /^No answer to the request for Widget shop\/a/,
  },
  "overdue-work": { waits: working("2h"), healthy: working("20m"), message: /^No progress of Widget shop\/a/ },
  "change-while-failing": {
    waits: { ...changed("2h"), status: failing },
    healthy: { ...changed("2h"), written: "2h", status: failing },
    message: /^No answer to the change of the failing Widget shop\/a/,
  },
};

async function warningAbout(shape: Shape): Promise<string | undefined> {
  const { controllers } = await answerOf([widget("a", shape), widget("b"), widget("c"), ...widgetOperator()]);
  const row = controllers.find(({ resources }) => resources.includes(WIDGETS));
  return row?.status === "warning" ? row.why : undefined;
}

describe.each(rules.map(({ name }) => name))("the rule %s", (name) => {
  it("reports an object that waits", async () => {
    const { waits, message } = CASES[name] as Case;
    expect(await warningAbout(waits)).toMatch(message);
  });

  it("is quiet about its healthy case", async () => {
    expect(await warningAbout((CASES[name] as Case).healthy)).toBeUndefined();
  });
});
