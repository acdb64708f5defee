// Whole trials in virtual time, of correct programs whose results depend on chance or on how long their work took.
import { hash } from "node:crypto";
import { findRaces } from "stalewatch/testing";
import { expect, it } from "vitest";
import { sleep } from "../../../src/library/base/index.ts";
import { trials } from "../../trials.ts";
import { programOf, RED, TEAMS } from "../teams.ts";

const condition = (type, isTrue) => ({ conditions: [{ type, status: isTrue ? "True" : "False" }] });

/** What a program notes once its child is there. `draw` is a random number below 1, and `ms` is how long it has waited. */
const NOTES = Object.entries({
  "its seconds": ({ ms }) => ({ status: { startupSeconds: Math.ceil(ms / 1_000) } }),
  "one of two zones": ({ draw }) => ({ status: { zone: draw < 0.5 ? "a" : "b" } }),
  "a random condition": ({ draw }) => ({ status: condition("Canary", draw < 0.5) }),
  "a slow start": ({ ms }) => ({ status: condition("SlowStart", ms > 500) }),
  "a rare zone": ({ draw }) => ({ status: { zone: draw < 0.2 ? "a" : "b" } }),
  "one of three shards": ({ draw }) => ({ child: { data: { shard: "abc"[Math.floor(3 * draw)] } } }),
  "a random label": ({ draw }) => ({ child: { metadata: { labels: draw < 0.3 ? { sampled: "yes" } : {} } } }),
  "a random state": ({ draw }) => ({ status: { state: draw < 0.35 ? "Active" : "Standby" } }),
  "a timeout that fits": ({ ms }) => ({ child: { data: { patience: ms > 500 ? "long" : "short" } } }),
  "its seconds with jitter": ({ ms, draw }) => ({ status: { warmup: 2 + Math.round(ms / 1_000 + draw) } }),
});

function noting(note, seed) {
  // The draws continue across the runs, as those of a real program differ in each.
  let draws = 0;
  return ({ own, create, read, patch, setStatus, env: { clock } }) => ({
    async reconcile(team) {
      if ((await read(team)).status) return;
      const from = clock.monotonic();
      await create(team, team.metadata.name);
      do await sleep(clock, 50);
      while ((await own(team)).length === 0 && clock.monotonic() - from < 5_000);
      const draw = hash("sha256", `${seed} ${draws++}`, "buffer").readUInt32BE() / 2 ** 32;
      const { status, child } = note({ draw, ms: clock.monotonic() - from });
      if (child) await patch(team.metadata.name, child);
      await setStatus(team, { phase: "Ready", ...status });
    },
  });
}

it("accuses at most 1 of 100 correct programs with random or timed results", { timeout: 1_200_000 }, async () => {
  const count = trials({ quick: 4, full: 100 });
  const accused = [];
  for (let seed = 0; seed < count; seed++) {
    const [name, note] = NOTES[seed % NOTES.length];
    const { races } = await findRaces({
      program: programOf(noting(note, seed), false),
      types: [TEAMS],
      samples: [RED],
    });
    if (races.length > 0) accused.push(`seed ${seed}, which notes ${name}: ${races[0].harm}`);
  }
  expect(accused.length, accused.join("\n")).toBeLessThanOrEqual(Math.floor(count / 100));
});
