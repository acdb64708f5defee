import { readFileSync } from "node:fs";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { JOB_NAME_LABEL, resources } from "../../../../src/library/kube/index.ts";
import { EmbeddedCluster } from "../../../../src/testing/index.ts";
import { addJob } from "../../../jobs/rig.ts";
import { linesIn, startRecorder } from "./recorder.ts";

interface RecordedEvent {
  readonly kind?: string;
  readonly metadata: { readonly name: string };
  readonly message?: string;
  readonly items?: readonly RecordedEvent[];
}

let cluster: EmbeddedCluster;
beforeEach(async () => void (cluster = await EmbeddedCluster.start()));
afterEach(() => cluster[Symbol.asyncDispose]());

function addEvent(kind: string, name: string, namespace = "default"): void {
  const involvedObject = { apiVersion: kind === "Pod" ? "v1" : "batch/v1", kind, namespace, name, uid: name };
  const metadata = { name: `${name}.1`, namespace };
  cluster.objects.create(resources.events, { metadata, involvedObject, reason: "Failed", message: `about ${name}` });
}

function addPodEvent(): void {
  addEvent("Pod", "export-x2k4p");
}

function expire(): void {
  cluster.objects.delete(resources.events, "default/export-x2k4p.1");
}

/** Returns the messages that a replay has at the end of the file. */
function messagesIn(path: string): readonly string[] {
  const events = new Map<string, string | undefined>();
  for (const line of linesIn(path)) {
    const object = line["object"] as RecordedEvent | undefined;
    if (object?.kind === "EventList") events.clear();
    if (!object?.kind?.startsWith("Event")) continue;
    for (const { metadata, message } of object.items ?? [object]) {
      if (line["type"] === "DELETED") events.delete(metadata.name);
      else if (line["type"] !== "BOOKMARK") events.set(metadata.name, message);
    }
  }
  return [...events.values()].filter((message) => message !== undefined).toSorted();
}

async function record(before: () => void, ...steps: readonly (() => void)[]): Promise<string> {
  before();
  const { path, end } = await startRecorder(cluster);
  for (const step of [() => {}, ...steps]) {
    step();
    await cluster.settle({ advance: 1_000 });
  }
  await end();
  return path;
}

describe("the Events about a pod", () => {
  it("are recorded without their message if no Job has that pod", async () => {
    cluster.objects.create(resources.namespaces, { metadata: { name: "bank" } });
    const before = (): void => {
      addJob(cluster, "web");
      addEvent("Pod", "web-7d9f8b6c55-x2k4p");
      addEvent("Pod", "web-zq8wn", "bank");
    };
    const path = await record(before, () => addEvent("Pod", "postgres-0"));
    const text = readFileSync(path, "utf8");
    expect(text).toContain("postgres-0.1");
    expect(text).not.toContain("about ");
  });

  const signs = {
    "its Job": () => addJob(cluster, "export"),
    "an Event about its deleted Job": () => addEvent("Job", "export"),
    "the pod, whose Job is gone": () => {
      const metadata = { name: "export-x2k4p", labels: { [JOB_NAME_LABEL]: "export" } };
      cluster.objects.create(resources.pods, { metadata, spec: { containers: [{ name: "main", image: "a" }] } });
    },
  };

  describe.each(Object.entries(signs))("are recorded in full with %s", (_, addSign) => {
    it.each([
      ["in the first lists", () => record(() => [addPodEvent(), addSign()])],
      ["before the Event", () => record(addSign, addPodEvent)],
      ["after the list of Events", () => record(addPodEvent, addSign)],
      ["after the Event", () => record(() => {}, addPodEvent, addSign)],
    ])("%s", async (__, play) => {
      expect(messagesIn(await play())).toContain("about export-x2k4p");
    });
  });

  it("don't come back if the Job only appears after they have expired", async () => {
    expect(messagesIn(await record(addPodEvent, expire, signs["its Job"]))).toEqual([]);
  });
});
