// Works out what a user's question about controllers includes that the report doesn't cover.
//
// `stalewatch controllers` asks about every operator. If the user may not list one operator's type, that operator may
// have stopped, so the answer is "unknown". A sidecar is different: its role says what it's meant to check.
import { oneLine, pluralize } from "../library/base/index.ts";
import { type ControllersReport, isCustomType } from "../controllers/index.ts";
import { type NoLog, WHY_NO_LOG } from "../cluster/findings/index.ts";
import type { Unchecked, Unread } from "../cluster/sources/index.ts";

const SHOWN_NAMES = 3;
const NARROW = "name an operator or a type, as in stalewatch controllers NAME";

/** The reasons for which a type's objects may show a problem that we didn't see. The others have nothing to show. */
const REMEDIES: Partial<Record<Unchecked["reason"], string>> = {
  forbidden: `grant list permission (stalewatch doctor prints the rules), or ${NARROW}`,
  unreadable: `-o wide says why; to check the others, ${NARROW}`,
  "too-many-objects": `add them to --controllers, or ${NARROW}`,
  limit: `add them to --controllers, or ${NARROW}`,
  "no-times": `use a sidecar or --watch to measure how long their objects wait, or ${NARROW}`,
};

/** The reasons for which a log exists, but wasn't read. */
const UNREAD_LOGS: readonly NoLog[] = ["Forbidden", "Unavailable", "Skipped"];

/** Returns the types and logs that weren't read. Other types show whether the control plane works, so a forbidden built-in one is no gap. */
export function unreadTypesAndLogs({ unchecked, controllers }: ControllersReport): readonly Unread[] {
  const missed = unchecked.filter(({ type, reason }) => reason !== "forbidden" || isCustomType(type));
  const types = Object.entries(REMEDIES).flatMap(([reason, remedy]) => {
    const names = missed.filter((one) => one.reason === reason).map(({ type }) => type);
    const message = `cannot check ${listOf(names)}: ${remedy}`;
    return names.length > 0 ? gap(names.length === 1 ? names.join() : pluralize(names.length, "type"), message) : [];
  });
  const logs = UNREAD_LOGS.flatMap((why) => {
    const names = controllers.filter(({ noLog }) => noLog === why).map(({ name }) => name);
    const message = `no log for controller ${listOf(names)}: ${WHY_NO_LOG[why]}. To check without logs, add --no-logs`;
    return names.length > 0 ? gap("logs", message) : [];
  });
  return [...types, ...logs];
}

/** Whether `unreadTypesAndLogs` reports a log that is missing for this reason. */
export function isUnreadLog(why: NoLog): boolean {
  return UNREAD_LOGS.includes(why);
}

/** A name must not get an all-clear if none of its types was checked, even if its process runs. */
export function unreadByName(report: ControllersReport, name: string): readonly Unread[] {
  const { controllers, checked, unchecked, unread } = report;
  // A name that matches nothing gets an error of its own.
  if (controllers.length + unchecked.length === 0) return [];
  if (checked.length > 0 || unread.some(({ required }) => required)) return [];
  return [gap("its objects", `no type of ${name} could be checked`)];
}

function gap(what: string, message: string): Unread {
  return { what, namespace: null, required: true, message: oneLine(message) };
}

function listOf(names: readonly string[]): string {
  const more = names.length - SHOWN_NAMES;
  return names.slice(0, SHOWN_NAMES).join(", ") + (more > 0 ? ` and ${more} more` : "");
}
