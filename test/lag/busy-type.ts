// Feeds a head table with 2 000 events per second for hours, and measures its memory and its bounds.
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { HeadTable, lagBounds } from "../../src/lag/index.ts";

const HOUR_MS = 3_600_000;
const INTERVAL_MS = 0.5;
const READ_EVERY_MS = 15_000;
/** From the commit of an event to its arrival. */
const DELAY_MS = 40;
const FIRST = 1_000;

export interface BusyType {
  readonly events: number;
  /** Memory of the table after garbage collection. */
  readonly bytes: number;
  /** Bounds that do not contain the true lag, or are too far apart for its age. */
  readonly wrong: readonly string[];
  readonly states: number;
}

export function followBusyType(hours: number): BusyType {
  feed(new HeadTable(), 0.1); // loads and compiles the code before the measurement
  const before = heapBytes();
  const table = new HeadTable();
  const result = feed(table, hours);
  const bytes = heapBytes() - before;
  if (table.newest === 0n) throw new Error("the table is empty");
  return { ...result, bytes };
}

function feed(table: HeadTable, hours: number): Omit<BusyType, "bytes"> {
  const wrong: string[] = [];
  let states = 0;
  read(table, 0);
  const events = (hours * HOUR_MS) / INTERVAL_MS;
  for (let index = 0; index < events; index += 1) {
    const at = index * INTERVAL_MS + DELAY_MS;
    table.event(String(FIRST + index), at);
    if (at % READ_EVERY_MS === 0) read(table, at);
    const count = index + 1;
    if (count % (HOUR_MS / INTERVAL_MS) !== 0 && count < events) continue;
    for (const age of agesUpTo(at)) {
      states += 1;
      wrong.push(...violationsAt(table, at, age));
    }
  }
  return { events, wrong, states };
}

/** Returns the version of the API server at a time. Events are the only changes. */
function versionAt(at: number): number {
  return FIRST + Math.floor(at / INTERVAL_MS);
}

function read(table: HeadTable, sentAt: number): void {
  const newestBefore = table.newest;
  table.read({ version: String(versionAt(sentAt)), sentAt, respondedAt: sentAt + 5, source: "probe", newestBefore });
}

function* agesUpTo(at: number): Iterable<number> {
  for (let age = DELAY_MS; age < at; age = age * 1.3 + 1) yield age;
}

/** Checks the bounds of a cache with a lag of `age` at time `at`. */
function violationsAt(table: HeadTable, at: number, age: number): readonly string[] {
  const view = table.view();
  const version = versionAt(at - age);
  const truth = at - (version + 1 - FIRST) * INTERVAL_MS;
  if (!view || truth < 0) return [];
  const observation = { version: BigInt(version), sentAt: at, receivedAt: at, scope: "all" } as const;
  const { lowerBoundMs, upperBoundMs = Infinity } = lagBounds(view, observation);
  const widest = READ_EVERY_MS + DELAY_MS + truth / 8 + 100;
  const holds = lowerBoundMs <= truth && truth <= upperBoundMs && upperBoundMs - lowerBoundMs <= widest;
  return holds ? [] : [`at ${at}: ${lowerBoundMs} <= ${truth} <= ${upperBoundMs}, at most ${widest} wide`];
}

function heapBytes(): number {
  setFlagsFromString("--expose-gc");
  const collect = runInNewContext("gc") as () => void;
  collect();
  return process.memoryUsage().heapUsed;
}
