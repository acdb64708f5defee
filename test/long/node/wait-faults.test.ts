import { describe, expect as expectNow, test } from "vitest";
import { eventually, requireTool } from "../../real/harness/index.ts";
import { BUSYBOX } from "../../real/harness/node/index.ts";
import { failing } from "../../real/node/faults/failing.ts";
import type { Fault } from "../../real/node/faults/fault.ts";
import { healthy } from "../../real/node/faults/healthy.ts";
import { notStarting } from "../../real/node/faults/not-starting.ts";
import { runAsPrinted } from "../../real/node/faults/printed.ts";
import { slow } from "../../real/node/faults/slow.ts";
import { cause } from "../../real/node/faults/suite.ts";
import { AWAITS_EXIT, NodeNamespace, PATIENCE } from "../../real/node/node-namespace.ts";
import { installRelease, releaseIn, startWait } from "../../real/node/wait-process.ts";
import { useSharedNode } from "./shared-node.ts";

const BAD_IMAGE = { main: { image: `${BUSYBOX}:v9` } };

const FAULTS = [...failing, ...healthy, ...notStarting, ...slow];

/**
 * A fault, the flags, the exit code, and the report. The results are model-labelled.
 * If Kubernetes deletes the pod, it decides whether the log can still be read, so those reports only have the cause.
 */
const CASES: readonly (readonly [string, string, number, RegExp])[] = [
  ["ok-two-workers", "--fail-fast --timeout=330s", 1, /5m30s.*\n$/],
  ["job-deadline", "--logs", 10, /Why: .*deadline.* 2m\n/],
  ["emptydir-limit", "--logs", 10, /Why: .*evicted.*"5Mi"\./],
  ["exit-log-only", "--timeout=120s", 1, /Why: .*4 pods.*main.*code 1[^]*retrying/],
  ["secret-volume", "--timeout=100s", 10, /Why: .*secret "tls" not found[^]*1\. .*Secret tls/],
  ["secret-volume", "--fail-fast --timeout=100s", 10, /secret "tls" not found[^]*\nJob .*blocked.*\n$/],
  ["memory-unit", "--timeout=60s", 10, /Why: .*memory limit.* 128m\b/],
  ["sigterm-ignored", "--fail-fast --timeout=240s", 10, /Why: .*[Dd]eadline[^]*\nJob .*blocked.*\n$/],
  ["native-sidecar-crash", "--logs --timeout=60s", 1, /Why: +Container proxy .*bad credentials\n[^]*container proxy/],
  ["policy-ignores-forever", "--timeout=60s", 1, /Why: .*podFailurePolicy.*main.*code 75/],
  ["sidecar-main-failed", "--logs --timeout=40s", 10, /Why: .*main.*FATAL[^]*container main:/],
  ["oom-main", "--logs", 10, /Why: .*out of memory[^]*Pod (work-\w+):[^]*Log of \S+\/\1, container main/],
  ["missing-command", "--logs", 10, /Why: .*executable python.*\n +No log: .*never started/],
  ["onfailure-limit", "--logs", 10, /Why: .*main.*code 1/],
  ["ttl-zero", "--logs", 10, /Why: .*main.*code 1/],
  ["liveness", "", 10, /Why: .*liveness probe/],
  ["poststart-hangs", "--timeout=60s", 10, /Why: .*postStart hook/],
  ["registry-hangs", "--timeout=60s", 10, /Why: .*pull.*finished/],
];

async function resultOf(started: ReturnType<typeof startWait>) {
  using wait = started;
  const result = await wait.result();
  console.log(result.output);
  return result;
}

describe("stalewatch wait on a real node", { timeout: 600_000 }, () => {
  const node = useSharedNode();

  test("ends Helm within 15 seconds after the pull of a hook has failed", async ({ expect }) => {
    const namespace = await NodeNamespace.create(node(), "helm");
    const release = await installRelease(namespace);
    release.setHook(BAD_IMAGE);
    using wait = release.upgrade(["--fail-fast"]);
    const hasFailed = async (): Promise<boolean> =>
      /ErrImagePull|ImagePullBackOff/.test(JSON.stringify(await namespace.pods()));
    await eventually("the pull has failed", hasFailed, PATIENCE);
    const failedAt = performance.now();
    const { exit, output } = await wait.result();
    const seconds = (performance.now() - failedAt) / 1_000;
    console.log(`${output}ended after ${seconds.toFixed(1)} s`);
    expect(exit).toBe(10);
    expect(seconds).toBeLessThan(15);
  });

  describe("around Helm", () => {
    type Release = ReturnType<typeof releaseIn>;

    /** Shows that the corrected upgrade fails without the steps, if there are any, and works after them. */
    async function expectRecovery(release: Release, output: string, steps: number): Promise<void> {
      const commands = output.split("Before the next upgrade:")[1]?.match(/(?<=^ {5})\S.*/gm) ?? [];
      expectNow(commands).toHaveLength(steps);
      const upgrade = () => resultOf(release.upgrade(["--fail-fast"], "--install"));
      if (steps > 0) expectNow(await upgrade()).toMatchObject({ exit: 1 });
      for (const command of commands) expectNow(await runAsPrinted(node(), command)).toMatchObject({ code: 0 });
      expectNow(await upgrade()).toMatchObject({ exit: 0 });
      expectNow(await release.status()).toBe("deployed");
    }

    test("deploys a healthy release while the hook of another one is stuck", async ({ expect }) => {
      const namespace = await NodeNamespace.create(node(), "two-releases");
      const shop = await installRelease(namespace);
      const billing = await installRelease(namespace, "billing");
      shop.setHook({ script: AWAITS_EXIT }, { name: "shop", labels: { "app.kubernetes.io/instance": "shop" } });
      const ofBilling = { name: "billing", labels: { "app.kubernetes.io/instance": "billing" } };
      billing.setHook(BAD_IMAGE, ofBilling);
      using healthy = shop.upgrade(["--fail-fast"]);
      const pod = await namespace.podIn("Running");
      const failure = await resultOf(billing.upgrade(["--fail-fast"]));
      expect(failure).toEqual({ exit: 10, output: expect.stringMatching(/billing .*blocked.*\n$/) });
      await healthy.printed("not found");
      await namespace.exit(pod, 0);
      expect(await resultOf(healthy)).toEqual({ exit: 0, output: expect.stringContaining("(of release billing)") });
      expect(await shop.status()).toBe("deployed");
      billing.setHook({}, ofBilling);
      await expectRecovery(billing, failure.output, 0);
    });

    test("recovers from a stuck hook of an installation", async ({ expect }) => {
      const release = releaseIn(await NodeNamespace.create(node(), "helm-install"));
      release.setHook(BAD_IMAGE, { event: "pre-install" });
      const { exit, output } = await resultOf(release.around(["--fail-fast"], "install", "shop", release.chart));
      expect([exit, output]).toEqual([10, expect.stringContaining("helm upgrade --install")]);
      release.setHook({}, { event: "pre-install" });
      await expectRecovery(release, output, 0);
    });

    test("recovers from a stuck hook of an upgrade, without before-hook-creation", async ({ expect }) => {
      const release = await installRelease(await NodeNamespace.create(node(), "helm-stays"));
      const hook = { deletePolicy: "hook-succeeded,hook-failed" };
      release.setHook(BAD_IMAGE, hook);
      const { exit, output } = await resultOf(release.upgrade(["--fail-fast"]));
      expect(exit).toBe(10);
      release.setHook({}, hook);
      await expectRecovery(release, output, 1);
    });

    test.for([
      ["rollback shop 1", "pre-rollback", "pending-rollback"],
      ["uninstall shop", "pre-delete", "uninstalling"],
    ] as const)("lets helm %s end at a stuck hook, and recovers", async ([line, event, status], { expect }) => {
      const release = releaseIn(await NodeNamespace.create(node(), event));
      release.setHook(BAD_IMAGE, { event });
      await release.install();
      const { exit, output } = await resultOf(release.around(["--fail-fast"], ...line.split(" "), "--timeout=30s"));
      expect([exit, output]).toEqual([1, expect.stringMatching(/Check: +image-pull[^]*\nError: /)]);
      expect(await release.status()).toBe(status);
      release.setHook({}, { event });
      await expectRecovery(release, output, 2);
    });

    test("quotes the log of a hook that crashes, before Helm ends", async ({ expect }) => {
      const release = await installRelease(await NodeNamespace.create(node(), "helm-crash"));
      release.setHook({ script: "echo 'FATAL: no such table'; exit 1" });
      using wait = release.upgrade(["--fail-fast", "--logs"]);
      await wait.printed("FATAL: no such table");
      expect(await release.status()).toBe("pending-upgrade");
      wait.child.kill("SIGTERM");
      await resultOf(wait);
    });
  });

  test("continues after kubectl until the named Job is stuck", async ({ expect }) => {
    const { name } = await NodeNamespace.create(node(), "kubectl");
    const create = ["create", "job", "migrate", "-n", name, `--image=${BUSYBOX}:v9`];
    using wait = startWait(node().kubeconfig(), "job/migrate", "--fail-fast", "--", requireTool("kubectl"), ...create);
    expect(await wait.result()).toEqual({ exit: 10, output: expect.stringMatching(/created[^]*migrate is blocked/) });
  });

  test.concurrent.for(CASES.map((row, index) => [...row, index] as const))(
    "explains %s with %j",
    async ([name, flags, exit, report, index], { expect }) => {
      const namespace = await NodeNamespace.create(node(), `${name}-${index}`);
      using wait = startWait(
        node().kubeconfig(),
        "job/work",
        "-n",
        namespace.name,
        ...flags.split(" ").filter(Boolean),
      );
      await wait.printed("not created yet");
      await cause(FAULTS.find((fault) => fault.name === name) as Fault, namespace);
      const result = await wait.result();
      console.log(result.output);
      expect(result).toEqual({ exit, output: expect.stringMatching(report) });
    },
  );
});
