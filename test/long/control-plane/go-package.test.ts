// .ci/run tests go/stalewatch with the oldest controller-runtime. The module of the real components has the newest.
import { execFile } from "node:child_process";
import { dirname, join } from "node:path";
import { promisify } from "node:util";
import { expect, test } from "vitest";
import { describeReal, requireTool } from "../../real/harness/index.ts";

const MODULE = join(import.meta.dirname, "../../../tools/real-components");
// build-tools.sh has compiled the dependencies with this flag.
const TOOL_FLAGS = ["-gcflags=all=-dwarf=false"];
// check-go.sh has compiled the standard library with these.
const RACE_FLAGS = ["-race", "-gcflags=all=-N -l -dwarf=false"];

describeReal("go/stalewatch with the newest controller-runtime", ["etcd", "kube-apiserver"], () => {
  test.each([
    ["passes its tests with the race detector", "stalewatch.dev/go/stalewatch", RACE_FLAGS],
    ["passes those of its parts", "stalewatch.dev/go/stalewatch/internal/...", RACE_FLAGS],
    ["keeps nothing of a million objects", "stalewatch.dev/go/stalewatch/cost", TOOL_FLAGS],
    ["works beside cacheversions.go", "./cmd/job-operator", TOOL_FLAGS],
  ])("%s", async (_, name, flags) => {
    const env = { ...process.env, KUBEBUILDER_ASSETS: dirname(requireTool("kube-apiserver")) };
    const args = ["test", ...flags, "-vet=off", "-count=1", name];
    const { stdout } = await promisify(execFile)("go", args, { cwd: MODULE, env }).catch((error) => error);
    expect(stdout).toMatch(/^(?:ok\s+\S+\s+[\d.]+s\n|\?\s.*\[no test files\]\n)+$/);
  });
});
