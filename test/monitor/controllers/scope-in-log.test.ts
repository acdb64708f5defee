// A program that says at its start which namespaces it watches.
import { expect, it } from "vitest";
import { commandsOf, inspected, logOf, operator, pod } from "./inspected.ts";
import { changed, widget } from "./small-dumps.ts";

// The Widgets are in the namespace shop, and the program runs in ops.
const WAITING = [widget("a", changed("20m")), widget("b", changed("20m"))];

async function rowWith(line: string, age = "72h") {
  return await inspected([...WAITING, ...operator(), pod()], { log: logOf([age, line]) });
}

it.each([
  "Configuring operator to watch the following namespaces: [ops].",
  "Registered reconciler: 'widgets' for resource: 'class Widget' for namespace(s): [ops]",
  '{"level":"info","msg":"Watching single namespace","namespace":"ops"}',
  'level=info msg=starting watch_namespace="ops"',
])("%s explains the objects that wait elsewhere", async (line) => {
  const row = await rowWith(line);
  expect(row.finding).toMatchObject({ cause: "other-namespace" });
  expect(row.why).toMatch(/: its log says that it watches only namespace ops$/);
  expect(row.log?.line?.text).toBe(line);
  expect(commandsOf(row).join()).not.toContain("restart");
});

it.each([
  ["names their namespace too", "Watching namespaces: ops,shop"],
  ["is about all namespaces", "Watching namespaces: all, from ops"],
  ["is about its settings", "Watching ConfigMap changes in namespace ops"],
  ["names nothing that the cluster has", "Watching namespaces: password"],
  ["comes long after the start", "Watching namespaces: ops", "71h"],
])("a line that %s leaves the watch suspected", async (_, line, age?: string) => {
  expect((await rowWith(line, age)).finding).toMatchObject({ cause: "frozen-watch" });
});
