import { expect, test } from "vitest";
import { KubeClient, resources } from "../../../src/library/kube/index.ts";
import { recordingEnv } from "./recording-env.ts";
import { json, ScriptedTransport } from "./scripted-transport.ts";

const metadata = { namespace: "shop", name: "a" };
const line = (warning: string): object => ({
  message: "API server warning",
  fields: { warning, request: "get jobs.v1.batch shop/a" },
});

/** Returns the log after one response per header. */
async function logAfter(headers: readonly string[], { status = 200, everyMs = 0 } = {}): Promise<object[]> {
  const { env, clock, warnings } = recordingEnv();
  const transport = new ScriptedTransport(...headers.map((warning) => json({ metadata }, status, { warning })));
  const client = new KubeClient({ transport, env });
  for (const _ of headers) {
    await Promise.allSettled([client.get(resources.jobs, metadata)]);
    await clock.advance(everyMs);
  }
  return warnings;
}

test.each([200, 422])("logs each warning in responses with status %i once", async (status) => {
  const header = String.raw`299 - "unknown field \"a, b\"", 110 proxy "stale", 299 - "old", 299 - "unclosed`;
  expect(await logAfter([header, header], { status })).toEqual([line('unknown field "a, b"'), line("old")]);
});

test("escapes and shortens the text, and removes credentials", async () => {
  const log = await logAfter([
    '299 - "\u001b[2J \u00c3\u00a4 https://me:pw@hook.test/?token=t"',
    `299 - "${"x".repeat(5_000)}"`,
  ]);
  expect(log).toEqual([line(String.raw`\x1b[2J ä https://hook.test/`), line("x".repeat(1_000))]);
});

test("logs at most 100 warnings per hour", async () => {
  const flood = Array.from({ length: 150 }, (_, index) => `299 - "${index}"`).join(", ");
  const log = await logAfter([flood, '299 - "early"', '299 - "late"'], { everyMs: 1_800_000 });
  expect(log.slice(99)).toMatchObject([
    line("99"),
    { message: "Suppressing further API server warnings" },
    line("late"),
  ]);
});
