import { beforeAll, describe, test } from "vitest";
import { parse } from "yaml";
import { codeBlocks, read } from "../../docs/markdown.ts";
import { eventually } from "../harness/index.ts";
import { BUSYBOX, type RealNode, useNode } from "../harness/node/index.ts";
import { FATAL } from "./faults/fault.ts";
import { type JobDraft, NodeNamespace, PATIENCE, WORKS } from "./node-namespace.ts";
import { installRelease, startWait as startWith } from "./wait-process.ts";

const USER = "pipeline";
const RBAC = "rbac.authorization.k8s.io";
/** No scheduler has this name, so the test decides when the pod gets its node. */
const UNSCHEDULED: JobDraft = { spec: { backoffLimit: 0 }, pod: { schedulerName: "test" } };

let cluster: RealNode;
let credentials: ReturnType<RealNode["authority"]["issue"]>;

/** A namespace that accepts pods, and in which the user has the Role of the docs. */
async function createNamespace(namespace: string): Promise<NodeNamespace> {
  const created = await NodeNamespace.create(cluster, namespace);
  const role = codeBlocks(read("docs/wait.md")).find(({ text }) => text.includes("kind: Role"))?.text ?? "";
  const path = `/apis/${RBAC}/v1/namespaces/${namespace}`;
  const { name } = (await cluster.raw.post(`${path}/roles`, parse(role) as object)).metadata;
  const roleRef = { apiGroup: RBAC, kind: "Role", name };
  const subjects = [{ apiGroup: RBAC, kind: "User", name: USER }];
  await cluster.raw.post(`${path}/rolebindings`, { metadata: { name }, roleRef, subjects });
  const spec = { user: USER, resourceAttributes: { namespace, verb: "list", group: "batch", resource: "jobs" } };
  const isReady = async (): Promise<boolean> => {
    const review = await cluster.raw.post("/apis/authorization.k8s.io/v1/subjectaccessreviews", { spec });
    return review["status"].allowed === true;
  };
  await eventually("the Role applies", isReady, PATIENCE);
  return created;
}

/** Starts the installed command, with the namespace in its context. */
function startWait({ name: namespace }: NodeNamespace, ...flags: readonly string[]) {
  return startWith(cluster.kubeconfig({ credentials, namespace }), "job/migrate", ...flags);
}

describe("stalewatch wait", () => {
  const node = useNode();
  beforeAll(() => {
    cluster = node();
    credentials = cluster.authority.issue(USER);
  });

  describe("with a Role in one namespace ends", { concurrent: true, timeout: 300_000 }, () => {
    // First, because the checks read the Events of a Job only after 30 s.
    test("with 10 at a quota that no pod fits", async ({ expect }) => {
      const namespace = await createNamespace("quota");
      await cluster.raw.post(`${namespace.core}/resourcequotas`, {
        metadata: { name: "small" },
        spec: { hard: { pods: "0" } },
      });
      const pod = { metadata: { name: "probe" }, spec: { containers: [{ name: "main", image: BUSYBOX }] } };
      const pods = `${namespace.core}/pods?dryRun=All`;
      const applies = async (): Promise<boolean> =>
        (await cluster.raw.exchange("POST", pods, pod)).body.toString().includes("exceeded quota");
      await eventually("the quota applies", applies, PATIENCE);
      await namespace.createJob("migrate");
      using wait = startWait(namespace, "--fail-fast");
      expect(await wait.result()).toEqual({ exit: 10, output: expect.stringMatching(/quota-exceeded[^]*Next:/) });
    });

    test("with 0 at the success of a later Job with a TTL of 0", async ({ expect }) => {
      const namespace = await createNamespace("success");
      using wait = startWait(namespace);
      await wait.printed("not created yet");
      await namespace.createJob("migrate", { spec: { ttlSecondsAfterFinished: 0 } });
      expect(await wait.result()).toEqual({ exit: 0, output: expect.stringContaining("job/migrate: succeeded") });
    });

    test("with 10 at a failure", async ({ expect }) => {
      const namespace = await createNamespace("failure");
      await namespace.createJob("migrate", { ...UNSCHEDULED, script: "exit 1" });
      using wait = startWait(namespace);
      await wait.printed("waiting for a node");
      await namespace.bind(await namespace.podIn("Pending"));
      expect(await wait.result()).toEqual({ exit: 10, output: expect.stringMatching(/job-failed[^]*Next:/) });
    });

    test("with 10 and the cause at a failure that a TTL of 0 removes at once", async ({ expect }) => {
      const namespace = await createNamespace("removed");
      using wait = startWait(namespace);
      await wait.printed("not created yet");
      await namespace.createJob("migrate", { spec: { backoffLimit: 0, ttlSecondsAfterFinished: 0 }, script: "exit 3" });
      expect(await wait.result()).toEqual({ exit: 10, output: expect.stringMatching(/Why: .*code 3/) });
    });

    test("with 10 at a missing image", async ({ expect }) => {
      const namespace = await createNamespace("image");
      await namespace.createJob("migrate", { ...UNSCHEDULED, main: { image: `${BUSYBOX}:v9` } });
      using wait = startWait(namespace, "--fail-fast");
      await wait.printed("waiting for a node");
      await namespace.bind(await namespace.podIn("Pending"));
      expect(await wait.result()).toEqual({ exit: 10, output: expect.stringMatching(/image-pull[^]*Next:/) });
    });

    test("with 1 if the Job is deleted", async ({ expect }) => {
      const namespace = await createNamespace("deleted");
      await namespace.createJob("migrate", UNSCHEDULED);
      using wait = startWait(namespace);
      await wait.printed("waiting for a node");
      await namespace.deleteJob("migrate");
      expect(await wait.result()).toEqual({ exit: 1, output: expect.stringContaining("migrate was deleted") });
    });

    test("with 10 at the timeout, with a finding below its threshold", async ({ expect }) => {
      const namespace = await createNamespace("unschedulable");
      await namespace.createJob("migrate", { main: { resources: { requests: { memory: "1Pi" } } } });
      const isUnplaced = async (): Promise<boolean> => JSON.stringify(await namespace.pods()).includes("Unschedulable");
      await eventually("no node fits the pod", isUnplaced, PATIENCE);
      // If a busy API server is silent for these seconds, the right result is another one.
      const attempt = async () => {
        using wait = startWait(namespace, "--timeout=6s");
        const result = await wait.result();
        return !result.output.includes("is not up to date") && result;
      };
      const output = expect.stringMatching(/unschedulable[^]*Next:[^]*Timed out after 6s/);
      expect(await eventually("the API server responds throughout", attempt, PATIENCE)).toEqual({ exit: 10, output });
    });

    test("with 1 at the timeout if the Job does not exist", async ({ expect }) => {
      using wait = startWait(await createNamespace("absent"), "--timeout=1s");
      expect(await wait.result()).toEqual({ exit: 1, output: expect.stringContaining("Timed out after 1s") });
    });

    test("by the signal of Ctrl-C", async ({ expect }) => {
      using wait = startWait(await createNamespace("interrupted"));
      await wait.printed("not created yet");
      wait.child.kill("SIGINT");
      expect(await wait.result()).toEqual({ exit: "SIGINT", output: expect.stringContaining("interrupted") });
    });
  });

  // One after the other, and not next to the tests above: so many processes would starve the API server.
  describe("around Helm", { timeout: 300_000 }, () => {
    test("fails the release at a hook with a missing tag, and the next upgrade works", async ({ expect }) => {
      const release = await installRelease(await NodeNamespace.create(cluster, "helm-tag"));
      release.setHook({ main: { image: `${BUSYBOX}:v9` } });
      using wait = release.upgrade(["--fail-fast"]);
      const output = expect.stringMatching(/Why: .*busybox:v9 [^]*migrate .*blocked.*\n$/);
      expect(await wait.result()).toEqual({ exit: 10, output });
      expect(await release.status()).toBe("failed");
      release.setHook({});
      using next = release.upgrade(["--fail-fast"]);
      expect(await next.result()).toEqual({ exit: 0, output: expect.stringContaining("job/migrate: succeeded") });
      expect(await release.status()).toBe("deployed");
    });

    test("explains a hook that hook-failed deletes", async ({ expect }) => {
      const namespace = await NodeNamespace.create(cluster, "helm-deleted");
      const release = await installRelease(namespace);
      // The log of the first attempt is there for ten seconds.
      release.setHook({ script: FATAL, spec: { backoffLimit: 1 } }, { deletePolicy: "hook-failed" });
      using wait = release.upgrade(["--logs"]);
      const output = expect.stringMatching(/job-failed.*\n.*\n +Why: .*code 1\b.*FATAL: password/);
      expect(await wait.result()).toEqual({ exit: 1, output });
      expect(await namespace.jobs()).toEqual([]);
    });

    test("ends with Helm if the chart has no hook, or if Helm fails before it", async ({ expect }) => {
      const release = await installRelease(await NodeNamespace.create(cluster, "helm-none"));
      using plain = release.upgrade(["--fail-fast"]);
      expect(await plain.result()).toEqual({
        exit: 0,
        output: expect.stringMatching(/no new Job.*helm-none/),
      });
      release.setHook({});
      using wrong = release.upgrade(["--fail-fast"], "--values=missing.yaml");
      expect(await wrong.result()).toEqual({
        exit: 1,
        output: expect.stringMatching(/missing.yaml[^]*saw no new Job/),
      });
    });

    test("passes on Ctrl-C, and waits until Helm has failed the release", async ({ expect }) => {
      const release = await installRelease(await NodeNamespace.create(cluster, "helm-interrupted"));
      release.setHook({ script: WORKS });
      using wait = release.upgrade([]);
      await wait.printed("job/migrate: running");
      wait.child.kill("SIGINT");
      expect(await wait.result()).toEqual({ exit: 1, output: expect.stringMatching(/cancel[^]*has not finished yet/) });
      expect(await release.status()).toBe("failed");
    });
  });
});
