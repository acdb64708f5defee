import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { parseAllDocuments } from "yaml";
import { attributeOf, type FlagTable, nameOf } from "../../src/cli/flags/definition.ts";
import { runFlags } from "../../src/cli/flags/run.ts";
import { readSettings } from "../../src/cli/flags/settings.ts";
import { builtInProfiles } from "../../src/cluster/profiles/index.ts";

interface Manifest {
  readonly kind: string;
  readonly rules?: readonly {
    readonly apiGroups?: readonly string[];
    readonly resources?: readonly string[];
    readonly verbs: readonly string[];
  }[];
  readonly spec?: {
    readonly template?: { readonly spec: { readonly containers: readonly { readonly args: string[] }[] } };
  };
}

const text = readFileSync(join(import.meta.dirname, "../../deploy/stalewatch.yaml"), "utf8");
const manifests = parseAllDocuments(text).map((document) => document.toJS() as Manifest);

it("grants only list, watch, reviews and the state's ConfigMap, and neither Secrets nor wildcards", () => {
  const rules = manifests.flatMap(({ rules: own = [] }) => own).filter(({ resources }) => resources !== undefined);
  expect(rules.length).toBeGreaterThan(3);
  const state = { apiGroups: [""], resources: ["configmaps"], resourceNames: ["stalewatch-state"] };
  expect(rules.filter(({ resources }) => resources?.includes("configmaps"))).toEqual([
    { ...state, verbs: ["get", "update"] },
  ]);
  const reads = rules.filter(({ resources = [] }) => !resources.every((each) => /reviews$|^configmaps$/.test(each)));
  expect(new Set(reads.flatMap(({ verbs }) => verbs))).toEqual(new Set(["list", "watch"]));
  const words = rules.flatMap(({ apiGroups = [], resources = [] }) => [...apiGroups, ...resources]);
  expect(words.filter((word) => /\*|^secrets/.test(word))).toEqual([]);
});

it("lets the sidecar watch the types of its checks, of the built-in profiles and of the usual controllers, and no others", () => {
  const watched = manifests
    .flatMap(({ rules = [] }) => rules)
    .filter(({ verbs }) => verbs.includes("list") && verbs.includes("watch"))
    .flatMap(({ apiGroups = [], resources = [] }) =>
      apiGroups.flatMap((group) => resources.map((resource) => `${group}/${resource}`)),
    );
  const ofChecks = ["batch/jobs", "batch/cronjobs", "/pods", "coordination.k8s.io/leases", "kueue.x-k8s.io/workloads"];
  const profiled = builtInProfiles.map(({ group, resource }) => `${group}/${resource}`);
  const usual = [
    "apps/replicasets",
    "autoscaling/horizontalpodautoscalers",
    "/persistentvolumeclaims",
    "/namespaces",
    "source.toolkit.fluxcd.io/helmcharts",
    "source.toolkit.fluxcd.io/buckets",
    "kueue.x-k8s.io/clusterqueues",
    "kueue.x-k8s.io/localqueues",
  ];
  expect(new Set(watched)).toEqual(new Set([...ofChecks, ...profiled, ...usual]));
});

it("runs the sidecar with valid flags", async () => {
  const names = Object.values(runFlags as FlagTable).map(nameOf);
  const args = manifests.flatMap(
    ({ spec }) => spec?.template?.spec.containers.flatMap((each) => each.args.slice(1)) ?? [],
  );
  const options = Object.fromEntries(
    args.map((arg) => {
      const [name = "", value = "true"] = arg.slice(2).split("=");
      expect(names).toContain(name);
      return [attributeOf(name), value];
    }),
  );
  await expect(readSettings(runFlags, { options, env: {} })).resolves.toBeDefined();
});
