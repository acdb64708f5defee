// .ci/run tests go/stalewatch with the oldest controller-runtime. The module of the real components has the newest.
import { execFile } from "node:child_process";
import { dirname, join } from "node:path";
import { promisify } from "node:util";
import { expect, test } from "vitest";
import { describeReal, requireTool } from "../../real/harness/index.ts";

const MODULE = join(import.meta.dirname, "../../../tools/real-components");

describeReal("go/stalewatch with the newest controller-runtime", ["etcd", "kube-apiserver"], () => {
  test.each([
    ["passes its tests", "stalewatch.dev/go/stalewatch"],
    ["keeps nothing of a million objects", "stalewatch.dev/go/stalewatch/cost"],
    ["works beside cacheversions.go", "./cmd/job-operator"],
  ])("%s", async (_, name) => {
    const env = { ...process.env, KUBEBUILDER_ASSETS: dirname(requireTool("kube-apiserver")) };
    // build-tools.sh has compiled the dependencies with this flag.
    const args = ["test", "-gcflags=all=-dwarf=false", "-vet=off", "-count=1", name];
    const { stdout } = await promisify(execFile)("go", args, { cwd: MODULE, env }).catch((error) => error);
    expect(stdout).toMatch(/^ok\s+\S+\s+[\d.]+s\n$/);
  });
});
