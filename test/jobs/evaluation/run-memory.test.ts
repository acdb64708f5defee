import { expect, it } from "vitest";
import { RunMemory } from "../../../src/jobs/evaluation/run-memory.ts";
import { condition, time } from "../../checks/scene.ts";
import { at, job } from "../../cluster/builders.ts";

function failed(key, isDeleted) {
  const [namespace, name] = key.split("/");
  const metadata = { namespace, name, uid: key, ...(isDeleted && { deletionTimestamp: time(1) }) };
  return job({ metadata, spec: { ttlSecondsAfterFinished: 1 }, status: { conditions: [condition("Failed", 0)] } });
}

/** Fills the memory, and returns the key of what one more failure displaces. */
function displaced(first, areDeleted) {
  const memory = new RunMemory();
  memory.observeJob(failed(first, true), at(1));
  for (let index = 1; index < 2_000; index++) memory.observeJob(failed(`ci/run-${index}`, areDeleted), at(1));
  return memory.observeJob(failed("ci/newest", false), at(1));
}

it.each([
  ["another namespace's deleted Job", "shop/hook", true, "ci/run-1"],
  ["a deleted Job, while old ones still exist", "ci/hook", false, "ci/run-1"],
  ["its newest Job", "ci/hook", true, "ci/hook"],
])("a mass failure doesn't displace %s", (_, first, areDeleted, expected) => {
  expect(displaced(first, areDeleted)).toBe(expected);
});

it("a lasting mass failure displaces its Jobs in order, and skips one that is already forgotten", () => {
  const memory = new RunMemory();
  const add = (index) => memory.observeJob(failed(`ci/run-${index}`, true), at(1));
  for (let index = 0; index <= 2_000; index++) add(index);
  memory.forget("ci/run-1");
  const keys = Array.from({ length: 251 }, (_, index) => add(2_001 + index));
  expect(keys).toEqual([undefined, ...Array.from({ length: 250 }, (_, index) => `ci/run-${index + 2}`)]);
});
