import { test } from "vitest";
import { expectOneJob } from "./client-node-versions.ts";
import { InstalledPackage } from "../../real/installed-package.ts";

test("a controller on client-node 0.17 waits for its own writes", async () => {
  await using installed = await InstalledPackage.create("client-node-0@npm:@kubernetes/client-node@0.17.0");
  for (const format of ["mjs", "cjs"] as const)
    await expectOneJob(installed, { clientNode: "client-node-0", promClient: "prom-client", format });
});
