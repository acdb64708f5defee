// Loaded into `stalewatch run` with --import: measures the turns of the event loop from the first API request on.
// On request, it also notes when objects get their findings.
// JavaScript, because Node would load a compiler for TypeScript, which needs memory.
import { subscribe } from "node:diagnostics_channel";
import { createServer } from "node:http";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";

let longestBlockMs = Number.NaN;
let lastCpuMs;
/** Wall times in milliseconds, by the name of the object. */
const stuckAt = Object.create(null);
// Before that, Node loads the program, and nothing waits for the event loop.
subscribe("undici:client:sendHeaders", () => {
  if (lastCpuMs !== undefined) return;
  restart();
  afterEachTurn();
});

createServer(({ url }, response) => {
  if (url === "/note-findings") noteFindings();
  if (url.endsWith("findings")) return void response.end(JSON.stringify(stuckAt));
  const used = { seconds: process.uptime(), longestBlockMs };
  if (url === "/used") {
    setFlagsFromString("--expose-gc");
    runInNewContext("gc")();
  }
  restart();
  response.end(JSON.stringify({ ...used, heapBytes: process.memoryUsage().heapUsed }));
})
  .listen(Number(process.env["STALEWATCH_TEST_OBSERVER"]), "127.0.0.1")
  .unref();

/**
 * The sidecar lists a finding as soon as it is in a Map, but logs it seconds later, and a question to its API would delay it. From this
 * call on, the process is slower.
 */
function noteFindings() {
  const set = Object.getOwnPropertyDescriptor(Map.prototype, "set");
  Object.defineProperty(Map.prototype, "set", {
    ...set,
    value(key, value) {
      if (value?.state === "stuck" && value.object) stuckAt[value.object.name] ??= Date.now();
      return set.value.call(this, key, value);
    },
  });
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
