// One alert with two witnesses: a library counts the objects that its controller keeps triggering, and the sidecar sees frequent writes.
import { knownCause, LOOPING, SHOW_PROGRAM } from "./controller-findings.ts";
import type { Overrides, RuleGroup } from "./definition.ts";
import { CONTROLLER, perProgram } from "./identity.ts";
import { last } from "./lost-scrapes.ts";

const LOOPING_OBJECTS: string = perProgram("max", last("stalewatch_write_loop_objects"), "controller");

function loops({ controllerOnly }: Overrides = {}): string {
  const ofLibraries = `${LOOPING_OBJECTS} > 0`;
  return controllerOnly ? ofLibraries : `${ofLibraries}\nor time() - ${LOOPING}`;
}

/** Only a library's alert names a controller, which is the dot in its text. */
function byWitness(library: string, sidecar: string): string {
  return `{{ with $labels.controller }}${library}{{ else }}${sidecar}{{ end }}`;
}

export const writeLoopRules: RuleGroup = {
  name: "stalewatch.write-loops",
  alerts: [
    {
      name: "StalewatchWriteLoop",
      severity: "warning",
      expr: loops(),
      exprWith: loops,
      for: "2m",
      kept: { labels: `${CONTROLLER}, sidecar`, needsSidecar: true, only: 'controller=""' },
      when: "a controller keeps reconciling an object only because of its own writes, or the sidecar sees an object being rewritten at least once a second",
      why: "A loop often affects many objects, so there is one alert per controller (or per program, if the sidecar detected the loop).",
      summary: "An object managed by {{ $labels.program }} is in a write loop",
      cause: knownCause('check="write-loop"'),
      description: `${byWitness(
        "Controller {{ . }} keeps triggering itself.",
        "This began {{ $value | humanizeDuration }} ago.",
      )} Each write adds load on etcd and on every watcher.`,
      next: byWitness('Search its log for "write loop".', SHOW_PROGRAM),
      page: "show=controllers",
    },
  ],
};
