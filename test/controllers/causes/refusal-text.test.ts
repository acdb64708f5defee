// What a finding says about a refusal, and which steps it gives. grant.test.ts tests the advice from a dump.
import { describe, expect, it } from "vitest";
import type { CauseText } from "../../../src/controllers/causes/cause-text.ts";
import { adviseGrant } from "../../../src/controllers/causes/grant.ts";
import { dangerOf } from "../../../src/controllers/causes/permissions.ts";
import { describeWebhook, explainReports } from "../../../src/controllers/causes/refusal-text.ts";
import type { RefusalReport } from "../../../src/controllers/causes/report.ts";
import type { ApiRefusal, FailedWebhook, RbacDenial } from "../../../src/cluster/profiles/index.ts";
import { commandsOf, denial, processOf, RESTART, UNSERVED, WEBHOOK } from "./facts.ts";

/** By default, from a condition of an object in the namespace `shop`. */
function report<R extends ApiRefusal>(refusal: R, fields: object = {}): RefusalReport<R> {
  return { refusal, source: "condition", namespace: "shop", ...fields };
}

const explain = (...reports: [RefusalReport, ...RefusalReport[]]): CauseText => explainReports(reports, processOf());

describe("a missing permission", () => {
  const SAYS = "a condition says that ServiceAccount ops/widget-operator lacks the permission to";
  const AS = "--as=system:serviceaccount:ops:widget-operator";

  it.each([
    [{}, "create configmaps in namespace shop", `create configmaps ${AS} -n shop`],
    [{ namespace: undefined }, "create configmaps", `create configmaps ${AS} --all-namespaces`],
    [
      { resource: "widgets/status", group: "example.com" },
      "create widgets.example.com/status in namespace shop",
      `create widgets.example.com ${AS} --subresource=status -n shop`,
    ],
  ])("%j is named, checked first, and followed by a restart", (fields, text, check) => {
    const explanation = explain(report(denial(fields)));
    expect(explanation).toMatchObject({ cause: "forbidden", text: `${SAYS} ${text}` });
    expect([commandsOf(explanation)[0], commandsOf(explanation).at(-1)]).toEqual([
      `kubectl auth can-i ${check}`,
      RESTART,
    ]);
  });

  it.each([
    [{}, " and elsewhere"],
    [{ account: "ops/other" }, ""],
    [{ verb: "delete" }, ""],
    [{ resource: "pods" }, ""],
    [{ group: "example.com" }, ""],
  ])("with a second report for another namespace and %j, ends in %j", (fields, end) => {
    const { text } = explain(report(denial()), report(WEBHOOK), report(denial({ namespace: "web", ...fields })));
    expect(text).toBe(`${SAYS} create configmaps in namespace shop${end}`);
  });
});

describe("the advice to grant a permission", () => {
  const log = { source: "log" };
  const inOps = denial({ namespace: "ops" });
  const everywhere = denial({ namespace: undefined });

  it.each<[string, string, string, RefusalReport<RbacDenial>, string]>([
    ["for the namespace of the object", "command", "cluster", report(denial()), "Add this rule"],
    ["for another namespace", "rule", "cluster", report(inOps), "a user may have put this error into a condition"],
    [
      "for a cluster-scoped object",
      "rule",
      "cluster",
      report(everywhere, { namespace: undefined }),
      "a user may have put this error",
    ],
    [
      "from a log, for the cluster",
      "rule",
      "cluster",
      report(everywhere, log),
      "a user may have put this error into the log",
    ],
    [
      "from a client, for the cluster",
      "command",
      "cluster",
      report(everywhere, { ...log, isOfClient: true }),
      "Add this rule",
    ],
    ["for another account", "nothing", "cluster", report(denial({ account: "ops/other" })), "only a condition links"],
    ["for the namespace of the object", "command", "namespace", report(denial()), "Add this rule"],
    ["for another namespace", "nothing", "namespace", report(inOps), "only a RoleBinding links"],
    [
      "for a cluster-scoped object",
      "nothing",
      "namespace",
      report(everywhere, { namespace: undefined }),
      "only a RoleBinding links",
    ],
    ["for the namespace of the object", "nothing", "name", report(denial()), "only a name links"],
    [
      "from a client, for its own namespace",
      "command",
      "name",
      report(inOps, { ...log, isOfClient: true }),
      "Add this rule",
    ],
    ["from a log, for the namespace of the object", "nothing", "name", report(denial(), log), "only a name links"],
    ["from the roles", "rule", "name", report(denial(), { source: "roles" }), "may have removed the rule on purpose"],
  ])("%s gives %s if the proof of the account is %s", (_, gives, proof, one, text) => {
    const advice = adviseGrant([one], processOf({ proof }));
    expect([advice.gives, advice.steps[0]?.text]).toEqual([gives, expect.stringContaining(text)]);
  });

  it("follows the first report that justifies the most", () => {
    const nothing = report(denial({ account: "ops/other" }));
    const [rule, command] = [report(inOps), report(denial())];
    expect(adviseGrant([nothing, rule, command, { ...command }], processOf()).report).toBe(command);
    expect(adviseGrant([nothing, rule, { ...rule }], processOf()).report).toBe(rule);
  });

  const lease = { verb: "get", resource: "leases", group: "coordination.k8s.io" };

  it.each([
    [{ verb: "watch" }, "condition", '["list", "watch"]'],
    [lease, "condition", '["get", "create", "update"]'],
    [{ ...lease, verb: "delete" }, "condition", '["delete"]'],
    [{ ...lease, namespace: undefined }, "condition", '["get"]'],
    [{ ...lease, group: "example.com" }, "condition", '["get"]'],
    [{ ...lease, resource: "leasecandidates" }, "condition", '["get"]'],
    [{ verb: "update" }, "roles", '["update", "patch"]'],
  ])("for %j from %s has the verbs %s", (fields, source, verbs) => {
    expect(adviseGrant([report(denial(fields), { source })], processOf()).steps[0]?.text).toContain(`verbs: ${verbs}}`);
  });

  it.each([
    ["get", "widgets,secrets", "example.com", "this is not the name of exactly one resource type"],
    ["get", "widgets", "example.com,", "this is not the name of exactly one resource type"],
    ["get", "secrets", "example.com", "Secrets hold credentials"],
    ["get", "widgets", "certificates", "this permission can be used to escalate privileges"],
    ["get", "clusterrolebindings", "example.com", "this permission can be used to escalate privileges"],
    ["get", "accesstokens", "example.com", "this permission can be used to escalate privileges"],
    ["bind", "widgets", "example.com", "this permission can be used to escalate privileges"],
    [
      "get",
      "widgets/exec",
      "example.com",
      "a subresource such as exec, token or proxy can run commands or return credentials",
    ],
    ["get", "cm", "", "kubectl may resolve this name to a different type"],
    ["patch", "nodes", "", "this permission can remove the restrictions on a namespace or a node"],
    ["get", "nodes", "", undefined],
    ["patch", "pods", "", undefined],
    ["patch", "widgets/scale", "example.com", undefined],
  ])("to %s %s in %j has the objection: %s", (verb, resource, group, objection) => {
    expect(dangerOf(denial({ verb, resource, group }))).toBe(objection);
  });
});

describe("another refusal", () => {
  it.each<[ApiRefusal, string, string]>([
    [{ cause: "denied", rule: "finalizers" }, "forbidden", "it is not allowed to set blockOwnerDeletion"],
    [{ cause: "denied", rule: "escalation" }, "forbidden", "it is not allowed to create a role or a binding"],
    [WEBHOOK, "webhook-failed", "the API server cannot call webhook check.example.com"],
    [UNSERVED, "type-not-served", "it needs gadgets.example.com"],
  ])("%j has the cause %s", (refusal, cause, text) => {
    expect(explain(report(refusal))).toMatchObject({
      cause,
      text: expect.stringContaining(`a condition says that ${text}`),
    });
  });

  it.each([
    ["the program was refused", true, "event", {}],
    ["a controller of Kubernetes was refused", false, "child", {}],
    ["the workload is not known", false, "event", { workload: undefined }],
  ])("advises a restart if %s: %s", (_, expected, source, process) => {
    expect(commandsOf(explainReports([report(WEBHOOK, { source })], processOf(process))).includes(RESTART)).toBe(
      expected,
    );
  });
});

describe("a failing webhook", () => {
  const service = "ops/hook";
  const ENDPOINTS = "kubectl -n ops get endpointslices -l kubernetes.io/service-name=hook";
  const FIND = expect.stringContaining("kubectl get mutatingwebhookconfigurations,validatingwebhookconfigurations ");

  it.each<[Partial<FailedWebhook>, string, readonly unknown[]]>([
    [{}, "", [FIND]],
    [{ service }, " of Service ops/hook", [ENDPOINTS, FIND]],
    [{ service, problem: "unreachable" }, " of Service ops/hook, because it does not respond", [ENDPOINTS, FIND]],
    [{ service, problem: "expired" }, " of Service ops/hook, because its certificate has expired", [FIND]],
    [{ service, problem: "certificate" }, " of Service ops/hook, because it does not trust its certificate", [FIND]],
  ])("with %j ends in %j, and has its endpoints checked only if they may be missing", (fields, end, commands) => {
    const described = describeWebhook({ ...WEBHOOK, ...fields });
    expect(described.text).toBe(`the API server cannot call webhook check.example.com${end}`);
    expect(commandsOf(described)).toEqual(commands);
  });

  it("is looked up in the CRDs if it converts", () => {
    expect(commandsOf(describeWebhook({ ...WEBHOOK, webhook: "conversion.example.com" }))).toEqual([
      expect.stringContaining("kubectl get crds "),
    ]);
  });
});
