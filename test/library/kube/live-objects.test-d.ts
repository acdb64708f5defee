import { expectTypeOf, test } from "vitest";
import type { Job, KubeClient, Live } from "../../../src/library/kube/index.ts";

test("live objects have their own type", () => {
  expectTypeOf<Parameters<typeof KubeClient.prototype.update<Job>>[1]>().toEqualTypeOf<Live<Job>>();
  expectTypeOf<Job>().not.toExtend<Live<Job>>();
  expectTypeOf<Live<Job>>().toExtend<Job>();
  expectTypeOf<Awaited<ReturnType<typeof KubeClient.prototype.get<Job>>>>().toEqualTypeOf<Live<Job>>();
});
