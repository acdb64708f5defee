import { describe, expect, it } from "vitest";
import { correctedImage } from "../../src/checks/starting/corrected-image.ts";
import { explainByRuns, type Finding, RootCauses } from "../../src/cluster/findings/index.ts";
import { withHookOrder } from "../../src/cluster/objects/index.ts";
import { job, waitingPod } from "../cluster/builders.ts";
import { active, cronJob, findingAt as findingOfCronJob, iso, LAST_MS, run } from "../jobs/cronjobs/scene.ts";
import { findingAt, podOf } from "./scene.ts";

const SECRET = 'secret "db" not found';

const stepOf = (annotations: Record<string, string>, message = SECRET): string | undefined =>
  withHookOrder(job({ metadata: { annotations } }), message, [{ text: "Create it." }])[0]?.text;

describe("a hook that lacks an object", () => {
  it.each([
    [{ "helm.sh/hook": "post-install, pre-upgrade" }, "a pre-upgrade hook, which Helm runs before"],
    [{ "argocd.argoproj.io/hook": "PreSync" }, "a PreSync hook, which Argo CD runs before"],
  ])("learns its order from %o", (annotations, words) => {
    expect(stepOf(annotations)).toContain(words);
    const containerStatuses = [
      { name: "main", state: { waiting: { reason: "CreateContainerConfigError", message: SECRET } } },
    ];
    const pods = [waitingPod("", { status: { containerStatuses } })];
    expect(findingAt({ job: job({ metadata: { annotations } }), pods }, 600)?.next[0]?.text).toContain(words);
  });

  it.each<Record<string, string>>([
    { "helm.sh/hook": "post-install" },
    { "helm.sh/hook": "pre-delete" },
    { "argocd.argoproj.io/hook": "Sync", "helm.sh/hook": "pre-install" },
  ])("keeps its step with %o", (annotations) => {
    expect(stepOf(annotations)).toBe("Create it.");
  });

  it("keeps its step if nothing is missing", () => {
    expect(stepOf({ "helm.sh/hook": "pre-install" }, "image will run as root")).toBe("Create it.");
  });

  it("is never advised to make a claim a hook", () => {
    const step = stepOf({ "helm.sh/hook": "pre-install" }, 'persistentvolumeclaim "data" not found');
    expect(step).toMatch(/one of them, create it beforehand, or run the hook in a later phase\.$/);
  });
});

function corrected(ofPod: readonly string[], image: string, generation = 2): string | undefined {
  const spec = { jobTemplate: { spec: { template: { spec: { containers: [{ image }] } } } } };
  const pod = podOf({ spec: { containers: ofPod.map((one) => ({ name: one, image: one })) } });
  return correctedImage(cronJob({ metadata: { generation }, spec }), pod, ofPod[0] ?? "");
}

describe("the image of a CronJob", () => {
  it.each([
    ["curl:1", "curl:2"],
    ["curl:1", "busybox"],
    ["curl@sha256:a", "curl@sha256:b"],
  ])("is corrected from %s to %s", (before, after) => {
    expect(corrected([before], after)).toBe(after);
  });

  it.each(["curl:1", "mirror.example/curl:1", "mirror.example/library-curl:1", "curl:1@sha256:a", "curl@sha256:a"])(
    "curl:1 may be the same as %s",
    (image) => expect(corrected([image], "curl:1")).toBeUndefined(),
  );

  it("is not corrected if the CronJob has never changed, or if a webhook has added the container", () => {
    expect(corrected(["curl:1"], "busybox", 1)).toBeUndefined();
    expect(corrected(["proxy:1", "busybox"], "busybox")).toBeUndefined();
  });
});

describe("a blocked CronJob", () => {
  const blocked = cronJob({ spec: { concurrencyPolicy: "Forbid" }, status: active("export-1") });
  const jobs = [run("export-1", { status: { startTime: iso(LAST_MS), active: 1 } })];
  const own = findingOfCronJob(blocked, { jobs }, LAST_MS + 7_200_000) as Finding;

  function explainedBy(name: string): { cause: Finding; finding: Finding | undefined } {
    const pending = findingAt({ job: job(), pods: [waitingPod("ImagePullBackOff")] }, 5) as Finding;
    const cause = { ...pending, object: { ...pending.object, name }, owner: own.owner };
    return { cause, finding: explainByRuns([new RootCauses([cause]).link(own), cause])[0] };
  }

  it("starts with the cause and the step of its Job, however recent that is", () => {
    const { cause, finding } = explainedBy("export-1");
    expect(cause.state).toBe("pending");
    expect(finding?.message).toBe(`${cause.message}. ${own.message}`);
    expect(finding?.next).toEqual([...cause.next, ...own.next]);
  });

  it("takes nothing from a Job that does not block it", () => {
    expect(explainedBy("export-manual").finding).toMatchObject({ message: own.message, next: own.next });
  });
});
