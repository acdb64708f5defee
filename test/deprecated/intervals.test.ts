import { expect, it } from "vitest";
import { defineInterval } from "../../src/library/controller/index.ts";
import { statusApp } from "../../src/library/status/index.ts";
import { Listener } from "../../src/library/server/index.ts";
import { sourcesOf, statusOf, testEnv, waitingKey } from "../library/server/env.ts";

it("answers /api/v1/intervals with its own field names", async () => {
  const env = testEnv();
  const now = env.clock.monotonic();
  const interval = defineInterval({ name: "Approval", type: "wait", duration: "30s" });
  const counts = { requested: 15, fired: 5, superseded: 4, dropped: 3, recoveredTriggers: 1 };
  const controllers = sourcesOf({
    name: "runner",
    intervals: [{ interval, ...counts, lateness: { mean: 12, max: 40 } }],
    recoveredTriggers: { resync: 2, requeue: 1 },
    waiting: [
      waitingKey("shop/export-2", now, now + 60_000),
      waitingKey("shop/export-1", now - 1_000, now + 29_000, "Approval"),
    ],
  });
  const handler = statusApp(statusOf(controllers, env), env);
  const listener = await Listener.open({ name: "test", setBy: "--test", address: "127.0.0.1:0", handler });
  try {
    const response = await fetch(`${listener?.url}/api/v1/intervals?limit=1`, { headers: { connection: "close" } });
    expect(await response.json()).toEqual({
      at: "2026-01-02T03:04:05.000Z",
      controllers: [
        {
          controller: "runner",
          intervals: [
            {
              name: "Approval",
              sort: "wait",
              seconds: 30,
              source: "compiled in",
              requeues: { asked: 15, fired: 5, superseded: 4, dropped: 3, waiting: 3, rescues: 1 },
              lateSeconds: { mean: 0.012, max: 0.04 },
            },
          ],
          rescues: { resync: 2, requeue: 1 },
          totals: { waiting: 2 },
          waiting: [
            {
              key: "shop/export-1",
              interval: "Approval",
              since: "2026-01-02T03:04:04.000Z",
              dueAt: "2026-01-02T03:04:34.000Z",
              dueInSeconds: 29,
            },
          ],
        },
      ],
    });
  } finally {
    await listener?.close(0);
  }
});
