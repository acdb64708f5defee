import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { examineVersion } from "../../src/cli/doctor/kubernetes-version.ts";
import { OLDER_VERSIONS } from "../real/harness/versions.ts";

const tested = OLDER_VERSIONS.map((version) => Number(version.split(".")[1]));
const oldest = Math.min(...tested);

function read(path: string): string {
  return readFileSync(join(import.meta.dirname, "../..", path), "utf8");
}

test.each(["README.md", "docs/releases.md"])("%s promises the oldest tested version of Kubernetes", (path) => {
  expect(read(path).match(/Kubernetes 1\.\d+ or newer/g)).toEqual([`Kubernetes 1.${oldest} or newer`]);
});

test("docs/evidence.md calls exactly the tested versions tested", () => {
  const newest = Number(/k8s\.io\/kubernetes v1\.(\d+)/.exec(read("tools/kubernetes/go.mod"))?.[1]);
  const rows = read("docs/evidence.md").matchAll(/^\| 1\.(\d+) \|/gm);
  expect(Array.from(rows, ([, minor]) => Number(minor)).toReversed()).toEqual([...tested, newest]);
});

test("doctor remarks on the versions before the oldest tested one", () => {
  expect(examineVersion(`v1.${oldest}.0`).message).toBe(`Kubernetes v1.${oldest}.0`);
  expect(examineVersion(`v1.${oldest - 1}.0`).message).toContain(`older than 1.${oldest}`);
});

test("the chart installs on every version that doctor accepts, and on no other", () => {
  const first = Number(/kubeVersion: ">=1\.(\d+)/.exec(read("charts/stalewatch/Chart.yaml"))?.[1]);
  expect(first).toBeLessThanOrEqual(oldest);
  expect([first - 1, first].map((minor) => examineVersion(`v1.${minor}.0`).ok)).toEqual([false, true]);
});
