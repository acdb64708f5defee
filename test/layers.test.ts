import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { beforeAll, expect, test } from "vitest";
import config from "../oxlint.config.ts";

const RESTRICTED = "eslint(no-restricted-imports)";
const PROTOTYPE = "eslint(no-restricted-properties)";
const CIRCLE = "import(no-cycle)";

const value = (path: string): string => `export { value } from "${path}";`;
const type = (path: string): string => `import type { Value } from "${path}";\nexport type Values = Value[];`;
const lazy = (path: string): string => `export const value = import("${path}");`;

/** Files with one import or one patch each, and the rule that rejects it. */
const cases: readonly (readonly [what: string, file: string, source: string, rule?: string])[] = [
  ["the library imports a lower layer", "src/library/manager/a.ts", value("../cache/index.ts")],
  ["the library imports a higher layer", "src/library/kube/a.ts", value("../cache/index.ts"), RESTRICTED],
  ["the sidecar imports the library", "src/lag/a.ts", value("../library/cache/index.ts")],
  ["the library imports the sidecar", "src/library/manager/b.ts", value("../../lag/index.ts"), RESTRICTED],
  ["the library imports its types", "src/library/manager/c.ts", type("../../lag/index.ts"), RESTRICTED],
  ["the library imports it later", "src/library/manager/d.ts", lazy("../../lag/index.ts"), RESTRICTED],
  ["an entry point imports the library", "src/a.ts", value("./library/cache/index.ts")],
  ["an entry point imports the sidecar", "src/b.ts", value("./lag/index.ts"), RESTRICTED],
  ["an entry point imports an example", "src/c.ts", value("../examples/cronjob/index.ts"), RESTRICTED],
  ["a command imports the sidecar", "src/cli/a.ts", value("../lag/index.ts")],
  ["a command imports an example", "src/cli/b.ts", value("../../examples/cronjob/index.ts"), RESTRICTED],
  ["a command imports the race detector", "src/cli/c.ts", value("../race/local/index.ts")],
  ["doctor imports the sidecar", "src/cli/doctor/a.ts", value("../../sidecar/index.ts")],
  ["doctor imports the race detector", "src/cli/doctor/b.ts", value("../../race/local/index.ts"), RESTRICTED],
  ["doctor imports the demo", "src/cli/doctor/c.ts", value("../../demo/index.ts"), RESTRICTED],
  ["the library imports an inner file", "src/library/manager/e.ts", value("../cache/informer.ts"), RESTRICTED],
  ["the sidecar imports an inner file", "src/lag/b.ts", value("../library/cache/informer.ts"), RESTRICTED],
  ["a feature imports the sources", "src/jobs/a.ts", value("../cluster/sources/index.ts")],
  ["a feature imports another", "src/jobs/b.ts", value("../controllers/index.ts"), RESTRICTED],
  ["a source imports a feature", "src/cluster/sources/a.ts", value("../../jobs/index.ts"), RESTRICTED],
  ["the race detector imports a format", "src/race/local/a.ts", value("../../formats/mask/index.ts")],
  ["the race detector imports the sidecar", "src/race/local/b.ts", value("../../lag/index.ts"), RESTRICTED],
  ["a file imports a circle", "src/library/base/a.ts", value("./b.ts")],
  ["a circle starts", "src/library/base/b.ts", value("./c.ts"), CIRCLE],
  ["a circle ends", "src/library/base/c.ts", value("./b.ts"), CIRCLE],
  ["a circle of types starts", "src/library/base/d.ts", type("./e.ts"), CIRCLE],
  ["a circle of types ends", "src/library/base/e.ts", type("./d.ts"), CIRCLE],
  ["a test spies on an object", "test/a.ts", 'vi.spyOn(client, "watch");'],
  ["a test spies on a prototype", "test/b.ts", 'vi.spyOn(KubeClient.prototype, "watch");', PROTOTYPE],
  ["a test assigns to a prototype", "test/c.ts", "KubeClient.prototype.watch = watch;", PROTOTYPE],
  ["a test takes a prototype", "test/d.ts", "export const { prototype } = KubeClient;", PROTOTYPE],
  ["a test asks for a prototype", "test/e.ts", "Object.getPrototypeOf(client).watch = watch;", PROTOTYPE],
];

let diagnostics: readonly { readonly filename: string; readonly code: string }[];

beforeAll(() => {
  const cwd = mkdtempSync(join(tmpdir(), "stalewatch-layers-"));
  for (const [, file, source] of cases) {
    mkdirSync(dirname(join(cwd, file)), { recursive: true });
    writeFileSync(join(cwd, file), source);
  }
  writeFileSync(join(cwd, ".oxlintrc.json"), JSON.stringify({ ...config, options: { typeAware: false } }));
  const oxlint = join(import.meta.dirname, "../node_modules/oxlint/bin/oxlint");
  const { stdout } = spawnSync(process.execPath, [oxlint, "--format=json", "src", "test"], { cwd, encoding: "utf8" });
  ({ diagnostics } = JSON.parse(stdout) as { diagnostics: typeof diagnostics });
  return () => rmSync(cwd, { recursive: true });
});

test.each(cases)("what the linter reports if %s", (_what, file, _source, rule?: string) => {
  const broken = diagnostics.filter(({ filename }) => filename === file).map(({ code }) => code);
  expect(broken).toEqual(rule ? [rule] : []);
});
