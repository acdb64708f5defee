import { expect, it } from "vitest";
import { settingThatExcludes } from "../../../src/controllers/process/scope.ts";
import { workloadFactsIn } from "../../../src/cluster/profiles/workload-facts.ts";
import { linkedIn } from "../linked.ts";
import { deployment, widget } from "../small-dumps.ts";

const args = (...texts: readonly string[]): object => ({ args: texts });
const env = (name: string, value: string): object => ({ env: [{ name, value }] });
const field = (name: string, fieldPath: string): object => ({
  env: [{ name, valueFrom: { fieldRef: { fieldPath } } }],
});

function operator(container: object, namespace = "ops"): Record<string, unknown> {
  const metadata = { annotations: { "olm.targetNamespaces": "a,b" } };
  const spec = { replicas: 1, template: { metadata, spec: { containers: [{ name: "proxy" }, container] } } };
  return { ...deployment("alpha", { namespace }), spec };
}

it.each([
  [args("--namespaced"), "--namespaced ops"],
  [args("--namespaced=false"), undefined],
  [args("--namespaced", "--managed-namespace", "a"), "--managed-namespace a"],
  [args("--watch-all-namespaces=false"), "--watch-all-namespaces=false ops"],
  [args("--watch-all-namespaces=true"), undefined],
  [args("--namespace=a"), "--namespace a"],
  [args("--namespace=ops"), "--namespace ops, perhaps"],
  [args("--leader-election-namespace=a"), undefined],
  [args("--namespaces", "a, b"), "--namespaces a,b"],
  [args("--deny-namespaces", "a, b"), undefined],
  [args("--watch-namespace=a", "--watch-namespace=b"), "--watch-namespace a,b"],
  [args("--watch-namespace=a", "--watch-namespace="), undefined],
  [args("--watch-namespace-selector=a"), undefined],
  [{ command: ["sh", "-c", "kopf run -n 'ops' main.py"] }, "-n ops"],
  [{ command: ["sh", "-c", "kopf run -n 'ops-*' main.py"] }, undefined],
  [{ command: ["sh", "-c", "tail -n 10 namespace"] }, undefined],
  [{ ...args("--watch-namespace=$(OWN)"), ...field("OWN", "metadata.namespace") }, "--watch-namespace ops"],
  [{ ...args("--watch-namespace=$(OTHER)"), ...field("OWN", "metadata.namespace") }, undefined],
  [field("WATCH_NAMESPACE", "metadata.namespace"), "WATCH_NAMESPACE ops"],
  [field("POD_NAMESPACE", "metadata.namespace"), undefined],
  [field("WATCH_NAMESPACE", "metadata.annotations['olm.targetNamespaces']"), "WATCH_NAMESPACE a,b"],
  [env("ALPHA_WATCH_NAMESPACES", "a"), "ALPHA_WATCH_NAMESPACES a"],
  [env("NO_WATCH_NAMESPACES", "a"), undefined],
  [env("STRIMZI_NAMESPACE", "a"), "STRIMZI_NAMESPACE a"],
  [env("STRIMZI_NAMESPACE", "*"), undefined],
  [env("WATCH_NAMESPACE", ""), undefined],
  [env("WATCH_NAMESPACE", "a,Pa$$word"), undefined],
  [{ env: [{ name: "WATCH_NAMESPACE", valueFrom: { configMapKeyRef: { name: "a", key: "b" } } }] }, undefined],
  [{ args: 7, env: [null, { name: "WATCH_NAMESPACE", value: {} }] }, undefined],
])("%j gives the scope %s", (container, expected) => {
  const { scope } = workloadFactsIn(operator(container));
  expect(scope && `${scope.setting} ${scope.namespaces.join()}${scope.isAmbiguous ? ", perhaps" : ""}`).toBe(expected);
});

const limited = operator(args("--namespaced", "--token=hunter2"));

it.each([
  ["another namespace", [limited], "shop", { setting: "--namespaced", namespaces: ["ops"] }],
  ["its own namespace", [limited], "ops", undefined],
  ["a cluster-scoped object", [limited], "", undefined],
  ["the namespace of a second instance", [limited, operator(args("--namespaced"), "shop")], "shop", undefined],
])("names the setting that excludes %s, if there is one", (_, workloads, namespace, expected) => {
  const { process } = linkedIn([widget("a", { manager: "alpha" }), ...workloads]);
  expect(settingThatExcludes(process, namespace)).toEqual(expected);
});
