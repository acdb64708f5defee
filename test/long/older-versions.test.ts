import { spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { OLDER_VERSIONS, useKubernetes } from "../real/harness/index.ts";

const root = join(import.meta.dirname, "../..");

const SUITES = [
  { part: "the checks of Jobs", files: ["stuck-jobs"] },
  { part: "controllers", files: ["silent-controllers", "healthy-controllers"] },
  { part: "the ordinary cluster", files: ["ordinary-cluster"] },
];

/** The library is tested with the newest of the older versions. */
const LIBRARY_SUITES = [
  { part: "the contract", files: ["contract"] },
  { part: "the library", files: ["cache", "projection", "read-your-writes", "election", "documented-controllers"] },
];

describe.each(OLDER_VERSIONS)("Kubernetes %s", (version) => {
  useKubernetes(version);

  // The suites need the global setup of test/real, so they run in another process.
  const suites = version === OLDER_VERSIONS.at(-1) ? [...SUITES, ...LIBRARY_SUITES] : SUITES;
  test.each(suites)("passes the tests of $part", async ({ files }) => {
    const paths = files.map((file) => `test/real/${file}.test.ts`);
    const env = { ...process.env, STALEWATCH_REQUIRE_REAL: "1" };
    const child = spawn("npm", ["run", "test:real", "--", ...paths], { cwd: root, env, stdio: "inherit" });
    expect(await once(child, "exit")).toEqual([0, null]);
  });
});
