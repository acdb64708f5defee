import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fieldsIn, matchesIn } from "./names-in.ts";
import { ProfiledObjects } from "./profiled-objects.ts";
import { controllerResults, type ControllersAnswer, type Finding, findingResults } from "./results.ts";
import { Scene } from "./scene.ts";
import { OWNERS, PROFILES, THRESHOLDS, type Workspace } from "./workspace.ts";

const DUMP = "dumps/dump.json";
/** The dump is read this long after its newest object was created, so that its findings pass their thresholds. */
const LATER_MS = 2 * 3_600_000;

/** What the commands find in the dump with the profiles and thresholds of the release, their JSON fields, names and exit codes. */
export async function dumps(workspace: Workspace): Promise<readonly string[]> {
  const created = matchesIn(workspace.read(DUMP), /"creationTimestamp": "([^"]+)"/g).map(Date.parse);
  const source = ["-f", DUMP, "--at", new Date(Math.max(...created) + LATER_MS).toISOString()];
  const commands = {
    jobs: ["jobs", ...source, ...THRESHOLDS, ...OWNERS],
    "jobs NAME": ["jobs", "job/pull", ...source],
    cronjobs: ["cronjobs", ...source],
    controllers: ["controllers", ...source, ...THRESHOLDS, ...PROFILES],
  };
  const names: string[] = [];
  for (const [command, args] of Object.entries(commands)) {
    const answer: unknown = JSON.parse(await workspace.stalewatchOutput(...args, "-o", "json"));
    const listed = (await workspace.stalewatchOutput(...args, "-o", "name")).match(/.+/g) ?? [];
    const results = [
      ...fieldsIn(answer).map((field) => `field ${field}`),
      ...listed.map((name) => `-o name ${name}`),
      ...findingResults((answer as { findings?: readonly Finding[] }).findings ?? []),
      ...(command === "controllers" ? controllerResults(answer as ControllersAnswer) : []),
    ];
    names.push(...results.map((result) => `${command}: ${result}`));
  }
  const { code } = await workspace.stalewatch(...commands.controllers, "--exit-code");
  return [...names, `controllers: --exit-code ${code}`];
}

/** Writes the objects of the scene into the folder of a new release. */
export async function freezeDump(workspace: Workspace, folder: string): Promise<void> {
  await using scene = await Scene.start(workspace);
  scene.addIncidents();
  const objects = new ProfiledObjects(scene.cluster);
  objects.leaveUnanswered();
  mkdirSync(join(folder, "dumps"));
  const list = { apiVersion: "v1", kind: "List", items: objects.all() };
  writeFileSync(join(folder, DUMP), `${JSON.stringify(list, undefined, 1)}\n`);
}
