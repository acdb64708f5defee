// Prints whether a controller's last rollout helped, with the figures from both sides.
import { exactDuration, roundedDuration } from "../../library/base/index.ts";
import type { ChangedSetting, Comparison, SettingChange, Side } from "../../library/tuning/index.ts";
import { renderTable } from "../output.ts";
import { percent } from "./load.ts";
import { waitText } from "./work.ts";

const DOUBTS: Readonly<Record<NonNullable<Comparison["doubt"]>, string>> = {
  short: "one side has too few scrapes after its first list",
  mixed: "some figures improved and others got worse",
  objects: "the number of objects changed too",
  changes: "changes arrive at a different rate too",
  work: "a different amount of work arrives now, and the metrics don't show why",
  unexplained: "the settings that changed don't explain the difference",
};

/** Says what the rollout did, and which settings changed with it. */
export function describeComparison(comparison: Comparison): string {
  const { result, doubt, settings, secondsAgo, secondsLeft } = comparison;
  const restart = `the restart ${secondsAgo > 0 ? `${roundedDuration(secondsAgo)} ago` : "just now"}`;
  const verdict = {
    better: `Things got better after ${restart}.`,
    worse: `Things got worse after ${restart}.`,
    same: `Things stayed the same after ${restart}.`,
    "too-early": `It's too early to tell whether ${restart} helped. Ask again in ${roundedDuration(secondsLeft)}.`,
    unclear: `It's unclear whether ${restart} helped, because ${DOUBTS[doubt ?? "short"]}.`,
  }[result];
  const { known = [], guessed = [] } = Object.groupBy(settings, ({ isGuess }) => (isGuess ? "guessed" : "known"));
  return [
    verdict,
    list("It changed", known),
    list("Judging by the bursts in its queue, it changed", guessed),
    settings.length === 0 && "The metrics don't show a changed setting.",
    result === "worse" && known.length === 0 && "If you changed something, consider going back.",
  ]
    .filter(Boolean)
    .join(" ");
}

function list(start: string, some: readonly ChangedSetting[]): string {
  return some.length > 0 ? `${start} ${some.map(describeChange).join(", and ")}.` : "";
}

/** Such as "the number of workers from 2 to 15". */
export function describeChange({ setting, name, from, to }: Omit<SettingChange, "apply">): string {
  const subject = {
    workers: "the number of workers",
    "sync-period": "the sync period",
    "requeue-interval": `the ${name ?? "requeue"} interval`,
    "client-rate-limit": "the client's rate limit",
  }[setting];
  const isCount = setting === "workers" || setting === "client-rate-limit";
  const format = (value: number): string => (isCount ? String(value) : value === 0 ? "off" : exactDuration(value));
  return `${subject}${from === null ? "" : ` from ${format(from)}`} to ${format(to)}`;
}

function figure(value: number | null): string {
  return value === null ? "-" : String(Number(value.toPrecision(2)));
}

const ROWS: readonly (readonly [string, (side: Side) => string])[] = [
  ["wait", ({ waitSeconds }) => (waitSeconds === null ? "-" : waitText(waitSeconds))],
  [
    "workers busy",
    ({ busyWorkers, workers }) =>
      workers === null ? figure(busyWorkers) : `${percent(Math.min(1, busyWorkers / workers))} of ${workers}`,
  ],
  ["reconciles per second", ({ reconcilesPerSecond }) => figure(reconcilesPerSecond)],
  ["failed reconciles", ({ errorShare }) => percent(errorShare)],
  ["API calls per second", ({ callsPerSecond }) => figure(callsPerSecond)],
  [
    "changes per second",
    ({ changesPerSecond: rate, busyWorkers, workers }) =>
      // A full queue hides the changes to objects that are already waiting.
      `${rate !== null && busyWorkers > 0.95 * (workers ?? Infinity) ? "at least " : ""}${figure(rate)}`,
  ],
  ["objects", ({ objects }) => (objects === null ? "-" : String(Math.round(objects)))],
];

/** Empty until both sides are measured. */
export function renderSides({ before, after }: Comparison): string {
  if (!before || !after) return "";
  return renderTable(
    ["AVERAGE", `BEFORE (${roundedDuration(before.seconds)})`, `AFTER (${roundedDuration(after.seconds)})`],
    ROWS.map(([name, format]) => [name, format(before), format(after)]),
  );
}
