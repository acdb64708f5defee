import { describe, expect, it } from "vitest";
import type { Event, Job, Pod } from "../../../src/library/kube/index.ts";
import { CREATED, job, meta, waitingPod } from "../../cluster/builders.ts";
import { endedPod, findingAt, eventAbout, podOf, type Scene, time, evaluationAt } from "../scene.ts";

const DAY = 86_400;
const untouched = { status: {} };
const started = job({ status: { startTime: CREATED, ready: 0 } });

function rejectedWith(message: string, more: { first?: number; last?: number; count?: number } = {}): Event {
  return eventAbout("export-1", "FailedCreate", {
    message: `Error creating: ${message}`,
    first: 1,
    last: 600,
    ...more,
  });
}

const seen = (events: readonly Event[], seconds: number, more: Partial<Scene> = {}): ReturnType<typeof findingAt> =>
  findingAt({ job: started, events, ...more }, seconds);

describe("job-ignored", () => {
  it.each<[string, Job, Pod[]]>([
    ["has a start time", started, [podOf()]],
    ["is suspended", job({ ...untouched, spec: { suspend: true } }), []],
    ["has a pod", job(untouched), [waitingPod("ContainerCreating")]],
    ["is being deleted", job({ ...untouched, metadata: { deletionTimestamp: CREATED } }), []],
  ])("reports nothing about a Job that %s", (_, subject, pods) => {
    expect(findingAt({ job: subject, pods }, DAY)?.check).not.toBe("job-ignored");
  });

  it("reports a Job whose managedBy names the built-in controller", () => {
    const named = job({ ...untouched, spec: { managedBy: "kubernetes.io/job-controller" } });
    expect(findingAt({ job: named }, 61)?.check).toBe("job-ignored");
  });

  it("leaves a Job without a creation time to no-progress", () => {
    const { creationTimestamp: _, ...metadata } = meta("export-1");
    expect(findingAt({ job: { ...job(untouched), metadata } }, 0, DAY)).toMatchObject({
      check: "no-progress",
      state: "stuck",
    });
  });
});

describe("manager-inactive", () => {
  it.each(["kueue.x-k8s.io/multiqueue", "example.com/cluster-runner"])("reports the manager %s", (managedBy) => {
    expect(findingAt({ job: job({ ...untouched, spec: { managedBy } }) }, 600)).toMatchObject({
      check: "manager-inactive",
      state: "stuck",
    });
  });

  it("reports nothing about a Job with pods", () => {
    const subject = job({ ...untouched, spec: { managedBy: "example.com/runner" } });
    expect(findingAt({ job: subject, pods: [podOf()] }, DAY)).toBeUndefined();
  });
});

describe("a Job whose pods are rejected", () => {
  it.each([
    [
      "quota-exceeded",
      "QuotaDenied",
      'pods "a-b" is forbidden: exceeded quota: compute, requested: pods=1',
      "quota shop/compute",
    ],
    [
      "quota-exceeded",
      "QuotaDenied",
      'pods "a-b" is forbidden: failed quota: compute: must specify limits.cpu',
      "quota shop/compute",
    ],
    ["quota-exceeded", "QuotaDenied", 'pods "a-b" is forbidden: insufficient quota to consume: pods', undefined],
    [
      "admission-denied",
      "WebhookDenied",
      'admission webhook "a.example.com" denied the request: no',
      "webhook a.example.com",
    ],
    [
      "admission-denied",
      "WebhookFailed",
      'Internal error occurred: failed calling webhook "a.example.com": context deadline exceeded',
      "webhook a.example.com",
    ],
    [
      "admission-denied",
      "PolicyDenied",
      `pods "a-b" is forbidden: ValidatingAdmissionPolicy 'no-latest' with binding 'no-latest-all' denied request: no tag`,
      "policy no-latest",
    ],
    [
      "admission-denied",
      "PodSecurityDenied",
      'pods "a-b" is forbidden: violates PodSecurity "restricted:latest": privileged',
      "pod security of namespace shop",
    ],
    [
      "admission-denied",
      "LimitRangeDenied",
      'pods "a-b" is forbidden: maximum cpu usage per Container is 1, but limit is 2',
      undefined,
    ],
    [
      "admission-denied",
      "AdmissionDenied",
      'pods "a-b" is forbidden: no PriorityClass with name high was found',
      undefined,
    ],
    [
      "service-account-missing",
      "ServiceAccountMissing",
      'pods "a-b" is forbidden: error looking up service account shop/exporter: serviceaccount "exporter" not found',
      "serviceaccount shop/exporter",
    ],
  ])("has the finding %s %s for %s", (check, reason, message, cause) => {
    const found = seen([rejectedWith(message)], 610);
    expect(found).toMatchObject({ check, reason, since: time(1), sinceSource: "event FailedCreate firstTimestamp" });
    expect(found?.cause).toBe(cause);
    expect(found?.evidence[0]).toContain(message.slice(0, 40));
  });

  it.each([
    ["tls: failed to verify certificate: x509: certificate signed by unknown authority", /is not trusted/],
    ["context deadline exceeded", /does not respond/],
  ])("says why a webhook has failed with %s", (error, words) => {
    const found = seen(
      [rejectedWith(`Internal error occurred: failed calling webhook "a.example.com": ${error}`)],
      610,
    );
    expect([found?.headline, found?.message]).toEqual([expect.stringMatching(words), expect.stringMatching(words)]);
  });

  it("ignores what a webhook quotes", () => {
    const text = 'admission webhook "a.example.com" denied the request: exceeded quota: faked';
    expect(seen([rejectedWith(text)], 610)).toMatchObject({
      check: "admission-denied",
      cause: "webhook a.example.com",
    });
  });

  it("counts from the first of several events, in any order", () => {
    const events = [300, 1, 120].map((first) =>
      rejectedWith(`pods "a-${first}" is forbidden: exceeded quota: compute, requested`, { first, last: first }),
    );
    for (const order of [events, events.toReversed()]) {
      expect(seen(order, 310)).toMatchObject({ check: "quota-exceeded", since: time(1), state: "stuck" });
      expect(seen(order, 310)?.evidence).toEqual([expect.stringContaining("(3 times)")]);
    }
  });

  it("reports the latest of several reasons", () => {
    const events = [
      rejectedWith('pods "a" is forbidden: exceeded quota: compute, requested', { first: 1, last: 100 }),
      rejectedWith('admission webhook "a.example.com" denied the request: no', { first: 110, last: 600 }),
    ];
    expect(seen(events, 600)).toMatchObject({ check: "admission-denied", since: time(110) });
  });

  it("ignores events before the last pod was created", () => {
    const old = rejectedWith('pods "a" is forbidden: exceeded quota: compute, requested', { first: 1, last: 100 });
    const again = rejectedWith('pods "b" is forbidden: exceeded quota: compute, used', { first: 700, last: 900 });
    const failed = endedPod(500, { phase: "Failed", metadata: { creationTimestamp: time(200) } });
    const subject = job({ status: { startTime: CREATED, failed: 1 } });
    expect(seen([old], 560, { job: subject, pods: [failed] })?.reason).toBe("Retrying");
    expect(seen([old, again], 910, { job: subject, pods: [failed] })).toMatchObject({
      check: "quota-exceeded",
      since: time(700),
    });
  });

  it("has the finding no-pods 15 minutes after the last failure", () => {
    const event = rejectedWith("Timeout: request did not complete");
    expect(seen([event], 600 + 900)?.check).toBe("admission-denied");
    expect(evaluationAt({ job: started, events: [event] }, 700).dueAt).toBe(Date.parse(time(1_500)) + 1);
    expect(seen([event], 600 + 901)).toMatchObject({ check: "no-pods", since: time(600) });
  });

  it("keeps the finding of a rule if its events age", () => {
    const found = seen([rejectedWith('pods "a" is forbidden: exceeded quota: compute, requested')], DAY);
    expect(found).toMatchObject({ check: "quota-exceeded", since: time(1), severity: "warning" });
    expect(found?.evidence[1]).toBe(`No event shows an attempt after ${time(600)}`);
  });

  it.each([started, job(untouched)])("does not blame the Job controller if its events age", (subject) => {
    const found = seen([rejectedWith("Timeout: request did not complete")], DAY, { job: subject });
    expect([found?.reason, found?.severity, found?.cause, found?.message]).toEqual([
      "PodsNotCreated",
      "warning",
      undefined,
      "The Job has no pods, and no event shows a retry since the last attempt failed: Timeout: request did not complete",
    ]);
  });

  it.each([
    [
      "exceeded quota: q, requested: cpu=2, used: cpu=7, limited: cpu=8",
      "it is full, with a limit of cpu=8",
      "describe resourcequota q",
    ],
    [
      "exceeded quota: q, requested: cpu=9, used: cpu=0, limited: cpu=8",
      "each pod needs more than the quota's limit of cpu=8",
      "describe resourcequota q",
    ],
    [
      "failed quota: q: must specify limits.cpu for: a,b; requests.cpu for: a",
      "they must specify limits.cpu, requests.cpu",
      "get job export-1",
    ],
    [
      'violates PodSecurity "restricted:latest": runAsNonRoot != true (pod must set it), seccompProfile (pod must set it)',
      "runAsNonRoot != true, seccompProfile",
      "get job export-1",
    ],
    ['admission webhook "a.example.com" denied the request: no tag', "no tag", "get job export-1"],
    [
      'failed calling webhook "a.example.com": context deadline exceeded',
      "context deadline exceeded",
      "webhookconfigurations",
    ],
    [
      "ValidatingAdmissionPolicy 'p' with binding 'b' denied request: no tag",
      "no tag",
      "get validatingadmissionpolicy p",
    ],
    ["policy 'p' with binding 'b' denied request: no such key", "no such key", "get mutatingadmissionpolicy p"],
    [
      "maximum cpu usage per Pod is 1, but limit is 2",
      "maximum cpu usage per Pod is 1, but limit is 2",
      "describe limitrange",
    ],
    ["no PriorityClass with name high was found", "no PriorityClass with name high was found", "get priorityclasses"],
  ])("gives the reason in %s", (text, why, command) => {
    const found = seen([rejectedWith(`pods "a-b" is forbidden: ${text}`)], 610);
    expect(found?.message.split(": ").slice(1)).toEqual([why]);
    expect(found?.next[0]?.command).toContain(command);
  });

  it("does not call a timeout a rejection", () => {
    expect(seen([rejectedWith("Timeout")], 610)?.message).toBe("The API server fails to create the pods: Timeout");
  });

  it("needs no events in its first seconds, or if it has a pod", () => {
    const event = rejectedWith('pods "a" is forbidden: exceeded quota: compute, requested', { last: 10 });
    expect(seen([event], 29)).toBeUndefined();
    expect(evaluationAt({ job: started, events: [event] }, 5).dueAt).toBe(Date.parse(time(30)));
    expect(seen([event], 30)?.check).toBe("quota-exceeded");
    expect(seen([event], 310, { pods: [podOf()] })).toBeUndefined();
  });

  it("is reported even if its status is empty", () => {
    const message =
      'pods "a" is forbidden: error looking up service account shop/exporter: serviceaccount "exporter" not found';
    expect(seen([rejectedWith(message)], 610, { job: job(untouched) })).toMatchObject({
      check: "service-account-missing",
      since: time(1),
    });
    expect(seen([], 610, { job: job(untouched) })?.check).toBe("job-ignored");
  });

  it("supports both event APIs", () => {
    const { firstTimestamp: _, lastTimestamp: __, count: ___, ...rest } = rejectedWith("pods: exceeded quota: q, used");
    const event = {
      ...rest,
      eventTime: `${time(5).slice(0, -1)}.000000Z`,
      series: { count: 7, lastObservedTime: time(590) },
    };
    const found = seen([event], 600);
    expect(found).toMatchObject({
      check: "quota-exceeded",
      since: time(5),
      sinceSource: "event FailedCreate eventTime",
    });
    expect(found?.evidence[0]).toContain("(7 times)");
  });

  it("escapes and shortens the text of events", () => {
    const found = seen([rejectedWith(`exceeded quota: \u001b[2Jq, ${"x".repeat(9_000)}`)], 600);
    expect(JSON.stringify(found)).not.toContain("\\u001b");
    expect(found?.evidence[0]?.length).toBeLessThan(400);
  });
});

describe("indexes-blocked", () => {
  const spec = { completionMode: "Indexed", completions: 3, backoffLimitPerIndex: 0 };
  const blocked = (startTime: string): Job => job({ spec, status: { startTime, failed: 1, failedIndexes: "0" } });
  const pods = [endedPod(600, { phase: "Failed" }), endedPod(300, { phase: "Failed", metadata: meta("export-1-y") })];

  it.each([
    ["the end of its last pod", CREATED, 600, "pod status: end of its containers"],
    ["its start if it was suspended after that", time(900), 900, "Job status.startTime"],
  ])("counts from %s, also in the first evaluation", (_, startTime, since, sinceSource) => {
    const expected = { check: "indexes-blocked", state: "stuck", since: time(since), sinceSource };
    expect(findingAt({ job: blocked(startTime), pods }, since + 3_600)).toMatchObject(expected);
  });
});

describe("failures that a podFailurePolicy ignores", () => {
  const ignoring = job({ spec: { podFailurePolicy: {} }, status: { startTime: CREATED, ready: 0 } });

  it("are not a stale status", () => {
    const pods = [endedPod(60, { phase: "Failed" })];
    expect(findingAt({ job: ignoring, pods, events: [] }, 60, 300)?.reason).toBe("Retrying");
    expect(findingAt({ job: started, pods, events: [] }, 60, 300)?.check).toBe("stale-status");
  });

  it("cause a backoff even if the pod is deleted", () => {
    const scene = { job: ignoring, events: [] };
    expect(findingAt(scene, DAY, DAY + 599)).toBeUndefined();
    expect(findingAt(scene, DAY, DAY + 1_200)).toMatchObject({ reason: "NoCreateAttempt", state: "stuck" });
    expect(findingAt({ job: started, events: [] }, DAY)).toMatchObject({ reason: "NoCreateAttempt", state: "stuck" });
  });
});

describe("no-pods", () => {
  it("waits for the longest backoff after a failed pod", () => {
    const subject = job({ status: { startTime: CREATED, failed: 1 } });
    const scene = { job: subject, pods: [endedPod(60, { phase: "Failed" })], events: [] };
    expect(findingAt(scene, 659)?.reason).toBe("Retrying");
    expect(evaluationAt(scene, 100).dueAt).toBe(Date.parse(time(660)));
    expect(findingAt(scene, 660 + 600)).toMatchObject({ check: "no-pods", since: time(660), state: "stuck" });
  });

  it("counts from the last attempt", () => {
    const made = eventAbout("export-1", "SuccessfulCreate", { first: 100 });
    expect(findingAt({ job: started, events: [made] }, 700)).toMatchObject({ since: time(100), state: "stuck" });
  });

  it("reports PodsNotCreated if the events are not known", () => {
    expect(findingAt({ job: started }, 3_600)).toMatchObject({
      check: "no-pods",
      reason: "PodsNotCreated",
      severity: "warning",
    });
  });

  it("leaves a Job that has all its completions to no-progress", () => {
    const done = job({ status: { startTime: CREATED, succeeded: 1 } });
    expect(findingAt({ job: done, events: [] }, 0, DAY)).toMatchObject({ reason: "JobNotFinished", state: "stuck" });
  });

  it("reports nothing about a Job that has a parallelism of 0", () => {
    const paused = job({ spec: { parallelism: 0 }, status: { startTime: CREATED } });
    expect(findingAt({ job: paused, events: [] }, 0, DAY)).toBeUndefined();
  });
});
