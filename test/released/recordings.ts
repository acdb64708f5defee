import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { gunzipSync, gzipSync } from "node:zlib";
import { matchesIn } from "./matches-in.ts";
import { ProfiledObjects } from "./profiled-objects.ts";
import { controllerResults, type ControllersAnswer, type Finding, findingResults } from "./results.ts";
import { RunningCommand } from "./running-command.ts";
import { Scene } from "./scene.ts";
import { OWNERS, PROFILES, THRESHOLDS, type Workspace } from "./workspace.ts";

const RECORDINGS = "recordings";
/** A replay continues for this long after the end of the recording, so that its findings pass their thresholds. */
const AFTER_END_MS = 2 * 3_600_000;
/** With one write per attempt of `until`, they last longer than the threshold of a loop. */
const LOOP_WRITES = 200;

/** Output of `replay -o json`, as far as it is compared. */
interface Answer {
  readonly final: readonly Finding[];
  readonly caches: readonly {
    readonly target: string;
    readonly resource: string;
    readonly storeResourceVersion: string;
    readonly lagLowerBoundSeconds: number | null;
  }[];
}

/** Findings and caches in the recordings of the release. */
export async function recordings(workspace: Workspace): Promise<readonly string[]> {
  const results: string[] = [];
  for (const name of readdirSync(workspace.path(RECORDINGS))) {
    const file = join(RECORDINGS, name);
    const until = new Date(endOf(workspace.path(file)) + AFTER_END_MS).toISOString();
    const flags = ["--until", until, ...OWNERS, ...THRESHOLDS, "-o", "json"];
    const answer = JSON.parse(await workspace.stalewatchOutput("replay", file, ...flags)) as Answer;
    results.push(...resultsIn(answer).map((result) => `${name}: ${result}`));
  }
  return results;
}

/** Controllers at the end of the recordings of the release, which contain their profiles. */
export async function recordedControllers(workspace: Workspace): Promise<readonly string[]> {
  const results: string[] = [];
  for (const name of readdirSync(workspace.path(RECORDINGS))) {
    const flags = [join(RECORDINGS, name), ...THRESHOLDS, "-o", "json"];
    const replay = await workspace.stalewatchOutput("replay", ...flags);
    const { controllers, unread } = JSON.parse(replay) as { controllers: { final: ControllersAnswer }; unread: [] };
    const listed = JSON.parse(await workspace.stalewatchOutput("controllers", "-f", ...flags)) as ControllersAnswer;
    results.push(
      // A line of an unknown type is no error.
      `replay ${name}: ${unread.length} unread`,
      ...controllerResults(controllers.final).map((result) => `replay ${name}: ${result}`),
      ...controllerResults(listed).map((result) => `controllers -f ${name}: ${result}`),
    );
  }
  return results;
}

/** Lets the product write a recording into the folder of a new release. */
export async function freezeRecording(workspace: Workspace, folder: string): Promise<void> {
  await using scene = await Scene.start(workspace);
  scene.addIncidents();
  const objects = new ProfiledObjects(scene.cluster);
  const file = "new.ndjson";
  const target = ["--target", `kcm=http://127.0.0.1:${scene.targetPort}/metrics`];
  const has = (...words: readonly string[]): boolean => {
    const text = existsSync(workspace.path(file)) ? workspace.read(file) : "";
    return words.every((word) => text.includes(`"${word}"`));
  };
  {
    await using recorder = new RunningCommand(workspace, ["record", "-o", file, ...OWNERS, ...PROFILES, ...target]);
    await recorder.until("the lists and a scrape", () => {
      return has("JobList", "PodList", "CronJobList", "RunList", "TARGET", "logs", "photos", "tls", "web", "paused");
    });
    objects.changeMirror("a");
    objects.answerMirror("a");
    objects.leaveUnanswered();
    await recorder.until("the changes", () => has("late", "new"));
    objects.interruptBuckets();
    await recorder.until("a watch that has failed and works again", () => {
      objects.rewriteBucket();
      return /"problem"[^]*"logs"/.test(workspace.read(file));
    });
    let writes = 0;
    await recorder.until("a loop", () => {
      objects.rewriteBucket();
      return (writes += 1) === LOOP_WRITES;
    });
  }
  mkdirSync(join(folder, RECORDINGS));
  writeFileSync(join(folder, RECORDINGS, `${basename(folder)}.ndjson.gz`), gzipSync(workspace.read(file)));
}

function endOf(path: string): number {
  return Date.parse(matchesIn(gunzipSync(readFileSync(path)).toString(), /^\{"at":"([^"]+)"/gm).at(-1) ?? "");
}

function resultsIn({ final, caches }: Answer): readonly string[] {
  return [
    ...findingResults(final),
    ...caches.map(({ target, resource, storeResourceVersion, lagLowerBoundSeconds }) => {
      return `${target} ${resource} ${storeResourceVersion} lags ${lagLowerBoundSeconds}s`;
    }),
  ];
}
