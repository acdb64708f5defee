import { describe, expect, it } from "vitest";
import {
  apiVersionOf,
  controllerOf,
  defineResource,
  isFinishedJob,
  isFinishedPod,
  type Job,
  keyOf,
  metadataOf,
  type OwnerReference,
  type Pod,
  refOf,
  resourceName,
  resources,
} from "../../../src/library/kube/index.ts";

describe("a resource type", () => {
  it("has a name and an apiVersion, with or without a group", () => {
    expect(resourceName(resources.jobs)).toBe("jobs.v1.batch");
    expect(apiVersionOf(resources.jobs)).toBe("batch/v1");
    expect(resourceName(resources.pods)).toBe("pods.v1");
    expect(apiVersionOf(resources.pods)).toBe("v1");
  });

  it("is namespaced by default, and custom resources do not use protobuf", () => {
    const type = { group: "demo.test", version: "v1", kind: "Run", resource: "runs" };
    expect(defineResource(type)).toEqual({ ...type, namespaced: true, protobuf: false });
    expect(defineResource({ ...type, namespaced: false }).namespaced).toBe(false);
  });

  it("can be reduced to metadata", () => {
    const { shape, ...reduced } = metadataOf(resources.jobs);
    expect(reduced).toMatchObject({ group: "batch", resource: "jobs", protobuf: false, metadataOnly: true });
    expect(shape?.fields.map(({ name }) => name)).toEqual(["metadata"]);
  });
});

describe("keys", () => {
  it.each([
    ["shop/a", { namespace: "shop", name: "a" }],
    ["a", { name: "a" }],
  ])("%s identifies %j", (key, ref) => {
    expect(keyOf(ref)).toBe(key);
    expect(refOf(key)).toEqual(ref);
  });

  it("omit an empty namespace", () => {
    expect(keyOf({ namespace: "", name: "a" })).toBe("a");
  });
});

function owner(uid: string, controller?: boolean): OwnerReference {
  const reference = { apiVersion: "batch/v1", kind: "CronJob", name: "c", uid };
  return controller === undefined ? reference : { ...reference, controller };
}

describe("controllerOf", () => {
  const metadata = { name: "a", uid: "u", resourceVersion: "1" };

  it("returns the owner reference with controller: true", () => {
    const object = { metadata: { ...metadata, ownerReferences: [owner("1"), owner("2", false), owner("3", true)] } };
    expect(controllerOf(object)?.uid).toBe("3");
  });

  it("returns undefined without such an owner reference", () => {
    expect(controllerOf({ metadata: { ...metadata, ownerReferences: [owner("1")] } })).toBeUndefined();
    expect(controllerOf({ metadata })).toBeUndefined();
  });
});

/** A summary is one number, whatever it was computed from. */
const withoutSummarized = (_: string, value: { summary?: object }): unknown => (value?.summary ? undefined : value);

describe("built-in shapes", () => {
  it.each(Object.entries(resources).filter(([, { protobuf }]) => protobuf))(
    "%s uses each field number once",
    (_name, { shape }) => {
      const numbers = shape?.fields.map(({ number }) => number) ?? [];
      expect(new Set(numbers).size).toBe(numbers.length);
      expect(Math.min(...numbers)).toBeGreaterThan(0);
    },
  );

  it("never keep large or sensitive fields", () => {
    const text = JSON.stringify(
      Object.values(resources).map(({ shape }) => shape),
      withoutSummarized,
    );
    for (const name of ["managedFields", "env", "command", "args", "secret", "configMap", "csi"]) {
      expect(text).not.toContain(`"name":"${name}"`);
    }
    // Only a CronJob keeps a part of its template.
    expect(text.match(/"name":"template"/g)).toHaveLength(1);
    const spec = resources.cronJobs.shape?.fields.find(({ name }) => name === "spec");
    const jobTemplate = spec?.shape?.fields.find(({ name }) => name === "jobTemplate");
    expect(JSON.stringify(jobTemplate).match(/(?<="name":")\w+/g)).toEqual([
      "jobTemplate",
      "metadata",
      "annotations",
      "spec",
      "ttlSecondsAfterFinished",
      "template",
      "metadata",
      "annotations",
      "spec",
      "containers",
      "image",
      "initContainers",
      "image",
    ]);
  });
});

function jobWith(type: string, status = "True"): Job {
  return {
    metadata: { name: "a", uid: "u", resourceVersion: "1" },
    spec: {},
    status: { conditions: [{ type, status }] },
  };
}

describe("isFinishedJob", () => {
  it("returns true only if the Job is Complete or Failed", () => {
    expect(["Complete", "Failed"].map((type) => isFinishedJob(jobWith(type)))).toEqual([true, true]);
    const others = ["Suspended", "FailureTarget", "SuccessCriteriaMet"];
    expect(others.some((type) => isFinishedJob(jobWith(type)))).toBe(false);
    expect(isFinishedJob(jobWith("Failed", "Unknown"))).toBe(false);
    expect(isFinishedJob({ ...jobWith("Failed"), status: { conditions: [] } })).toBe(false);
  });
});

describe("isFinishedPod", () => {
  it("uses the phase, even for a terminating pod", () => {
    const metadata = { name: "p", uid: "p", resourceVersion: "1", deletionTimestamp: "2026-01-01T00:00:00Z" };
    const podIn = (phase?: string): Pod => ({ metadata, spec: {}, status: phase ? { phase } : {} });
    expect(["Succeeded", "Failed"].map((phase) => isFinishedPod(podIn(phase)))).toEqual([true, true]);
    expect(["Running", "Pending", "Unknown", undefined].some((phase) => isFinishedPod(podIn(phase)))).toBe(false);
  });
});
