// Who is advised which permission. The operator is in the namespace `ops`, and a tenant controls the namespace `shop`.
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { dangerOf } from "../../../src/controllers/causes/permissions.ts";
import type { ControllerView } from "../../../src/controllers/index.ts";
import { commandsOf, inspected, logOf, operator, pod } from "../inspected.ts";
import { binding, clusterRole, grant } from "../roles.ts";
import { ago, reportOf, changed, condition, deployment, event, lease, podOf, READY, widget } from "../small-dumps.ts";

const ACCOUNT = "ops:widget-operator";
const manager = "widget-operator";

interface Request {
  readonly account?: string;
  readonly verb?: string;
  readonly resource?: string;
  readonly group?: string;
  /** Empty for the whole cluster. */
  readonly namespace?: string;
}

function refusal(request: Request = {}): string {
  const { account = ACCOUNT, verb = "create", resource = "configmaps", group = "", namespace = "shop" } = request;
  const scope = namespace === "" ? "at the cluster scope" : `in the namespace "${namespace}"`;
  return `User "system:serviceaccount:${account}" cannot ${verb} resource "${resource}" in API group "${group}" ${scope}`;
}

function failing(message: string, metadata: object = {}, spec: object = {}): object {
  const conditions = [{ ...condition("Ready", "False", "10m", "Failed"), message }];
  return widget("a", { manager, metadata, spec, created: "10m", status: { ...READY, conditions } });
}

function warning(message: string, { namespace = "shop", component = manager } = {}): object {
  const times = { firstTimestamp: ago("9m"), lastTimestamp: ago("1m") };
  return event({ type: "Warning", source: { component }, message, ...times }, namespace);
}

function roleBinding(namespace: string, account: string, home: string): readonly object[] {
  const metadata = { name: account, namespace, uid: `${namespace}-${account}` };
  const bound = { ...binding("local", account, { namespace: home }), kind: "RoleBinding", metadata };
  return [clusterRole("local", "widgets/status"), bound];
}

const WAITING = ["a", "b"].map((name) => widget(name, { ...changed("20m"), manager }));
const BY_ROLE = operator();
const BY_NAME = [deployment("widget-operator")];
const BY_ROLE_BINDING = [...BY_NAME, ...roleBinding("shop", "widget-operator", "ops")];

const watchError = (request: Request): string => `"Failed to watch" err=${refusal({ verb: "list", ...request })}`;
const reconcileError = (text: string): string => `"Reconciler error" err=${JSON.stringify(text)}`;

function leaseError(namespace: string, verb = "get"): string {
  const request = { verb, resource: "leases", group: "coordination.k8s.io", namespace };
  return `error retrieving resource lock ${namespace}/widgets: ${refusal(request)}`;
}

const RULE = "rule as text";
const NOTHING = "nothing";

/** The place of the role that a command creates, or else `RULE` or `NOTHING`. */
function adviceIn(row: ControllerView | undefined): string {
  expect(row?.finding?.cause).toBe("forbidden");
  const steps = JSON.stringify(row?.finding?.next);
  if (steps.includes("create clusterrole")) return "cluster";
  return /-n (\S+) create role /.exec(steps)?.[1] ?? (steps.includes("apiGroups") ? RULE : NOTHING);
}

async function rowOf(items: readonly object[], profiles: Parameters<typeof reportOf>[1] = []) {
  return (await reportOf(items, profiles)).controllers.find(({ finding }) => finding);
}

function withLog(items: readonly object[], line: string): Promise<ControllerView> {
  return inspected([...items, pod()], { log: logOf(["1m", line]) });
}

describe.each([
  ["a condition", (message: string) => [failing(message)]],
  ["an Event", (message: string) => [failing("invalid URL"), warning(message)]],
])("a refusal in %s", (source, objectsWith) => {
  it("is quoted with its source", async () => {
    const row = await rowOf([...objectsWith(refusal()), ...BY_ROLE]);
    expect(row?.why).toContain(`: ${source} says that ServiceAccount ops/widget-operator lacks the permission`);
  });

  it.each([
    ["a role", "shop", "shop", BY_ROLE],
    ["a role", "ops", RULE, BY_ROLE],
    ["a role", "", RULE, BY_ROLE],
    ["a RoleBinding", "shop", "shop", BY_ROLE_BINDING],
    ["a RoleBinding", "ops", NOTHING, BY_ROLE_BINDING],
    [
      "a RoleBinding, next to a ClusterRoleBinding",
      "shop",
      NOTHING,
      [...BY_ROLE_BINDING, ...grant("x", "widgets/status")],
    ],
    ["a name", "shop", NOTHING, BY_NAME],
    ["a name", "ops", NOTHING, BY_NAME],
    ["nothing", "shop", NOTHING, []],
  ])("of an account that %s links, for the namespace %j: %s", async (_, namespace, advice, program) => {
    expect(adviceIn(await rowOf([...objectsWith(refusal({ namespace })), ...program]))).toBe(advice);
  });

  it("gives a rule for Secrets as text, and says why", async () => {
    const row = await rowOf([...objectsWith(refusal({ verb: "list", resource: "secrets" })), ...BY_ROLE]);
    expect(adviceIn(row)).toBe(RULE);
    expect(row?.finding?.next[1]?.text).toMatch(/\["secrets"\], verbs: \["list", "watch"\].* Be careful: Secrets hold/);
  });

  it("gets the command for the cluster if the log confirms it", async () => {
    const request = { verb: "list", namespace: "" };
    const row = await withLog([...objectsWith(refusal(request)), ...BY_ROLE], watchError(request));
    expect(adviceIn(row)).toBe("cluster");
    expect(row.why).toMatch(/^It cannot reconcile Widget shop\/a: its log says that [^:]+$/);
  });
});

it.each(["", "shop"])("prints no command for a cluster-scoped object, and the namespace %j", async (namespace) => {
  expect(adviceIn(await rowOf([failing(refusal({ namespace }), { namespace: undefined }), ...BY_ROLE]))).toBe(RULE);
});

it("ignores an Event about an object of another namespace", async () => {
  expect(await rowOf([failing("invalid URL"), warning(refusal(), { namespace: "web" }), ...BY_ROLE])).toBeUndefined();
});

it("does not let the source of an Event choose between two accounts with a role", async () => {
  const programs = ["alpha", "beta"].flatMap((name) => [deployment(name), ...grant(name, "widgets/status")]);
  const waiting = ["a", "b"].map((name) => widget(name, changed("20m")));
  const row = await rowOf([...waiting, ...programs, warning(refusal({ account: "ops:beta" }), { component: "beta" })]);
  expect(row?.workload?.name).toBe("beta");
  expect(adviceIn(row)).toBe(NOTHING);
});

it.each([
  ["ops/widget-operator", "tenant", "shop"],
  ["*/widget-operator", "tenant", NOTHING],
  ["widget-operator", "tenant", NOTHING],
  ["widget-operator", undefined, "shop"],
])("without roles, a profile with the workload %s and a namesake in %s gives: %s", async (workload, other, advice) => {
  const profile = { group: "example.com", resource: "widgets", workload };
  const namesake = other === undefined ? [] : [deployment("widget-operator", { namespace: other })];
  expect(adviceIn(await rowOf([failing(refusal()), ...BY_NAME, ...namesake], [profile]))).toBe(advice);
});

describe("a refusal in the log", () => {
  it.each([
    ["a role", watchError({ namespace: "" }), "cluster", BY_ROLE],
    ["a role", watchError({ namespace: "", resource: "secrets" }), RULE, BY_ROLE],
    ["a role", watchError({ namespace: "", verb: "delete" }), RULE, BY_ROLE],
    ["a role", reconcileError(watchError({ namespace: "" })), RULE, BY_ROLE],
    ["a role", reconcileError(refusal()), "shop", BY_ROLE],
    ["a role", reconcileError(refusal({ namespace: "kube-system" })), RULE, BY_ROLE],
    ["a role", leaseError("kube-system"), "kube-system", BY_ROLE],
    ["a RoleBinding", watchError({ namespace: "ops" }), "ops", BY_ROLE_BINDING],
    ["a RoleBinding", watchError({ namespace: "" }), NOTHING, BY_ROLE_BINDING],
    ["a name", watchError({ namespace: "ops" }), "ops", BY_NAME],
    ["a name", watchError({ namespace: "ops", resource: "secrets" }), RULE, BY_NAME],
    ["a name", watchError({ namespace: "shop" }), NOTHING, BY_NAME],
    ["a name", watchError({ namespace: "" }), NOTHING, BY_NAME],
  ])("of an account that %s links, %s: %s", async (_, line, advice, program) => {
    expect(adviceIn(await withLog([...WAITING, ...program], line))).toBe(advice);
  });

  it.each(["get", "create", "update"])("to %s a Lease gives all that an election needs", async (verb) => {
    const row = await withLog([...WAITING, ...BY_NAME], leaseError("ops", verb));
    expect(commandsOf(row)[1]).toContain("=leases.coordination.k8s.io --verb=get --verb=create --verb=update && ");
  });
});

const RBAC = "rbac.authorization.k8s.io";
const ORDINARY: readonly (readonly [verb: string, resource: string, group: string])[] = [
  ["create", "configmaps", ""],
  ["list", "namespaces", ""],
  ["create", "jobs", "batch"],
  ["update", "widgets/status", "example.com"],
  ["update", "externalsecrets/finalizers", "external-secrets.io"],
];
const DANGEROUS: typeof ORDINARY = [
  ...[
    "secrets",
    "secret",
    "Secrets",
    "secrets.v1.",
    "secrets.",
    "pods,secrets",
    "*",
    "sa",
    "roles",
    "a;b",
    "$(id)",
  ].map((resource) => ["get", resource, ""] as const),
  ...["pods/exec", "pods/attach", "pods/ephemeralcontainers", "pods/*", "serviceaccounts/token", "nodes/proxy"].map(
    (resource) => ["create", resource, ""] as const,
  ),
  ...["impersonate", "escalate", "bind", "*", "get,bind"].map((verb) => [verb, "serviceaccounts", ""] as const),
  ...[RBAC, "rbac", "r", `v1.${RBAC}`, "*"].map((group) => ["create", "rolebindings", group] as const),
  ["get", "pods", "x,secrets"],
  ["create", "csr", "cert"],
  ["create", "tokenreviews", "authentication.k8s.io"],
  ["patch", "namespaces", ""],
  ["delete", "resourcequotas", ""],
];

const danger = (verb: string, resource: string, group: string): string | undefined =>
  dangerOf({ cause: "forbidden", account: "ops/widget-operator", verb, resource, group });

describe("a permission", () => {
  it.each(ORDINARY)("to %s %s in %j is ordinary", (verb, resource, group) => {
    expect(danger(verb, resource, group)).toBeUndefined();
  });

  it.each(DANGEROUS)("to %s %s in %j gets no command", (verb, resource, group) => {
    expect(danger(verb, resource, group)).toBeTypeOf("string");
  });
});

const likely = <T>(usual: T, ...others: readonly T[]): fc.Arbitrary<T> =>
  fc.oneof(fc.constant(usual), fc.constantFrom(...others));

describe("whatever a tenant writes", () => {
  const anyText = fc
    .record({
      before: likely("", "Failed to watch: ", "error retrieving resource lock: ", "'; id #"),
      account: likely(ACCOUNT, "shop:default", "shop:widget-operator", "shop-test:default"),
      namespace: likely("shop", "", "ops", "kube-system", "shop --all-namespaces"),
      permission: fc.oneof(fc.constantFrom(...ORDINARY), fc.constantFrom(...DANGEROUS)),
      after: fc.string({ maxLength: 8 }),
    })
    .map(({ before, permission: [verb, resource, group], after, ...request }) => {
      return before + refusal({ ...request, verb, resource, group }) + after;
    });
  const anyName = likely("widget-operator", "widgets", "example", "web");
  const scenes = fc.record({
    hasRoles: likely(true, false, true),
    texts: fc.record({ condition: fc.option(anyText, { freq: 2 }), event: anyText, spec: anyText }),
    name: anyName,
    component: anyName,
    account: fc.constantFrom("default", "widget-operator"),
    hasLease: likely(false, true, false),
    isBound: likely(false, true, false),
  });
  const GRANT =
    /^kubectl -n shop create role ([\w.-]+) --resource=([\w./-]+)(?: --verb=[a-z]+)+ && kubectl -n shop create rolebinding \1 --role=\1 --serviceaccount=ops:widget-operator$/;
  const TYPES = ORDINARY.map(([, resource, group]) => resource.replace(/^\w+/, group ? `$&.${group}` : "$&"));

  it("a grant is for the operator's account, an ordinary permission and the namespace of the object", async () => {
    let grants = 0;
    const property = fc.property(scenes, async ({ hasRoles, texts, name, component, account, ...scene }) => {
      const annotations = {
        "meta.helm.sh/release-name": name,
        "meta.helm.sh/release-namespace": "ops",
        note: texts.spec,
      };
      const items = [
        failing(texts.condition ?? "invalid URL", { annotations }, { url: texts.spec }),
        warning(texts.event, { component }),
        deployment(name, { namespace: "shop", account, metadata: { annotations } }),
        ...(scene.hasLease ? [lease("shop/1.example.com", podOf(name), "1s")] : []),
        ...(hasRoles ? BY_ROLE : [deployment("keeper", { account: "widget-operator" })]),
        ...(hasRoles && scene.isBound ? roleBinding("shop", account, "shop") : []),
      ];
      // The operator repeats the spec in its log.
      const logged = hasRoles ? [await withLog(items, reconcileError(texts.spec))] : [];
      for (const row of [...(await reportOf(items)).controllers, ...logged]) {
        const hasRule = JSON.stringify(row.finding).includes("apiGroups");
        if (hasRule) expect(row.why).toContain("ServiceAccount ops/widget-operator lacks");
        for (const command of commandsOf(row).filter((one) => one.includes("rolebinding "))) {
          if (command.startsWith("kubectl auth can-i ")) continue;
          expect(command).toMatch(GRANT);
          expect(TYPES).toContain(GRANT.exec(command)?.[2]);
          grants += 1;
        }
      }
    });
    await fc.assert(property, { numRuns: 100 });
    expect(grants).toBeGreaterThan(5);
  });
});
