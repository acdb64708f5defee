import { describe, expect, it } from "vitest";
import { withCommandFirst, withLongFlags } from "../../src/cli/arguments.ts";
import { command } from "../../src/cli/commands/jobs.ts";
import type { FlagTable } from "../../src/cli/flags/definition.ts";
import { commands } from "../../src/cli/main.ts";

describe("a command line is read like one of kubectl", () => {
  it.each([
    ["-n shop jobs", "jobs --namespace=shop"],
    ["-n=shop jobs export", "jobs --namespace=shop export"],
    ["-A jobs -o json", "jobs --all-namespaces=true -o json"],
    ["-n jobs jobs", "jobs --namespace=jobs"],
    ["-n demo jobs", "jobs --namespace=demo"],
    ["--context run cronjobs", "cronjobs --context=run"],
    ["-n shop jobs lag", "jobs --namespace=shop lag"],
    ["--frobnicate jobs", "jobs --frobnicate"],
    ["-n jobs", "-n jobs"],
    ["explain jobs", "explain jobs"],
  ])("%s is %s", async (typed, read) => {
    expect((await withCommandFirst(typed.split(" "), commands)).join(" ")).toBe(read);
  });

  it.each([
    ["-n=shop", "--namespace=shop"],
    ["-nshop", "--namespace=shop"],
    ["-l app=web", "--selector=app=web"],
    ["-lapp=web", "--selector=app=web"],
    ["-Aw", "--all-namespaces=true --watch=true"],
    ["-wojson", "--watch=true --output=json"],
    ["-A export", "--all-namespaces=true export"],
    ["--all false", "--all=false"],
    ["--all=false export", "--all=false export"],
    ["-f -", "--filename=-"],
    ["-f -n=a.yaml", "--filename=-n=a.yaml"],
    ["-n", "--namespace"],
    ["-- -n=shop", "-- -n=shop"],
  ])("%s is %s", (typed, read) => {
    expect(withLongFlags(typed.split(" "), command.flags as FlagTable).join(" ")).toBe(read);
  });
});
