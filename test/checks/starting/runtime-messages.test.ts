// Pairs of messages that look alike, and have different causes.
import { describe, expect, it } from "vitest";
import type { Finding } from "../../../src/cluster/findings/index.ts";
import { job } from "../../cluster/builders.ts";
import { condition, findingAt, podOf } from "../scene.ts";

const IMAGE = "example.com/export:v2";
const ACTIVE = job({ status: { active: 1 } });

function waitingWith(reason: string, message: string): Finding | undefined {
  const containerStatuses = [{ name: "main", image: IMAGE, state: { waiting: { reason, message } } }];
  return findingAt({ job: ACTIVE, pods: [podOf({ status: { phase: "Pending", containerStatuses } })] }, 1_200);
}

describe("a pull that fails", () => {
  const mirror = "(Mirrors also failed: [cache.example.com/export:v2: manifest unknown]): ";

  it.each([
    [
      "at the manifest",
      `code = NotFound desc = failed to resolve reference "${IMAGE}": not found`,
      "NotFound",
      /^Push/,
    ],
    [
      "at a lost snapshot",
      "code = NotFound desc = parent snapshot sha256:1f does not exist: not found",
      undefined,
      /^Wait for the next pull/,
    ],
    ["at a mirror and the registry", `${mirror}reading manifest v2: manifest unknown`, "NotFound", /^Push/],
    ["at a mirror and a timeout", `${mirror}dial tcp 192.0.2.1:443: i/o timeout`, undefined, /node can reach it/],
    ["at a signature", "Source image rejected: no signature exists", undefined, /^Sign the image/],
    ["at a signed URL", 'Get "https://cdn.example.com/data?signature=1f": EOF', undefined, /node can reach it/],
  ])("%s has its own step", (_, message, detail, step) => {
    const finding = waitingWith("ErrImagePull", message);
    expect([finding?.detail, finding?.next[0]?.text]).toEqual([detail, expect.stringMatching(step)]);
  });

  it.each([IMAGE, "example.com/model:v9"])("names the image %s, which may be that of a volume", (image) => {
    const finding = waitingWith("ImagePullBackOff", `Back-off pulling image "${image}"`);
    expect(finding?.cause).toBe(`image ${image}`);
  });
});

it.each([
  ['secret "db" not found', "Invalid", /^Create Secret db/],
  ["services have not yet been read at least once", undefined, /load on the node/],
])("a container that cannot be created after %j has its own step", (message, detail, step) => {
  const finding = waitingWith("CreateContainerConfigError", message);
  expect([finding?.detail, finding?.next[0]?.text]).toEqual([detail, expect.stringMatching(step)]);
});

it.each([
  ["binding volumes: context deadline exceeded", "volume-mount"],
  ["internal error", "no-progress"],
])("the scheduler's error %j is a finding of %s", (message, check) => {
  const conditions = [condition("PodScheduled", 0, { status: "False", reason: "SchedulerError", message })];
  const pod = { ...podOf(), spec: { containers: [{ name: "main" }] }, status: { phase: "Pending", conditions } };
  expect(findingAt({ job: ACTIVE, pods: [pod] }, 2_400)?.check).toBe(check);
});
