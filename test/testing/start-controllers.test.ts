import { Controller, resources } from "stalewatch";
import { startControllers } from "stalewatch/testing";
import { expect, it } from "vitest";
import { sleep } from "../../src/library/base/index.ts";
import { TASKS, tasks } from "../race/controllers.ts";

it("runs a controller of a custom type that reads a Secret and writes a status", async () => {
  const controller = new Controller("task", {
    for: tasks,
    owns: [resources.secrets],
    async reconcile({ object, cached, write }) {
      const encoded = cached(resources.secrets).get("default/login")?.data?.["phase"] ?? "";
      await write.patchStatus(object, { phase: atob(encoded) });
    },
  });
  await using cluster = await startControllers({ controllers: [controller], types: [TASKS] });
  cluster.objects.create(resources.secrets, { metadata: { name: "login" }, data: { phase: btoa("Done") } });
  await cluster.settle({ advance: 1_000 });
  cluster.objects.create(tasks, { metadata: { name: "a" } });
  await cluster.settle({ advance: 1_000 });
  expect(cluster.objects.get(tasks, "default/a")?.status?.phase).toBe("Done");
});

it("lets a reconcile that is waiting for a timer finish when the test ends", async () => {
  let hasFinished = false;
  const reconcile = async (): Promise<undefined> => void (await sleep(cluster.clock, 5_000), (hasFinished = true));
  const cluster = await startControllers({ controllers: [new Controller("a", { for: resources.secrets, reconcile })] });
  cluster.objects.create(resources.secrets, { metadata: { name: "a" } });
  await cluster.settle({ advance: 1_000 });
  await cluster[Symbol.asyncDispose]();
  expect(hasFinished).toBe(true);
});
