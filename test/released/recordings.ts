import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { gunzipSync, gzipSync } from "node:zlib";
import { fieldsIn, matchesIn } from "./names-in.ts";
import { RunningCommand } from "./running-command.ts";
import { Scene } from "./scene.ts";
import type { Workspace } from "./workspace.ts";

const RECORDINGS = "recordings";
const OWNERS = ["--owners", "config/owners.yaml"];
/** A replay continues for this long after the end of the recording, so that its findings pass their thresholds. */
const AFTER_END_MS = 2 * 3_600_000;

/** Output of `replay -o json`, as far as it is compared. */
interface Answer {
  readonly final: readonly {
    readonly check: string;
    readonly reason: string;
    readonly object: { readonly kind: string; readonly name: string };
    readonly severity: string;
    readonly since: string;
    readonly silencedUntil?: string | null;
  }[];
  readonly caches: readonly {
    readonly target: string;
    readonly resource: string;
    readonly storeResourceVersion: string;
    readonly lagLowerBoundSeconds: number | null;
  }[];
}

/** Findings and caches in the recordings of the release, and the JSON fields of `replay`. */
export async function recordings(workspace: Workspace): Promise<readonly string[]> {
  const names: string[] = [];
  for (const name of readdirSync(workspace.path(RECORDINGS))) {
    const file = join(RECORDINGS, name);
    const until = new Date(endOf(workspace.path(file)) + AFTER_END_MS).toISOString();
    const flags = ["--until", until, ...OWNERS, "--thresholds", "config/thresholds.yaml", "-o", "json"];
    const answer = JSON.parse(await workspace.stalewatchOutput("replay", file, ...flags)) as Answer;
    names.push(...resultsIn(answer).map((result) => `${name}: ${result}`));
    names.push(...fieldsIn(answer).map((field) => `field ${field}`));
  }
  return names;
}

/** Lets the product write a recording into the folder of a new release. */
export async function freezeRecording(workspace: Workspace, folder: string): Promise<void> {
  await using scene = await Scene.start(workspace);
  scene.addIncidents();
  const file = "new.ndjson";
  const target = ["--target", `kcm=http://127.0.0.1:${scene.targetPort}/metrics`];
  {
    await using recorder = new RunningCommand(workspace, ["record", "-o", file, ...OWNERS, ...target]);
    await recorder.until("the lists and a scrape", () => {
      const text = existsSync(workspace.path(file)) ? workspace.read(file) : "";
      return ["JobList", "PodList", "CronJobList", "RunList", "TARGET"].every((word) => text.includes(`"${word}"`));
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
    ...final.flatMap(({ check, reason, object: { kind, name }, severity, since, silencedUntil }) => [
      `${check} ${reason} ${kind}/${name} ${severity} ${since}`,
      ...(silencedUntil ? [`${kind}/${name} silenced until ${silencedUntil}`] : []),
    ]),
    ...caches.map(({ target, resource, storeResourceVersion, lagLowerBoundSeconds }) => {
      return `${target} ${resource} ${storeResourceVersion} lags ${lagLowerBoundSeconds}s`;
    }),
  ];
}
