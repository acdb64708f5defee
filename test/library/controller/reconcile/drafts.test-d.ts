import type { V1Container, V1Job, V1ObjectMeta } from "@kubernetes/client-node";
import { expectTypeOf, test } from "vitest";
import {
  type CronJob,
  type DeepReadonly,
  type Draft,
  type DraftOf,
  type Event,
  type Job,
  type Live,
  type Pod,
  type ReconcileContext,
  resources,
  setOwner,
  type Writer,
} from "stalewatch";
import { type Run, runs } from "../objects.ts";

declare const context: ReconcileContext<Run>;
declare const modelMeta: V1ObjectMeta;
declare const pod: Pod;
declare const job: V1Job;
const { write, object } = context;
const metadata = { name: "a" };

test("models of client-node are drafts", () => {
  expectTypeOf(write.create(resources.jobs, job)).resolves.toEqualTypeOf<Live<Job>>();
  expectTypeOf(write.apply(resources.jobs, job)).resolves.toEqualTypeOf<Live<Job>>();
  expectTypeOf(setOwner(job, object, runs)).toEqualTypeOf<Draft>();
});

test("only a typed draft rejects a misspelled field", () => {
  const run: DraftOf<Run> = { metadata, spec: object.spec };
  expectTypeOf(write.create(runs, run)).resolves.toEqualTypeOf<Live<Run>>();
  void write.create(runs, { metadata, spec: { aproved: true } });
  // @ts-expect-error misspelled
  void write.create(runs, { metadata, spec: { approved: true, aproved: true } } satisfies DraftOf<Run>);
  void write.create(resources.jobs, { metadata, spec: { template: {}, backoffLimit: 1 } } satisfies V1Job);
  // @ts-expect-error misspelled
  void write.create(resources.jobs, { metadata, spec: { template: {}, backofLimit: 1 } } satisfies V1Job);
  // @ts-expect-error misspelled
  void write.create(runs, { metadata: { name: "a", lables: {} } });
  // @ts-expect-error no metadata
  void write.create(runs, { spec: {} });
});

test("an implementation of Writer can rely on the metadata of a draft", () => {
  expectTypeOf<Parameters<Writer["create"]>[1]>().toEqualTypeOf<Draft>();
});

test("a typed draft takes values that have none of the fields that caches keep", () => {
  const name = "main";
  const requests = { name, resources: { requests: { cpu: "1" } }, lifecycle: { preStop: { sleep: { seconds: 5 } } } };
  const limits = { name, resources: { limits: { cpu: 2, "nvidia.com/gpu": 1 } } };
  const labeled = { labels: { app: "shop" } };
  const jobTemplate = { metadata: labeled, spec: { template: { metadata: labeled, spec: {} } } };
  const source = { host: "node-1" };
  expectTypeOf({ metadata, spec: { containers: [requests] } }).toExtend<DraftOf<Pod>>();
  expectTypeOf({ metadata, spec: { containers: [limits] } }).toExtend<DraftOf<Pod>>();
  expectTypeOf({ metadata, spec: { containers: [] as V1Container[] } }).toExtend<DraftOf<Pod>>();
  expectTypeOf({ metadata, spec: { jobTemplate } }).toExtend<DraftOf<CronJob>>();
  expectTypeOf({ metadata, spec: { jobTemplate: { metadata: modelMeta } } }).toExtend<DraftOf<CronJob>>();
  expectTypeOf({ metadata, involvedObject: {}, source }).toExtend<DraftOf<Event>>();
});

test("a limit of a cached pod is a string", () => {
  expectTypeOf(pod.spec.containers?.[0]?.resources?.limits?.["memory"]).toEqualTypeOf<string | undefined>();
});

test("a draft takes numbers only as the limits of a container, also inside another type", () => {
  type Runner = { spec: { template: Pod["spec"]; limits?: Record<string, string> } };
  const template = { containers: [{ name: "main", resources: { limits: { cpu: 2 } } }] };
  expectTypeOf({ metadata, spec: { template } }).toExtend<DraftOf<Runner>>();
  expectTypeOf({ metadata, spec: { template, limits: { cpu: 2 } } }).not.toExtend<DraftOf<Runner>>();
  expectTypeOf(pod).toExtend<Pick<DraftOf<Pod>, "spec">>();
});

test("the limits of a draft are a map", () => {
  const containers = [{ name: "main", resources: { limits: "1Gi" } }];
  expectTypeOf({ metadata, spec: { containers } }).not.toExtend<DraftOf<Pod>>();
});

test("an interface extends a draft, and a class implements it", () => {
  interface Manifest extends DraftOf<Pod> {
    readonly kind?: "Pod";
  }
  class Builder implements DraftOf<Pod> {
    readonly metadata = metadata;
    readonly spec = { containers: [{ name: "main", resources: { limits: { cpu: 2 } } }] };
  }
  expectTypeOf(new Builder()).toExtend<Manifest>();
  expectTypeOf<Manifest>().toExtend<DraftOf<Pod>>();
});

type Fields<T> = Pick<Draft, "metadata"> & DeepReadonly<Omit<T, "metadata" | "status">>;
interface ManifestOf<S> extends DraftOf<{ spec: S }> {
  readonly kind?: string;
}
const draftOf = <T>(fields: Fields<T>): DraftOf<T> => fields;
const fieldsOf = <T>(draft: DraftOf<T>): Fields<T> => draft;
const manifestOf = <S>(spec: DeepReadonly<S>): ManifestOf<S> => ({ metadata, spec });
const specOf = <S>(manifest: ManifestOf<S>): DeepReadonly<S> => manifest.spec;

test("generic code takes a draft for its read-only fields, and these for a draft", () => {
  expectTypeOf(fieldsOf<Run>(draftOf<Run>({ metadata, spec: object.spec })).spec).toEqualTypeOf(object.spec);
  expectTypeOf(specOf(manifestOf<Run["spec"]>(object.spec))).toEqualTypeOf(object.spec);
});
