import type { V1Job } from "@kubernetes/client-node";
import { expectTypeOf, test } from "vitest";
import {
  type Draft,
  type DraftOf,
  type Job,
  type Live,
  type ReconcileContext,
  resources,
  setOwner,
  type Writer,
} from "stalewatch";
import { type Run, runs } from "./objects.ts";

declare const context: ReconcileContext<Run>;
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
