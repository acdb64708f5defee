import { expect, test } from "vitest";
import { Narrator } from "../../src/demo/narrator.ts";
import { VirtualClock } from "../../src/testing/index.ts";
import { LoopbackServer } from "../library/kube/loopback-server.ts";

function narratorOn(clock, pauses = true) {
  return new Narrator({ write: () => {}, color: false, pauses, clock, signal: new AbortController().signal });
}

/** Each timer fires after this long on the clock, and at once for the test. */
function lateClock(stepMs) {
  let ms = 0;
  const setTimer = (run) => {
    ms += stepMs;
    queueMicrotask(run);
    return { cancel: () => {} };
  };
  return { now: () => ms, monotonic: () => ms, setTimer };
}

test.each([
  [5, true, 4_000],
  [50, true, 6_000],
  [500, true, 12_000],
  [50, false, 0],
])("a scene of %i words with pauses=%s stays for %i ms", async (words, pauses, expected) => {
  const clock = new VirtualClock();
  const [narrator, start] = [narratorOn(clock, pauses), clock.monotonic()];
  narrator.say("word ".repeat(words));
  const paused = narrator.pause().then(() => clock.monotonic() - start);
  await clock.advance(60_000);
  expect(await paused).toBe(expected);
});

test("a machine that stalls for minutes causes no timeout", async () => {
  let polls = 0;
  expect(await narratorOn(lateClock(300_000)).until("the Job", () => (polls += 1) === 5 && "found")).toBe("found");
});

test("a scene that never happens is named", async () => {
  const waiting = narratorOn(lateClock(300_000)).until("the Job", () => false);
  await expect(waiting).rejects.toMatchObject({ code: "DEMO_TIMEOUT", message: expect.stringContaining("the Job") });
});

test("a page is read again after a lost connection and after an error", async () => {
  const responses = [(to) => to.destroy(), (to) => to.writeHead(503).end("busy"), (to) => to.end("page")];
  await using server = await LoopbackServer.start((_, response) => void responses.shift()?.(response));
  expect(await narratorOn(lateClock(0)).read(server.url)).toBe("page");
});
