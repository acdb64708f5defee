import { beforeAll, describe, expect, test } from "vitest";
import { resources } from "../../../src/library/kube/index.ts";
import { EmbeddedCluster, OUTCOME_ANNOTATION, simulateJobs } from "../../../src/testing/index.ts";
import { eventually, type Json, Kubelet, type PodStep } from "../../real/harness/index.ts";
import { BUSYBOX } from "../../real/harness/node/index.ts";
import { forEach } from "../../real/jobs.ts";
import {
  AWAITS_EXIT,
  type JobDraft,
  jobSpecOf,
  NodeNamespace,
  PATIENCE,
  WORKS,
} from "../../real/node/node-namespace.ts";
import { useSharedNode } from "./shared-node.ts";

/** One Job with one pod. The Job is deleted when the status of the pod contains `until`. */
interface Scenario {
  readonly name: string;
  readonly job: JobDraft;
  readonly until: string;
  /** A real container gets this code once the kubelet has reported that it runs. */
  readonly exitCode?: number;
  /** What makes `simulateJobs` and the `Kubelet` of the harness do the same. */
  readonly outcome: string;
  readonly steps: readonly PodStep[];
}

const SCENARIOS: readonly Scenario[] = [
  {
    name: "succeeds",
    job: { script: AWAITS_EXIT },
    exitCode: 0,
    until: '"phase":"Succeeded"',
    outcome: "succeeds 5s",
    steps: ["running", "succeeded"],
  },
  {
    name: "fails",
    job: { script: AWAITS_EXIT, spec: { backoffLimit: 0 } },
    exitCode: 1,
    until: '"phase":"Failed"',
    outcome: "fails 5s",
    steps: ["running", "failed"],
  },
  { name: "stopped", job: { script: WORKS }, until: '"phase":"Running"', outcome: "runs-on", steps: ["running"] },
  {
    name: "no-image",
    job: { main: { image: `${BUSYBOX}:v9` } },
    until: "ImagePullBackOff",
    outcome: "image-pull-fails",
    steps: [{ waiting: "ErrImagePull" }, { waiting: "ImagePullBackOff" }],
  },
  {
    name: "too-large",
    job: { main: { resources: { requests: { cpu: "1000" } } } },
    until: "Unschedulable",
    outcome: "unschedulable",
    steps: [{ unplaced: "0/1 nodes are available: 1 Insufficient cpu." }],
  },
];

/** All versions of a pod from its creation to its deletion, and its Events in the order of their creation. */
interface Life {
  readonly versions: Json[];
  readonly events: Json[];
  isOver: boolean;
}

function note(life: Life, type: string, object: Json): void {
  if (object["involvedObject"] === undefined) {
    life.versions.push(object);
    life.isOver = type === "DELETED";
  } else if (type === "ADDED" && object["involvedObject"].kind === "Pod") {
    life.events.push(object);
  }
}

function hasReached({ versions }: Life, { until }: Scenario): boolean {
  return versions.some((pod) => JSON.stringify(pod["status"]).includes(until));
}

async function playOnNode(namespace: NodeNamespace, scenario: Scenario, pod: object = {}): Promise<Life> {
  const life: Life = { versions: [], events: [], isOver: false };
  const stopping = new AbortController();
  const watches: Promise<void>[] = [];
  const watch = async (path: string): Promise<void> => {
    for await (const { type, object } of namespace.node.raw.lines(path, stopping.signal)) note(life, type, object);
  };
  for (const path of [`${namespace.core}/pods`, `${namespace.core}/events`]) {
    watches.push(watch(`${path}?watch=true&resourceVersion=${await namespace.node.version(path)}`));
  }
  const watchesEnded = Promise.allSettled(watches);
  // The volume of the token gets a FailedMount whenever the kubelet needs more than a second to watch its ConfigMap.
  await namespace.createJob("work", { ...scenario.job, pod: { automountServiceAccountToken: false, ...pod } });
  await eventually(`the pod reaches ${scenario.until}`, () => hasReached(life, scenario), PATIENCE);
  await namespace.deleteJob("work");
  await eventually("the pod is gone", () => life.isOver, PATIENCE);
  stopping.abort();
  await watchesEnded;
  return life;
}

async function playSimulated(scenario: Scenario): Promise<Life> {
  const life: Life = { versions: [], events: [], isOver: false };
  await using cluster = await EmbeddedCluster.start();
  cluster.objects.onChange(resources.pods, ({ type, object }) => note(life, type, object as unknown as Json));
  cluster.objects.onChange(resources.events, ({ type, object }) => note(life, type, object as unknown as Json));
  simulateJobs(cluster);
  const metadata = { name: "work", annotations: { [OUTCOME_ANNOTATION]: scenario.outcome } };
  cluster.objects.create(resources.jobs, { metadata, spec: jobSpecOf(scenario.job) });
  await cluster.settle({ advance: 8_000 });
  expect(hasReached(life, scenario)).toBe(true);
  cluster.objects.delete(resources.jobs, "work", { propagationPolicy: "Background" });
  await cluster.settle({ advance: 8_000 });
  expect(life.isOver).toBe(true);
  return life;
}

/**
 * The kubelet samples its containers once per second, so it may or may not report what happens while a sandbox stops. These versions are
 * left out on both sides.
 */
function isStopping({ metadata, status }: Json): boolean {
  if (["Succeeded", "Failed"].includes(status.phase)) return false;
  return metadata.deletionTimestamp !== undefined || status.containerStatuses?.[0].state.terminated !== undefined;
}

function statesOf({ versions }: Life, describeState: (status: Json) => string): string[] {
  const states = versions.filter((pod) => !isStopping(pod)).map((pod) => describeState(pod["status"]));
  return [...new Set(states)];
}

/** Leaves out only times and IDs. */
function fullState({ phase, startTime, conditions = [], containerStatuses = [] }: Json): string {
  const containers = containerStatuses.map(({ name, ready, started, restartCount, state }: Json) => {
    const [kind, { reason, message, exitCode }] = Object.entries(state)[0] as [string, Json];
    return JSON.stringify({ name, ready, started, restartCount, kind, reason, message, exitCode });
  });
  const lines = conditions.map(
    ({ type, status, reason = "", message = "" }: Json) => `${type}=${status} ${reason} ${message}`,
  );
  return [phase, startTime ? "started" : "not started", ...lines, ...containers].join("\n");
}

/** What the `Kubelet` of the harness is asked to report. */
function roughState({ phase, conditions = [], containerStatuses = [] }: Json): string {
  const [kind, { reason, exitCode }] = Object.entries(containerStatuses[0]?.state ?? { none: {} })[0] as [string, Json];
  const statusOf = (wanted: string): string => conditions.find(({ type }: Json) => type === wanted)?.status;
  return JSON.stringify({
    phase,
    scheduled: statusOf("PodScheduled"),
    ready: statusOf("Ready"),
    kind,
    reason,
    exitCode,
  });
}

/** The scheduler and the kubelet send their Events independently, so only those of one sender have an order. */
function eventsOf({ events, versions }: Life): Record<string, string[]> {
  const { namespace, name } = (versions[0] as Json).metadata;
  const bySender = Object.groupBy(events, (event) => event["reportingComponent"] as string);
  const textOf = ({ type, reason, message, involvedObject }: Json): string =>
    `${type} ${reason} ${involvedObject.fieldPath ?? ""}: ${message.replace(`${namespace}/${name}`, "POD")}`;
  return Object.fromEntries(
    Object.entries(bySender).map(([sender, sent = []]) => [sender, [...new Set(sent.map(textOf))]]),
  );
}

describe("a simulated kubelet and a real one", () => {
  const node = useSharedNode();
  const real = new Map<string, Life>();

  beforeAll(async () => {
    await forEach(SCENARIOS, async (scenario) => {
      const namespace = await NodeNamespace.create(node(), scenario.name);
      const end = async (): Promise<void> => {
        if (scenario.exitCode !== undefined) await namespace.exit(await namespace.podIn("Running"), scenario.exitCode);
      };
      const [life] = await Promise.all([playOnNode(namespace, scenario), end()]);
      real.set(scenario.name, life);
    });
  }, 300_000);

  test.for(SCENARIOS)("$name: simulateJobs gives the same states and Events in the same order", async (scenario) => {
    const simulated = await playSimulated(scenario);
    const life = real.get(scenario.name) as Life;
    expect(statesOf(simulated, fullState)).toEqual(statesOf(life, fullState));
    expect(eventsOf(simulated)).toEqual(eventsOf(life));
  });

  test.concurrent.for(SCENARIOS)(
    "$name: the Kubelet of the harness gives the same states in the same order",
    async (scenario) => {
      const namespace = await NodeNamespace.create(node(), `scripted-${scenario.name}`);
      await using _kubelet = new Kubelet(node(), { namespace: namespace.name, plan: () => scenario.steps });
      const scripted = await playOnNode(namespace, scenario, { schedulerName: "test" });
      // It saves the write of this state, unless a plan names it.
      const expected = statesOf(real.get(scenario.name) as Life, roughState).filter(
        (state) => !state.includes("ContainerCreating"),
      );
      expect(statesOf(scripted, roughState)).toEqual(expected);
    },
  );
});
