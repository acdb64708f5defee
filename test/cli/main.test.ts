import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { describe, expect, it } from "vitest";
import { parse } from "yaml";
import { clusterFlags } from "../../src/cli/flags/common.ts";
import { type FlagTable, nameOf } from "../../src/cli/flags/definition.ts";
import { commands } from "../../src/cli/main.ts";
import { memoryTerminal } from "./memory-terminal.ts";
import { runCommand, stalewatch } from "./run-command.ts";

/** Returns the headings of a help, each with the names of its commands or flags. */
function sectionsOf(help: string): readonly { heading: string; names: readonly string[] }[] {
  return [...help.matchAll(/^(\S.*):\n((?: .*\n)+)/gm)].map(([, heading = "", lines = ""]) => ({
    heading,
    names: [...lines.matchAll(/^ {2}(?:-\w, )?(\S+)/gm)].map(([, name = ""]) => name),
  }));
}

describe("stalewatch", () => {
  it("prints its commands, with and without --help", async () => {
    const bare = await stalewatch();
    expect(bare).toEqual(await stalewatch("--help"));
    expect(bare.code).toBe(0);
    expect(bare.err).toBe("");
    for (const { name, summary } of commands) {
      expect(bare.out).toMatch(new RegExp(`^  ${name} .*${summary.slice(0, 20)}`, "m"));
    }
  });

  it("lists every command under a task, with stale caches first", async () => {
    const { out } = await stalewatch("--help");
    const tasks = sectionsOf(out).filter(({ heading }) => heading !== "Flags");
    expect(tasks[0]).toEqual({ heading: "Find stale caches", names: ["lag", "race"] });
    expect(tasks.map(({ heading }) => heading)).not.toContain("Commands");
    expect(tasks.flatMap(({ names }) => names)).toEqual([...commands.map(({ name }) => name), "help"]);
  });

  it.each(["lag", "controllers", "jobs", "cronjobs", "wait", "run", "doctor", "record"])(
    "%s --help starts with its own flags, and ends with those for the connection",
    async (name) => {
      const { out } = await stalewatch(name, "--help");
      const groups = sectionsOf(out).filter(({ names }) => names[0]?.startsWith("--"));
      const connection = Object.values(clusterFlags as FlagTable).map((flag) => `--${nameOf(flag)}`);
      expect(groups[0]?.heading).toBe("Flags");
      expect(groups.at(-1)).toEqual({ heading: "Connection", names: expect.arrayContaining(connection) });
    },
  );

  it("wraps the help with the longest flags at 80 columns", async () => {
    const { out } = await runCommand(["run", "--help"], { ...memoryTerminal(), columns: 80 });
    expect(out).toContain("--watch-resource");
    expect(out.split("\n").filter((line) => line.length > 80)).toEqual([]);
  });

  it.each(commands.map(({ name }) => name))("%s --help has an example", async (name) => {
    const help = await stalewatch(name, "--help");
    expect(help).toMatchObject({ code: 0, err: "" });
    expect(help.out).toMatch(new RegExp(`Examples?:\n(.*\n)*  stalewatch ${name}`));
    expect(help).toEqual(await stalewatch("help", name));
    for (const line of help.out.split("\n")) expect(line.length).toBeLessThanOrEqual(100);
  });

  it.each([
    [["verzion"], "error: unknown command verzion: did you mean version?\n"],
    [["frobnicate"], "error: unknown command frobnicate: see stalewatch --help\n"],
    [["--frobnicate"], "error: unknown flag --frobnicate: see stalewatch --help\n"],
    [["demo", "40s"], "error: unexpected argument 40s: see stalewatch demo --help\n"],
    [["version", "--outptu", "json"], "error: unknown flag --outptu: did you mean --output?\n"],
    [["run", "--sync-perid=1m"], "error: unknown flag --sync-perid: did you mean --sync-period?\n"],
    [["run", "--sync-period", "soon"], 'error: invalid --sync-period "soon": write it as "30s", "10m" or "1h30m"\n'],
    [["version", "-o", "xml"], 'error: invalid --output "xml": use table, json or yaml\n'],
    [["replay"], "error: missing argument FILE: see stalewatch replay --help\n"],
    [["jobs", "-n"], "error: --namespace requires a value: see stalewatch jobs --help\n"],
    [["record", "shop"], "error: unexpected argument shop: did you mean -n shop?\n"],
    [
      ["cronjobs", "dump.yaml"],
      "error: dump.yaml looks like a file: use -f dump.yaml, or cronjob/dump.yaml for a CronJob with that name\n",
    ],
  ])("%j is an error on one line, with exit code 2", async (argv, err) => {
    expect(await stalewatch(...argv)).toEqual({ code: 2, out: "", err });
  });

  it("explains how to pass flags through npm run", async () => {
    expect(await runCommand(["demo", "40s"], memoryTerminal({ npm_lifecycle_event: "demo" }))).toEqual({
      code: 2,
      out: "",
      err: "error: unexpected argument 40s: put -- before the flags, so that npm passes them on\n",
    });
  });

  it("prints a stack only with --log-level debug", async () => {
    const plain = await stalewatch("run", "--sync-period", "soon");
    const debug = await stalewatch("run", "--sync-period", "soon", "--log-level", "debug");
    expect(plain.err.split("\n")).toHaveLength(2);
    expect(debug.err).toContain("\n    at ");
  });
});

describe("stalewatch version", () => {
  it("prints the same information in each format", async () => {
    const json = JSON.parse((await stalewatch("version", "-o", "json")).out) as Record<string, string>;
    expect(json).toEqual({
      version: expect.stringMatching(/^\d+\.\d+\.\d+/) as string,
      node: process.version,
      commit: expect.stringMatching(/^([0-9a-f]{40}|unknown)$/) as string,
    });
    expect(parse((await stalewatch("version", "--output=yaml")).out)).toEqual(json);
    const table = (await stalewatch("--version")).out;
    expect(table).toBe(`stalewatch ${json["version"]}, Node ${process.version.slice(1)}, commit ${json["commit"]}\n`);
  });

  it("loads no other packages than it needs", async () => {
    const script = `
      import { registerHooks } from "node:module";
      const packages = new Set();
      registerHooks({ resolve(specifier, context, next) {
        const found = next(specifier, context);
        const name = /node_modules\\/((?:@[^/]+\\/)?[^/]+)/.exec(found.url)?.[1];
        if (name) packages.add(name);
        return found;
      } });
      const { main } = await import("./src/cli/main.ts");
      await main(["version"]);
      console.log([...packages].join());`;
    const { stdout } = await promisify(execFile)(process.execPath, ["--input-type=module", "--eval", script], {
      cwd: new URL("../..", import.meta.url),
    });
    expect(stdout.trimEnd().split("\n").at(-1)).toBe("commander");
  });
});
