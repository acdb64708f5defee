// A program that says at its start which namespaces it watches.
import { expect, it } from "vitest";
import { commandsOf, inspected, logOf, operator, pod } from "../inspected.ts";
import { ago, changed, widget } from "../small-dumps.ts";

// The Widgets are in the namespace shop, and the program runs in ops.
const WAITING = [widget("a", changed("20m")), widget("b", changed("20m"))];

async function rowWith(line: string, age = "72h") {
  return await inspected([...WAITING, ...operator(), pod()], { log: logOf([age, line]) });
}

it.each([
  "Watching namespace ops",
  "Only watching namespace ops",
  "2024/01/02 03:04:05 Watching namespace ops",
  "INFO:root:Watching namespace ops",
  '{"level":"info","msg":"Watching namespace ops","time":"2024-01-02T03:04:05Z"}',
  "Watching namespaces: ops, billing",
  "I0102 03:04:05.000000 1 main.go:7] Watching namespace ops",
  "Configuring operator to watch the following namespaces: [ops].",
  "Registered reconciler: 'widgets' for resource: 'class Widget' for namespace(s): [ops]",
  '{"level":"info","msg":"Watching single namespace","namespace":"ops"}',
  'level=info msg=starting watch_namespace="ops"',
])("%s explains the objects that wait elsewhere", async (line) => {
  const row = await rowWith(line);
  expect(row.finding).toMatchObject({ cause: "other-namespace" });
  expect(row.why).toMatch(/: its log lists namespace ops as watched, but none of the namespaces with waiting objects$/);
  expect(row.log?.line?.text).toBe(line);
  expect(commandsOf(row).join()).not.toContain("restart");
});

it.each([
  ["names their namespace too", "Watching namespaces: ops,shop"],
  ["is about all namespaces", "Watching namespaces: all, from ops"],
  ["is about its settings", "Watching ConfigMap changes in namespace ops"],
  ["names nothing that the cluster has", "Watching namespaces: password"],
  ["is negated", "Not watching namespace ops"],
  ["negates its limit", "Not only watching namespace ops"],
  ["is negated after a time", "2024/01/02 03:04:05 Not watching namespace ops"],
  ["has a field of its own", '{"level":"info","msg":"Watching namespace ops","for":"settings"}'],
  ["ends a watch", "Stopped watching namespace ops"],
  ["names an exception", "Watching namespaces except ops"],
  ["goes on after the name", "Watching namespace ops for its settings"],
  ["is too long to read", `Watching namespaces: ops,${"a".repeat(1_000)},shop`],
  ["comes long after the start", "Watching namespaces: ops", "71h"],
])("a line that %s leaves the watch suspected", async (_, line, age?: string) => {
  expect((await rowWith(line, age)).finding).toMatchObject({ cause: "frozen-watch" });
});

it.each([
  [5, "Watching namespace billing", "other-namespace"],
  [5, "Also watching namespace shop", "frozen-watch"],
  [20, "Watching namespace shop", "frozen-watch"],
])("a list of %i lines and then %s has the cause %s", async (count, last, cause) => {
  const lines = [...Array.from({ length: count }, () => "Watching namespace ops"), last];
  const log = logOf(...lines.map((line) => ["72h", line] as const));
  expect((await inspected([...WAITING, ...operator(), pod()], { log })).finding).toMatchObject({ cause });
});

it.each([
  [0, "other-namespace"],
  [90, "frozen-watch"],
])("a log that begins %i s after the start has the cause %s", async (seconds, cause) => {
  const log = `${ago(`${72 * 3_600 - seconds}s`)} Watching namespace ops\n`;
  expect((await inspected([...WAITING, ...operator(), pod()], { log })).finding).toMatchObject({ cause });
});
