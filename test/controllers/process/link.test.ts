import { describe, expect, it } from "vitest";
import { binding, clusterRole, grant } from "../roles.ts";
import { reportOf, changed, deployment, event, lease, maker, podOf, widget, WIDGETS } from "../small-dumps.ts";

const STATUS = "widgets/status";
const UNKNOWN = "not known";

async function rowOf(objects: readonly object[], object = widget("a")) {
  const { controllers } = await reportOf([object, ...objects]);
  const rows = controllers.filter(({ resources }) => resources.includes(WIDGETS));
  expect(rows).toHaveLength(1);
  return rows[0] as (typeof rows)[number];
}

/** The name of the workload, with a question mark if it is a guess. */
async function programOf(objects: readonly object[], object?: object): Promise<string> {
  const { workload } = await rowOf(objects, object);
  return workload ? `${workload.name}${workload.isGuess ? "?" : ""}` : UNKNOWN;
}

const [alpha, beta] = [deployment("alpha"), deployment("beta")];

describe("roles", () => {
  const aggregating = {
    rules: [],
    aggregationRule: { clusterRoleSelectors: [{ matchLabels: { "example.com/part": "true" } }] },
  };
  const part = (value: string): object =>
    clusterRole("part", STATUS, { metadata: { name: "part", uid: "part", labels: { "example.com/part": value } } });
  const withRule = (more: object): object[] => {
    const rule = { apiGroups: ["example.com"], resources: [STATUS], verbs: ["patch"], ...more };
    return [clusterRole("alpha", STATUS, { rules: [rule] }), binding("alpha", "alpha")];
  };

  it.each<[string, readonly object[], string]>([
    ["the status by name", grant("alpha", STATUS), "alpha"],
    ["only the type", grant("alpha", "widgets"), UNKNOWN],
    ["the status of another type", grant("alpha", "gadgets/status"), UNKNOWN],
    ["the status in another group", grant("alpha", STATUS, "example.org"), UNKNOWN],
    ["the whole group", grant("alpha", "*"), "alpha"],
    ["the whole group, and another the status", [...grant("alpha", "*"), ...grant("beta", STATUS)], "beta"],
    ["everything", grant("alpha", "*", "*"), UNKNOWN],
    ["only to read the status", withRule({ verbs: ["get"] }), UNKNOWN],
    ["the status of one object", withRule({ resourceNames: ["a"] }), UNKNOWN],
    ["an aggregated role", [clusterRole("all", "", aggregating), part("true"), binding("all", "alpha")], "alpha"],
    ["another aggregated role", [clusterRole("all", "", aggregating), part("no"), binding("all", "alpha")], UNKNOWN],
    ["a role that is missing", [binding("gone", "alpha")], UNKNOWN],
    [
      "the status through a group",
      [clusterRole("r", STATUS), binding("r", "", { kind: "Group", name: "system:serviceaccounts:ops" })],
      UNKNOWN,
    ],
    [
      "the status as a user",
      [clusterRole("r", STATUS), binding("r", "", { kind: "User", name: "system:serviceaccount:ops:alpha" })],
      "alpha",
    ],
    [
      "malformed rules",
      [clusterRole("r", STATUS, { rules: [null, 1, { verbs: "patch" }] }), binding("r", "alpha")],
      UNKNOWN,
    ],
  ])("that give alpha %s lead to: %#", async (_, roles, expected) => {
    expect(await programOf([alpha, beta, ...roles])).toBe(expected);
  });

  it("win against a name that spells the kind, and are shown", async () => {
    const row = await rowOf([alpha, deployment("widget-operator"), ...grant("alpha", STATUS)]);
    expect(row).toMatchObject({ name: "alpha", workload: { name: "alpha", isGuess: false } });
    expect(row.evidence).toContain(`This is its workload: it is allowed to write the status of ${WIDGETS}`);
  });

  it("are said to be missing in a dump without them", async () => {
    const { evidence } = await rowOf([deployment("widget-operator")]);
    expect(evidence).toContain("The workload is a guess: it is named after the kind Widget");
    expect(evidence).toContainEqual(expect.stringContaining("Roles were not read"));
  });
});

describe("two workloads with one account", () => {
  const both = [alpha, deployment("beta", { account: "alpha" }), ...grant("alpha", STATUS)];

  it("are named as candidates", async () => {
    const row = await rowOf(both);
    expect(row.workload).toBeNull();
    expect(row.evidence).toContain("Workload unknown: it may be Deployment ops/alpha or Deployment ops/beta");
  });

  it("are told apart by the Lease, or by the field manager", async () => {
    expect(await programOf([...both, lease("ops/86f835c3.vendor.io", podOf("beta"), "2s")])).toBe("beta");
    expect(await programOf(both, widget("a", { manager: "beta" }))).toBe("beta");
  });
});

const release = (name: string): object => ({
  annotations: { "meta.helm.sh/release-name": name, "meta.helm.sh/release-namespace": "ops" },
});

describe("without roles", () => {
  it.each([
    ["first", "alpha"],
    ["second", UNKNOWN],
  ])("a definition of the Helm release %s leads to: %s", async (name, expected) => {
    const definition = {
      apiVersion: "apiextensions.k8s.io/v1",
      kind: "CustomResourceDefinition",
      metadata: { name: WIDGETS, uid: WIDGETS, ...release(name) },
    };
    expect(await programOf([deployment("alpha", { metadata: release("first") }), beta, definition])).toBe(expected);
  });

  it.each([
    ["alpha", "alpha"],
    ["kubelet", UNKNOWN],
  ])("Events from %s lead to: %s", async (component, expected) => {
    const objects = [alpha, beta, event({ source: { component } })];
    expect(await programOf(objects, widget("a", changed("20m")))).toBe(expected);
  });

  it.each([
    ["widget-operator", "widget-operator?"],
    ["prod-widget-controller-manager", "prod-widget-controller-manager?"],
    ["widget-operator-4c1e9a7d2b3f", "widget-operator-4c1e9a7d2b3f?"],
    ["widget", UNKNOWN],
    ["widget-ui", UNKNOWN],
    ["widgetsmith-operator", UNKNOWN],
    ["widget-operator-webhook", UNKNOWN],
    ["controller-manager", UNKNOWN],
  ])("the name %s leads to: %s", async (name, expected) => {
    expect(await programOf([deployment(name)])).toBe(expected);
  });

  it("names that spell the kind and the group in different workloads decide nothing", async () => {
    expect(await programOf([deployment("example-manager")])).toBe("example-manager?");
    expect(await programOf([deployment("example-manager"), deployment("widget-controller")])).toBe(UNKNOWN);
  });

  it("a DaemonSet is a workload too", async () => {
    const daemonSet = maker("apps/v1", "DaemonSet")("widget-manager", { status: { numberReady: 1 } });
    expect((await rowOf([daemonSet])).workload).toMatchObject({ kind: "DaemonSet", name: "widget-manager" });
  });
});

const ownedBy = (kind: string): object => ({
  ownerReferences: [{ apiVersion: "example.com/v1", kind, name: "a", uid: "Widget-a", controller: true }],
});

describe("a workload that may write the status", () => {
  it.each<[string, object, string]>([
    ["a Widget owns it", ownedBy("Widget"), UNKNOWN],
    ["another type owns it", ownedBy("Installation"), "alpha"],
    ["it is Stalewatch", { labels: { "app.kubernetes.io/name": "stalewatch" } }, UNKNOWN],
    ["it is another program", { labels: { "app.kubernetes.io/name": "alpha" } }, "alpha"],
  ])("if %s", async (_, metadata, expected) => {
    expect(await programOf([deployment("alpha", { metadata }), ...grant("alpha", STATUS)])).toBe(expected);
  });
});

it("one operator has one row, which keeps the names of its field managers", async () => {
  const gadget = maker("tools.example.org/v1", "Gadget", { status: { observedGeneration: 1 }, manager: "gadgetd" });
  const roles = [
    ...grant("alpha", STATUS),
    clusterRole("more", "*", {}, "tools.example.org"),
    binding("more", "alpha"),
  ];
  const row = await rowOf([alpha, gadget("a"), ...roles]);
  expect(row).toMatchObject({ name: "alpha", program: "alpha", resources: ["gadgets.tools.example.org", WIDGETS] });
  expect(row.aliases).toEqual(expect.arrayContaining(["gadgetd", "example.com"]));
});

it("a guess stays a guess in the row of a program that is known", async () => {
  const gadget = maker("example.org/v1", "Gadget", { status: { observedGeneration: 1 } });
  const roles = grant("widget-operator", "gadgets/status", "example.org");
  const { evidence } = await rowOf([deployment("widget-operator"), gadget("a"), ...roles]);
  expect(evidence).toContain(`Judging by its name alone, it also reconciles ${WIDGETS}`);
});
