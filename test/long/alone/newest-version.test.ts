import { join } from "node:path";
import { afterAll, test, vi } from "vitest";
import { buildCache, clusterTools, describeReal } from "../../real/harness/index.ts";
import { realSuites } from "../../real/harness/projects.ts";
import { expectToPass } from "./other-suites.ts";

describeReal("the newest Kubernetes", [...clusterTools, "kubectl"], () => {
  afterAll(() => void vi.unstubAllEnvs());

  test("passes the suites of test/real that need a control plane or kubectl", async () => {
    vi.stubEnv("KUBEBUILDER_ASSETS", join(buildCache, "bin"));
    await expectToPass("real", realSuites(/\bclusterTools\b|"kubectl"/));
  });

  test("passes the suites of the commands on a real node", async () => {
    vi.stubEnv("KUBEBUILDER_ASSETS", join(buildCache, "bin"));
    await expectToPass("real", ["node/failed-jobs", "node/report-cronjob", "node/sidecar", "node/wait"]);
  });
});
