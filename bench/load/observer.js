// Loaded into `stalewatch run` with --import: measures the turns of the event loop from the first API request on.
// On request, it also waits for a finding.
// JavaScript, because Node would load a compiler for TypeScript, which needs memory.
import { subscribe } from "node:diagnostics_channel";
import { createServer } from "node:http";
import { setTimeout as sleep } from "node:timers/promises";
import { types } from "node:util";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";

const FINDING_LOOK_MS = 5;
const FINDING_TIMEOUT_MS = 30_000;

let mapsOfFindings = [];
let longestBlockMs = Number.NaN;
let lastCpuMs;
// Before that, Node loads the program, and nothing waits for the event loop.
subscribe("undici:client:sendHeaders", () => {
  if (lastCpuMs !== undefined) return;
  restart();
  afterEachTurn();
});

createServer(({ url }, response) => {
  void respond(url).then((body) => response.end(JSON.stringify(body)));
})
  .listen(Number(process.env["STALEWATCH_TEST_OBSERVER"]), "127.0.0.1")
  .unref();

async function respond(url) {
  const [, command, name] = url.split("/");
  if (command === "locate-findings") return locateFindings();
  if (command === "finding") return whenStuck(name);
  const used = { seconds: process.uptime(), longestBlockMs };
  if (command === "used") {
    setFlagsFromString("--expose-gc");
    runInNewContext("gc")();
  }
  restart();
  return { ...used, heapBytes: process.memoryUsage().heapUsed };
}

/**
 * Searches the heap for the Maps from which the API lists findings, and counts them. The log has a finding only seconds later, and
 * questions to the API would delay it.
 */
async function locateFindings() {
  const { Session } = await import("node:inspector/promises");
  const session = new Session();
  session.connect();
  const { result } = await session.post("Runtime.evaluate", { expression: "Map.prototype" });
  const { objects } = await session.post("Runtime.queryObjects", { prototypeObjectId: result.objectId });
  const functionDeclaration = "function () { globalThis.allMaps = this; }";
  await session.post("Runtime.callFunctionOn", { objectId: objects.objectId, functionDeclaration });
  session.disconnect();
  mapsOfFindings = globalThis.allMaps.filter((map) => types.isMap(map) && map.values().some(isStuck));
  delete globalThis.allMaps;
  return mapsOfFindings.length;
}

/** Returns the wall time in milliseconds at which the object with this name is stuck, or null after the timeout. */
async function whenStuck(name) {
  const isFinding = (value) => isStuck(value) && value.object.name === name;
  for (const start = Date.now(); Date.now() - start < FINDING_TIMEOUT_MS; await sleep(FINDING_LOOK_MS)) {
    if (mapsOfFindings.some((map) => map.values().some(isFinding))) return Date.now();
  }
  return null;
}

function isStuck(value) {
  return value?.state === "stuck" && value.object !== undefined;
}

function restart() {
  longestBlockMs = 0;
  lastCpuMs = cpuMs();
}

/** An immediate without a reference waits for the next turn, and does not wake the process. */
function afterEachTurn() {
  const now = cpuMs();
  longestBlockMs = Math.max(longestBlockMs, now - lastCpuMs);
  lastCpuMs = now;
  setImmediate(afterEachTurn).unref();
}

/** CPU time of this thread. Wall time would include the time that other processes use the CPU. */
function cpuMs() {
  const { user, system } = process.threadCpuUsage();
  return (user + system) / 1_000;
}
