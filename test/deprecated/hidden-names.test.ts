import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { renderFlagsPage } from "../../scripts/generate/flags-doc.ts";
import { commands } from "../../src/cli/main.ts";
import { folderOf } from "../cluster/sources/files.ts";
import { OLD_CHECKS, stalewatch } from "./commands.ts";

const ROOT = join(import.meta.dirname, "../..");

const FLAGS = String.raw`limits|parents|heartbeat-interval|leader-elect[\w-]*`;
const CHECKS = OLD_CHECKS.flatMap(([, name, id]) => (name === id || !name.includes("-") ? [] : name));
const OLD_NAME = new RegExp(
  [
    String.raw`(--|-l )(${FLAGS})(?![\w-])`,
    // These have no effect in the sidecar.
    String.raw`(--|-l )(concurrency|feature-gates)\b|STALEWATCH_(CONCURRENCY|FEATURE_GATES)`,
    // Other commands have kubectl's flag with this name.
    String.raw`stalewatch (run|lag|doctor)\b.* --watch(?![\w-])`,
    String.raw`STALEWATCH_(LIMITS|PARENTS|WATCH|SERVER|OUTPUT|HEARTBEAT\w*|LEADER\w*)\b`,
    String.raw`\b(S[0-4]\d|${CHECKS.join("|")})\b`,
    "Stalewatch(Absent|CacheNotCatchingUp|CacheNotMoving|ListsFailing|SharedCause|WatchFlapping)",
    "/api/v1/intervals",
  ].join("|"),
  "g",
);

describe("deprecated names are missing", () => {
  it.each([
    ...commands.map(({ name }) => `${name} --help`),
    "explain",
    "explain -o json",
    "completion bash",
    "completion zsh",
    "completion fish",
  ])("from stalewatch %s", async (line) => {
    const { code, out } = await stalewatch(line.split(" "));
    expect([code, out.match(OLD_NAME)]).toEqual([0, null]);
  });

  it.each(["run", "lag", "doctor"])("from the help of %s, where --watch named a type", async (command) => {
    expect((await stalewatch([command, "--help"])).out).not.toMatch(/--watch(?![\w-])/);
  });

  it("from the help of the demo", async () => {
    expect((await stalewatch(["demo", "--help"])).out).not.toContain("bind-address");
  });

  it.each([
    "run --limit",
    "run --parent",
    "run --leader-elec",
    "run --concurency",
    "run --feature-gate",
    "demo --status-bind-addres",
    "explain S133",
    "explain pile-upp",
    "explain StalewatchAbsen",
  ])("from the suggestions for %s", async (line) => {
    const { code, err } = await stalewatch(line.split(" "));
    const remedy = err.split(": ").at(-1) ?? "";
    expect([code, remedy.match(OLD_NAME)]).toEqual([2, null]);
    expect(remedy).not.toContain("bind-address");
  });

  it("from the suggestions for keys", async () => {
    const { err } = await stalewatch(["run", "--config", join(folderOf({ config: "limit: x" }), "config")]);
    expect(err).toMatch(/unknown key limit: use kubeconfig, /);
    expect(err).not.toMatch(/limits|parents|leader|heartbeat|concurrency|feature-gates/);
  });

  it("from the docs", async () => {
    const pages = globSync(["README.md", "{docs,examples,charts}/**/*.md"], {
      cwd: ROOT,
      exclude: ["**/node_modules"],
    });
    expect(pages).toContain("docs/reference/flags.md");
    const found = pages.flatMap((page) =>
      (readFileSync(join(ROOT, page), "utf8").match(OLD_NAME) ?? []).map((name) => `${page}: ${name}`),
    );
    expect(found).toEqual([]);
    expect((await renderFlagsPage()).match(OLD_NAME)).toBeNull();
  });
});
