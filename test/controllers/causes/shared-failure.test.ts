// Which failures of objects are a warning, and how they are quoted.
import { describe, expect, it } from "vitest";
import { annotationNames } from "../../../src/cluster/objects/index.ts";
import { forbidden } from "./facts.ts";
import { commandsOf, inspected, operator, pod } from "../inspected.ts";
import {
  ago,
  ahead,
  condition,
  flux,
  kustomization,
  QUIET,
  reportOf,
  type Shape,
  verdictOf,
  widget,
  widgetRow,
} from "../small-dumps.ts";

const NAMES = ["a", "second", "the-third-one"];
const rowOf = (...items: readonly object[]) => inspected([widget("old"), ...items, ...operator(), pod()]);
const three = (status: object, shape: Shape = {}) =>
  NAMES.map((name) => widget(name, { created: "10m", status: { observedGeneration: 1, ...status }, ...shape }));

function failing(name: string, created: string, message = `pods "${name}-0" is forbidden: exceeded quota: cpu`) {
  const conditions = [{ ...condition("Ready", "False", created, "PodNotCreated"), message }];
  return widget(name, { created, status: { observedGeneration: 1, conditions } });
}

const wrapped = (cause: string) => `${"plan failed in the runner, ".repeat(5)}${cause}${", see its log".repeat(12)}`;
const failedCondition = (since: string) => ({ ...condition("Failed", "True", since, "FailedJobs"), message: "failed" });
const failedProbe = { ...condition("RemoteProbe", "False", "10m", "ProbeFailed"), message: "The probe failed" };
const threeOld = (status: object) => three(status, { created: "15d" }).map(writtenLongAgo);

function writtenLongAgo(object) {
  const managedFields = object.metadata.managedFields.map((entry) => ({ ...entry, time: ago("15d") }));
  return { ...object, metadata: { ...object.metadata, managedFields } };
}

const findingOf = async (status: object) => (await inspected([...threeOld(status), ...operator(), pod()])).finding;

describe("objects that failed 15 days ago", () => {
  const unready = condition("Ready", "False", "15d", "Failed");

  it.each([
    { conditions: [failedCondition("15d")] },
    { conditions: [condition("Succeeded", "False", "15d", "Failed")] },
    { phase: "Failed" },
  ])("are not reported with %j, unless they can become ready", async (status) => {
    expect(await findingOf(status)).toBeNull();
    const conditions = [...(status.conditions ?? []), unready];
    expect((await findingOf({ ...status, conditions }))?.reason).toBe("ObjectsFail");
  });
});

describe("objects that fail alike", () => {
  const others = [failing("first", "30m"), failing("second", "20m")];

  it.each([
    [0, "Most of its Widget objects fail with the same message"],
    [3, undefined],
  ])(
    "count against the operator only if they're most of their type, beside %i healthy ones",
    async (count, message) => {
      const gadgets = ["a", "b", "c", "d", "e"].map((name) => ({ ...widget(`gadget-${name}`), kind: "Gadget" }));
      const healthy = NAMES.slice(0, count).map((name) => widget(name));
      const { finding } = await rowOf(...others, failing("third", "10m"), ...healthy, ...gadgets);
      expect(finding?.message).toEqual(message && expect.stringContaining(message));
    },
  );

  it("are a warning that quotes them outside its message", async () => {
    const { finding, why, observations } = await rowOf(...others, failing("third", "10m"));
    const quote =
      '3 of its 4 objects fail the same way. Widget shop/third says: pods "third-0" is forbidden: exceeded quota: cpu';
    expect(finding).toMatchObject({ severity: "warning", reason: "ObjectsFail", cause: null, since: ago("10m") });
    expect([why, observations]).toEqual([`${finding?.message}. ${quote}`, [quote]]);
  });

  it.each([
    ["the message has the name of the newest by chance", [...others, failing("quota", "10m")]],
    ["the message has the name of the oldest by chance", [...others, failing("quota", "40m")]],
    ["a word starts with a name", [...others, failing("for", "10m")]],
    ["one is hours old", [...others, failing("third", "4h")]],
    ["the message is cut", NAMES.map((name) => failing(name, "10m", `${name} failed: ${"no route, ".repeat(30)}`))],
    ["a long message has each name", NAMES.map((name) => failing(`x-${name}`, "10m", wrapped(`no pod x-${name}`)))],
    [
      "a long message has one name by chance",
      ["plan", "b", "c"].map((name) => failing(name, "10m", wrapped("no pod"))),
    ],
    ["they have only just got a Failed condition", three({ conditions: [failedCondition("10m")] })],
    ["long messages differ in a number", NAMES.map((name, at) => failing(name, "10m", wrapped(`port ${at}`)))],
    ["they count failures", NAMES.map((name) => failing(name, "10m", "2 running, 10 failed"))],
    ["a newer one is ready, but most fail", [...others, failing("third", "10m"), widget("fourth", { created: "5m" })]],
    ["a part fails after the provisioning", three({ phase: "Provisioned", conditions: [failedProbe] })],
    ["they report no error, but for 15 minutes", NAMES.map((name) => failing(name, "15m", "cannot get a volume"))],
    ["a phase shows it", three({ phase: "Failed", message: "no license" })],
  ])("are a warning if %s", async (_, items) => {
    expect((await rowOf(...items)).finding?.reason).toBe("ObjectsFail");
  });

  it.each([
    ["they report no error", NAMES.map((name) => failing(name, "10m", "waiting for the volume"))],
    ["only a name has a word for an error", NAMES.map((name) => failing(name, "10m", "waiting for shop/error-pages"))],
    ["they count no failure", NAMES.map((name) => failing(name, "10m", "2 running, 0 failed"))],
    ["they have a completionTimestamp", three({ phase: "Failed", completionTimestamp: ago("10m") })],
    ["they have a stoppedAt", three({ phase: "failed", stoppedAt: ago("10m") })],
    ["they have a terminalState", three({ phase: "Failed", terminalState: "Failed" })],
    ["a part fails during the provisioning", three({ phase: "Provisioning", conditions: [failedProbe] })],
    ["they have ended", three({ phase: "Failed", message: "no license", finishedAt: ago("10m") })],
  ])("are no finding if %s", async (_, items) => {
    expect((await rowOf(...items)).finding).toBeNull();
  });

  it.each([
    ["True", QUIET],
    ["False", "warning ObjectsFail"],
  ])("without an error, and with Reconciling=%s, are %s", async (status, verdict) => {
    const unready = { ...condition("Ready", "False", "20m", "Waiting"), message: "no source yet" };
    const conditions = [unready, condition("Reconciling", status, "20m", "Progressing")];
    const objects = NAMES.map((name) =>
      kustomization(name, { written: "20m", status: { observedGeneration: 1, conditions } }),
    );
    expect(await verdictOf([...objects, ...flux("kustomize-controller")])).toBe(verdict);
  });

  it("are only quoted if the third has only just failed", async () => {
    const row = await rowOf(...others, failing("third", "1m"));
    expect(row).toMatchObject({ finding: null, why: expect.stringMatching(/^3 of its 4 objects/) });
  });

  it.each([
    ["there are only two", []],
    ["one has another message", [failing("third", "10m", "the image is missing")]],
    ["one has its name in place of a word", [failing("gpu", "10m", 'pods "gpu-0" is forbidden: exceeded quota: gpu')]],
    ["a newer one is ready", [failing("third", "10m"), widget("fourth", { created: "5m" }), widget("fifth")]],
    ["one of the same age is ready", [failing("third", "10m"), widget("fourth", { created: "30m" }), widget("fifth")]],
  ])("are not quoted if %s", async (_, more) => {
    const { finding, observations } = await rowOf(...others, ...more);
    expect([finding, observations]).toEqual([null, undefined]);
  });

  it("are not quoted if long messages differ only in the part that is cut", async () => {
    const causes = ["no region", "bad login", "no module"];
    const { finding, observations } = await rowOf(
      ...NAMES.map((name, at) => failing(name, "10m", wrapped(causes[at]))),
    );
    expect([finding, observations]).toEqual([null, undefined]);
  });

  it("are quoted without a credential, and choose no grant", async () => {
    const row = await rowOf(...three({ status: `ERROR, ${forbidden()} password=secret` }));
    expect(row.why).toMatch(/cannot create .* password=\*\*\*$/);
    expect(commandsOf(row)).toEqual(["kubectl -n shop describe widgets.example.com the-third-one"]);
  });

  it("can be silenced", async () => {
    const metadata = { annotations: { [annotationNames.silence]: `no-answer=${ahead("1h")}` } };
    expect((await rowOf(...three({ phase: "Failed" }, { metadata }))).finding?.silencedUntil).toBe(ahead("1h"));
  });

  it.each([
    [3, "warning"],
    [2, "info"],
  ])("in %i Warning Events give the operator %s, and are quoted", async (count, severity) => {
    const items = NAMES.slice(0, count).flatMap((name) => [
      widget(name, { created: "20m", status: undefined }),
      {
        apiVersion: "v1",
        kind: "Event",
        metadata: { namespace: "shop", name, uid: name },
        involvedObject: { kind: "Widget", namespace: "shop", name },
        type: "Warning",
        message: "login: password=secret",
        firstTimestamp: ago("20m"),
        lastTimestamp: ago("1m"),
      },
    ]);
    const report = await reportOf([widget("old"), ...items, ...operator(), pod()]);
    expect(widgetRow(report)?.status).toBe(severity);
    expect(widgetRow(report)?.why).not.toContain("login");
    const quoted = { message: expect.stringMatching(/: login: password=\*\*\*$/), state: "warning" };
    expect(report.failingObjects).toMatchObject(NAMES.slice(0, count).map(() => quoted));
  });
});
