// Loaded into `stalewatch run` with --import: measures the event loop from the first API request until a request for /used, and again from /measure on.
// JavaScript, because Node would load a compiler for TypeScript, which needs memory.
import { subscribe } from "node:diagnostics_channel";
import { createServer } from "node:http";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";

const RESOLUTION_MS = 5;

let longestBlockMs = Number.NaN;
let last = 0;
let timer;
// Before that, Node loads the program, and nothing waits for the event loop.
subscribe("undici:client:sendHeaders", () => timer ?? measure());

createServer(({ url }, response) => {
  if (url === "/measure") {
    measure();
    response.end();
    return;
  }
  clearInterval(timer);
  const seconds = process.uptime();
  setFlagsFromString("--expose-gc");
  runInNewContext("gc")();
  response.end(JSON.stringify({ seconds, longestBlockMs, heapBytes: process.memoryUsage().heapUsed }));
})
  .listen(Number(process.env["STALEWATCH_TEST_OBSERVER"]), "127.0.0.1")
  .unref();

function measure() {
  clearInterval(timer);
  longestBlockMs = 0;
  last = cpuMs();
  timer = setInterval(() => {
    const now = cpuMs();
    longestBlockMs = Math.max(longestBlockMs, now - last);
    last = now;
  }, RESOLUTION_MS).unref();
}

/** CPU time of this thread. Wall time would include the time that other processes use the CPU. */
function cpuMs() {
  const { user, system } = process.threadCpuUsage();
  return (user + system) / 1_000;
}
