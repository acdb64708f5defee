import { describe, expect, it } from "vitest";
import type { ContainerStatus, Pod } from "../../../src/library/kube/index.ts";
import { at, CREATED, job, waitingPod } from "../../cluster/builders.ts";
import { condition, findingAt, eventAbout, podOf, time, evaluationAt } from "../scene.ts";

const DAY = 86_400;
const seen = (pods: readonly Pod[], seconds: number): ReturnType<typeof findingAt> =>
  findingAt({ job: job(), pods }, seconds);

const about = (reason: string, message: string, last: number): ReturnType<typeof eventAbout> =>
  eventAbout("export-1-x", reason, { message, first: 100, last });

const withInits = (...initContainerStatuses: ContainerStatus[]): Pod =>
  podOf({
    spec: { initContainers: initContainerStatuses.map(({ name }) => ({ name })), restartPolicy: "OnFailure" },
    status: { phase: "Pending", startTime: CREATED, initContainerStatuses },
  });

const waiting = (reason: string, message: string): Pod =>
  waitingPod(reason, {
    status: { containerStatuses: [{ name: "main", state: { waiting: { reason, message } } }] },
  });

describe("image-pull", () => {
  it("keeps its reason and age while the kubelet alternates between two reasons", () => {
    for (let minutes = 10; minutes < 2 * 24 * 60; minutes += 5) {
      const reason = minutes % 10 === 0 ? "ErrImagePull" : "ImagePullBackOff";
      const found = seen([waitingPod(reason)], minutes * 60);
      expect(found).toMatchObject({ reason: "ImagePullBackOff", since: CREATED, sinceSource: "pod status.startTime" });
      expect(found?.evidence[0]).toContain(reason);
    }
  });

  it.each(["ContainerCreating", "PodInitializing", "constructor"])("leaves %s to no-progress", (reason) => {
    expect(seen([waitingPod(reason)], DAY)).toMatchObject({ check: "no-progress", state: "stuck" });
  });

  const IMAGE = "registry.example/export:v9";

  it.each([
    [
      `rpc error: code = NotFound desc = failed to resolve reference "${IMAGE}": ${IMAGE}: not found`,
      "it was not found in the registry",
    ],
    ["failed to authorize: unexpected status: 401 Unauthorized", "the registry returns unauthorized"],
    [
      "pull access denied, repository does not exist or may require authorization",
      "the repository does not exist, or the pod is unauthorized",
    ],
    ["429 Too Many Requests - Server message: toomanyrequests", "pulls are rate limited"],
    ["no match for platform in manifest: not found", "it was not built for the node's platform"],
    [`${"failed to pull: ".repeat(40)}certificate has expired`, "certificate has expired"],
  ])("gives the same reason during a pull and in backoff: %s", (error, why) => {
    const backOff = `Back-off pulling image "${IMAGE}"`;
    const events = [about("Failed", `Failed to pull image "${IMAGE}": ${error}`, 200)];
    const messages = [
      seen([waiting("ErrImagePull", error)], DAY),
      seen([waiting("ImagePullBackOff", `${backOff}: ErrImagePull: ${error}`)], DAY),
      findingAt({ job: job(), pods: [waiting("ImagePullBackOff", backOff)], events }, DAY),
    ].map((found) => found?.message);
    expect([...new Set(messages)]).toEqual([expect.stringMatching(`^Image ${IMAGE} cannot be pulled: .*${why}$`)]);
  });

  it("reports an image that the container runtime cannot inspect", () => {
    expect(seen([waitingPod("ImageInspectError")], DAY)).toMatchObject({
      check: "image-pull",
      reason: "ImageInspectError",
    });
  });

  it("reports nothing about a terminating pod", () => {
    const terminating = waitingPod("ImagePullBackOff", { metadata: { deletionTimestamp: time(2 * DAY) } });
    expect(seen([terminating], DAY)).toBeUndefined();
  });

  it("counts from the end of an init container or of the container's last run", () => {
    const finishedAt = "2026-01-02T05:00:00Z";
    const afterInit = waitingPod("ErrImagePull");
    afterInit.status.initContainerStatuses = [{ name: "fetch", state: { terminated: { exitCode: 0, finishedAt } } }];
    expect(seen([afterInit], DAY)?.since).toBe(finishedAt);
    const again = waitingPod("ErrImagePull", {
      status: {
        startTime: CREATED,
        containerStatuses: [
          {
            name: "main",
            state: { waiting: { reason: "ErrImagePull" } },
            lastState: { terminated: { exitCode: 1, finishedAt } },
          },
        ],
      },
    });
    expect(seen([again], DAY)?.since).toBe(finishedAt);
  });

  it("reports the oldest of several pods and lists five", () => {
    const pods = Array.from({ length: 8 }, (_, index) => {
      const startTime = new Date(at(60 * (8 - index))).toISOString();
      return waitingPod("ImagePullBackOff", {
        metadata: { name: `export-1-${index}` },
        status: { ...waitingPod("ImagePullBackOff").status, startTime },
      });
    });
    const found = seen(pods, DAY);
    expect(found?.since).toBe("2026-01-02T03:05:05Z");
    expect(found?.evidence[0]).toContain("shop/export-1-7");
    expect(found?.evidence).toHaveLength(6);
    expect(found?.evidence.at(-1)).toBe("and 3 more");
  });

  it("escapes names for the terminal and the shell", () => {
    const pod = waitingPod("InvalidImageName", { metadata: { name: "x'; rm -rf /" } });
    pod.spec.containers = [{ name: "main", image: "evil\u001b[2Jname" }];
    const found = seen([pod], DAY);
    expect(found?.message).toContain("evil\\x1b[2Jname");
    expect(found?.next.at(-1)?.command).toBe("kubectl -n shop describe pod INVALID_NAME");
    expect(found?.next[0]?.command).toMatch(/^kubectl -n shop get pod INVALID_NAME -o /);
  });
});

describe("container-config", () => {
  it("reports the message of the kubelet", () => {
    expect(seen([waitingPod("CreateContainerConfigError")], 300)).toMatchObject({
      check: "container-config",
      state: "stuck",
      message: "Container main cannot be created: it says why",
    });
  });
});

describe("unschedulable", () => {
  const unschedulable = podOf({
    spec: { nodeName: "" },
    status: {
      phase: "Pending",
      conditions: [condition("PodScheduled", 0, { status: "False", reason: "Unschedulable", message: "0/5 nodes" })],
    },
  });

  it.each(["TriggeredScaleUp", "Nominated"])(
    "counts %s as progress for 45 minutes, however often it is repeated",
    (reason) => {
      const scene = {
        job: job(),
        pods: [unschedulable],
        events: [eventAbout("export-1-x", reason, { first: 600, last: 3_000 })],
      };
      expect(findingAt(scene, 3_299)).toMatchObject({ state: "pending" });
      expect(findingAt(scene, 3_300)).toMatchObject({ check: "unschedulable", state: "stuck", since: time(0) });
      expect(findingAt({ ...scene, events: [] }, 900)).toMatchObject({ state: "stuck", since: time(0) });
    },
  );

  it.each([
    ["3 node(s) had untolerated taint {new: true}. preemption: 0/3 nodes", "all nodes: untolerated taint {new: true}"],
    ["3 node(s) didn't match Pod's node affinity/selector.", undefined],
    ["1 Insufficient cpu, 2 Insufficient memory.", undefined],
  ])("has a cause only if all nodes have one obstacle that other pods share: %s", (reasons, cause) => {
    const conditions = [
      condition("PodScheduled", 0, {
        status: "False",
        reason: "Unschedulable",
        message: `0/3 nodes are available: ${reasons}`,
      }),
    ];
    expect(seen([{ ...unschedulable, status: { phase: "Pending", conditions } }], 900)?.cause).toBe(cause);
  });

  it("needs no events", () => {
    expect(seen([unschedulable], 900)).toMatchObject({ check: "unschedulable", state: "stuck" });
  });
});

describe("volume-mount", () => {
  const creating = waitingPod("ContainerCreating");

  it("reports a disk that is attached to another node as the cause", () => {
    const message = 'Multi-Attach error for volume "pvc-12" Volume is already used by pod(s) export-0-y';
    const events = [about("FailedMount", "timed out", 500), about("FailedAttachVolume", message, 900)];
    expect(findingAt({ job: job(), pods: [creating], events }, 1_000)).toMatchObject({
      check: "volume-mount",
      reason: "FailedAttachVolume",
      since: time(100),
      cause: "volume pvc-12",
    });
  });

  it("looks up events 30 seconds after scheduling, and leaves the pod to no-progress without them", () => {
    expect(evaluationAt({ job: job(), pods: [creating] }, 15).dueAt).toBe(at(30));
    expect(seen([creating], DAY)?.check).toBe("no-progress");
  });

  it.each(["Multi-Attach error", "Waiting for detach"])(
    "ends with progress, not when its event ages: %s",
    (problem) => {
      const events = [about("FailedAttachVolume", `${problem} for volume "pvc-12" Volume is already used`, 100)];
      const scene = { job: job(), pods: [creating], events };
      expect(findingAt(scene, DAY)).toMatchObject({ check: "volume-mount", state: "stuck", cause: "volume pvc-12" });
      expect(findingAt({ ...scene, pods: [podOf()] }, DAY)).toBeUndefined();
      const attached = (volume: string): string | undefined =>
        findingAt(
          { ...scene, events: [...events, about("SuccessfulAttachVolume", `for volume "${volume}"`, 200)] },
          DAY,
        )?.check;
      expect([attached("pvc-12"), attached("pvc-13")]).toEqual(["no-progress", "volume-mount"]);
    },
  );

  it.each([
    ["VolumeClaimNotFound", '0/3 nodes are available: persistentvolumeclaim "data" not found.'],
    ["VolumeClaimNotBound", "0/3 nodes are available: pod has unbound immediate PersistentVolumeClaims."],
    ["Unschedulable", "0/3 nodes are available: 3 node(s) had volume node affinity conflict."],
  ])("separates problems of volume claims from others: %s", (reason, message) => {
    const pod = podOf({
      spec: { nodeName: "" },
      status: {
        phase: "Pending",
        conditions: [condition("PodScheduled", 0, { status: "False", reason: "Unschedulable", message })],
      },
    });
    expect(seen([pod], 900)).toMatchObject({ reason, state: "stuck" });
  });
});

describe("init-container", () => {
  const done: ContainerStatus = { name: "fetch", state: { terminated: { exitCode: 0, finishedAt: time(50) } } };

  it("keeps its age when the container restarts", () => {
    for (const state of [
      { waiting: { reason: "CrashLoopBackOff" } },
      { running: { startedAt: time(800) } },
      { terminated: { exitCode: 1, finishedAt: time(801) } },
    ]) {
      expect(seen([withInits(done, { name: "migrate", restartCount: 4, state })], 950)).toMatchObject({
        check: "init-container",
        reason: "InitContainerCrashLoop",
        since: time(50),
      });
    }
  });

  it("leaves the pod to no-progress if all containers exit with 0", () => {
    expect(seen([withInits(done)], DAY)?.check).toBe("no-progress");
  });

  it.each([
    ["Error", "exited with code 137 (killed by SIGKILL)", true],
    ["OOMKilled", "ran out of memory (exit code 137)", false],
    ["StartError", "exited with code 137 (it could not start)", false],
  ])("suggests the log only if it can say why: %s", (reason, exit, hasLog) => {
    const crashed = { name: "migrate", restartCount: 4, lastState: { terminated: { exitCode: 137, reason } } };
    const found = seen([withInits(crashed)], DAY);
    expect(found?.message).toBe(`Init container migrate keeps crashing: it ${exit}`);
    expect(found?.next.some(({ command }) => command?.includes(" logs "))).toBe(hasLog);
  });
});
