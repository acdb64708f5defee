import { Command } from "commander";
import { describe, expect, it } from "vitest";
import { declareFlags, type FlagTable, nameOf } from "../../../src/cli/flags/definition.ts";
import { metricsAddress, runFlags, type RunSettings } from "../../../src/cli/flags/run.ts";
import { readSettings } from "../../../src/cli/flags/settings.ts";
import { commands } from "../../../src/cli/main.ts";
import { renderFlagsPage } from "../../../scripts/generate/flags-doc.ts";
import { fileOf } from "../../cluster/sources/files.ts";

async function settings(argv: string[], env: Record<string, string> = {}): Promise<RunSettings> {
  const command = new Command("run").exitOverride();
  declareFlags(command, runFlags);
  command.parse(argv, { from: "user" });
  return await readSettings<RunSettings>(runFlags, { options: command.opts(), env });
}

describe("the address for metrics", () => {
  it.each([
    ["kubeconfig", [], "127.0.0.1:8444"],
    ["pod", [], ":8444"],
    ["pod", ["--metrics-bind-address=:9000"], ":9000"],
    ["pod", ["--metrics-bind-address=0"], "0"],
  ] as const)("with the configuration of a %s and %j is %s", async (source, argv, address) => {
    expect(metricsAddress(await settings([...argv]), { source })).toBe(address);
  });
});

describe("a setting", () => {
  it("comes from its flag, its variable, the file or its default, in this order", async () => {
    const path = fileOf("sync-period: 3m\nkube-api-burst: 7\n", "order.yaml");
    const env = { STALEWATCH_SYNC_PERIOD: "2m" };
    expect(await settings(["--sync-period", "1m", "--config", path], env)).toMatchObject({ syncPeriodMs: 60_000 });
    expect(await settings(["--config", path], env)).toMatchObject({ syncPeriodMs: 120_000 });
    expect(await settings(["--config", path])).toMatchObject({ syncPeriodMs: 180_000 });
    expect(await settings([])).toMatchObject({ syncPeriodMs: 36_000_000 });
    expect(await settings([], { STALEWATCH_CONFIG: path })).toMatchObject({ burst: 7 });
  });

  it("accepts several values as flags, with commas and as lists", async () => {
    const path = fileOf("namespace: [a, b]\n", "lists.yaml");
    expect(await settings(["--namespace", "a", "-n", "b,c"])).toMatchObject({ namespaces: ["a", "b", "c"] });
    expect(await settings([], { STALEWATCH_NAMESPACE: "a,b" })).toMatchObject({ namespaces: ["a", "b"] });
    expect(await settings(["--config", path])).toMatchObject({
      namespaces: ["a", "b"],
    });
    expect(await settings([])).toMatchObject({ namespaces: [] });
  });

  it("can be a switch, with or without a value", async () => {
    expect(await settings(["--trace-noop"])).toMatchObject({ traceNoop: true });
    expect(await settings(["--metrics-secure=false"])).toMatchObject({ metricsSecure: false });
    expect(await settings(["--config", fileOf("metrics-secure: false", "switch.yaml")])).toMatchObject({
      metricsSecure: false,
    });
  });

  it("can be 0 for probes, which disables them", async () => {
    expect(await settings(["--probe-interval", "0"])).toMatchObject({ probeIntervalMs: 0 });
  });

  it("names resource types like API paths", async () => {
    expect(await settings(["--watch-resource", "apps/v1/deployments,v1/configmaps"])).toMatchObject({
      watchResources: [
        { group: "apps", version: "v1", resource: "deployments" },
        { group: "", version: "v1", resource: "configmaps" },
      ],
    });
  });
});

describe("an invalid setting", () => {
  it.each([
    [["--sync-period", "10 moments"], 'invalid --sync-period "10 moments": write it as "30s", "10m" or "1h30m"'],
    [["--sync-period", "-1m"], 'invalid --sync-period "-1m": use a duration above 0'],
    [["--kube-api-burst", "0"], 'invalid --kube-api-burst "0": use an integer from 1 to 10000'],
    [["--kube-api-burst", "two"], 'invalid --kube-api-burst "two": use an integer from 1 to 10000'],
    [["--log-level", "loud"], 'invalid --log-level "loud": use debug, info, warn or error'],
    [["--metrics-secure=maybe"], 'invalid --metrics-secure "maybe": use true or false'],
    [["--watch-resource", "v1/secrets"], 'invalid --watch-resource "v1/secrets": Stalewatch never reads Secrets'],
    [
      ["--watch-resource", "Deployment"],
      'invalid --watch-resource "Deployment": use a plural such as apps/v1/deployments or v1/configmaps',
    ],
  ])("%j is an error that says what to use", async (argv, message) => {
    await expect(settings(argv)).rejects.toThrow(expect.objectContaining({ message, code: "USAGE" }) as Error);
  });

  it("is named by its variable if that sets it", async () => {
    await expect(settings([], { STALEWATCH_KUBE_API_BURST: "x" })).rejects.toThrow(
      /^invalid STALEWATCH_KUBE_API_BURST "x": /,
    );
  });

  it.each([
    ["typo.yaml", "sync-perid: 1m", /typo\.yaml: unknown key sync-perid: did you mean sync-period\?$/],
    [
      "value.yaml",
      "kube-api-burst: many",
      /^invalid kube-api-burst in .*value\.yaml "many": use an integer from 1 to 10000$/,
    ],
    ["twice.yaml", "context: [a, b]", /twice\.yaml: invalid context: use a single value$/],
    ["empty.yaml", "context:", /empty\.yaml: invalid context: use a single value$/],
    ["list.yaml", "- a\n- b", /list\.yaml is not a map: use the keys /],
    ["nested.yaml", "[".repeat(200_000), /nested\.yaml is larger than 128 KiB: \S+/],
    ["broken.yaml", "a: 1\nb: [1,\n", /broken\.yaml line \d is not valid YAML: \S+/],
  ])("in %s is named with the file, on one line", async (name, text, message) => {
    const failed = settings(["--config", fileOf(text, name)]);
    await expect(failed).rejects.toThrow(message);
    await expect(failed).rejects.toThrow(/^[^\n]*$/);
  });

  it.each([
    ["an alias without an anchor", "a: 1\npassword: *s3cret", 2],
    ["too many aliases", `a: &a [x]\nb: &b [${"*a,".repeat(200)}]\nc: [${"*b,".repeat(200)}]`, 2],
    ["the header of a block", "a: 1\npassword: |s3cret\n  x", 2],
    ["an escape sequence", 'a: 1\npassword: "\\s3cret"', 2],
  ])("in a file that is not valid YAML is named with file and line, without quoting it: %s", async (_, text, line) => {
    const thrown: unknown = await settings(["--config", fileOf(text, "secret.yaml")]).catch((error: unknown) => error);
    expect(String(thrown)).toMatch(new RegExp(`secret\\.yaml line ${line} is not valid YAML: \\S+`));
    expect(String(thrown)).not.toMatch(/s3cret|\n/);
  });

  it.each(["constructor", "__proto__", "toString"])("cannot be %s in any map of a file", async (key) => {
    const map = `{name: a, url: "http://127.0.0.1/metrics", ${key}: {}}`;
    const thresholds = fileOf(`- {check: image-pull, warning: 5m, ${key}: {}}`, "thresholds.yaml");
    const owners = fileOf(`- {version: v1, kind: A, resource: as, jobs: {${key}: {}}}`, "owners.yaml");
    for (const argv of [
      ["--config", fileOf(`${key}: {}`, "config.yaml")],
      ["--config", fileOf(`targets: [${map}]`, "targets.yaml")],
      ["--config", fileOf(`target: {${key}: {}}`, "target.yaml")],
      ["--thresholds", thresholds],
      ["--owners", owners],
    ]) {
      await expect(settings(argv), argv.join(" ")).rejects.toMatchObject({ code: "USAGE" });
    }
  });

  it("can be a missing configuration file", async () => {
    await expect(settings(["--config", "/nowhere.yaml"])).rejects.toThrow(
      /^cannot read --config \/nowhere\.yaml: ENOENT/,
    );
  });
});

it("is documented in docs/reference/flags.md", async () => {
  const page = await renderFlagsPage();
  const missing = Object.values(runFlags as FlagTable)
    .map(nameOf)
    .filter((name) => !page.includes(name));
  expect(missing).toEqual([]);
  expect(page).toContain("| `--sync-period DURATION` | `STALEWATCH_SYNC_PERIOD` | `10h` |");
});

it("has a section in docs/reference/flags.md for each command, and one row for a flag that commands share", async () => {
  const page = await renderFlagsPage();
  for (const { name } of commands) expect(page).toContain(`\n## ${name}\n`);
  expect(page).toContain("| `--step DURATION` |");
  expect(page.match(/^\| `--kubeconfig FILE` .*\| (.*) \|$/gm)).toEqual([
    expect.stringContaining("| lag, controllers, jobs,"),
  ]);
});
