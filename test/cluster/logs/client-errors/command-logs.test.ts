import { describe, expect, it } from "vitest";
import {
  CommandLogs,
  FollowedLogs,
  type LogFiles,
  type WantedLog,
  type ProgramLog,
} from "../../../../src/cluster/logs/index.ts";
import { loggerTime } from "../../../../src/cluster/logs/reading/line-times.ts";
import { seededRandom, VirtualClock } from "../../../../src/library/base/index.ts";
import { type LogReply, inFile, withLogs } from "../kubelet.ts";
import { logAt, ordinaryLine, refusedLine, type Writer } from "../operators.ts";

const MINUTE = 60_000;
const MIB = 2 ** 20;

function wantedLog(pod: string, more: Partial<WantedLog> = {}): WantedLog {
  const log = { pod, container: "manager", previous: false, isUnfinished: true } as const;
  return { namespace: "ops", log, startedAt: 1, changes: [], isTroubled: false, ...more };
}

/** Has a different refusal at each of these times, and ordinary lines in between. */
function writer(from: number, everyMs: number, ...refusedAt: readonly number[]): Writer {
  return { from, everyMs, textAt: (at) => (refusedAt.includes(at) ? refusedLine(`a${at}`) : ordinaryLine(at)) };
}

/** About 1 MB. */
const chunkAt = (at: number): string => `${ordinaryLine(at)}${" ".repeat(10_000)}\n`.repeat(100);

describe("the time that a logger wrote", () => {
  const now = Date.parse("2027-01-01T00:10:00Z");

  it.each([
    "E1231 23:59:58.250000       1 reflector.go:205] failed",
    "2026-12-31T23:59:58.250Z\tERROR\tfailed",
    "2027-01-01T00:59:58.250+0100\tERROR\tfailed",
    "2026/12/31 23:59:58.250000 failed",
    "[2026-12-31 23:59:58,250] kopf.objects [ERROR   ] failed",
    "ERRO[2026-12-31T23:59:58.25Z] failed",
    '{"level":"error","ts":"2026-12-31T23:59:58.250Z","msg":"failed"}',
    '{"level":"error","ts":1798761598.25,"msg":"failed"}',
    '{"level":50,"time":1798761598250,"msg":"failed"}',
    '{"@timestamp": "2026-12-31T18:59:58.250-05:00", "message": "failed"}',
    'time="2026-12-31T23:59:58.250Z" level=error msg=failed',
    "1.79876159825e+09\tERROR\tfailed",
  ])("is found in %s", (line) => {
    expect(new Date(loggerTime(line, now)).toISOString()).toBe("2026-12-31T23:59:58.250Z");
  });

  it("has this year if klog's date has passed", () => {
    expect(loggerTime("I0101 00:09:00.000000       1 main.go:1] ok", now)).toBe(now - MINUTE);
  });

  it.each([
    "the certificate ends at 2026-12-31T23:59:58Z",
    "  time: 2026-12-31T23:59:58Z",
    "1798761598 bytes",
    "E1345 25:00:00.0 1 a]",
  ])("is missing in %s", (line) => expect(loggerTime(line, now)).toBeNaN());
});

describe("the logs that a command reads", () => {
  const clock = new VirtualClock();
  const now = clock.now();

  async function read(wantedLogs: readonly WantedLog[], source: LogFiles | ((pod: string, path: string) => LogReply)) {
    const logs = new CommandLogs();
    const transport = typeof source === "function" ? withLogs(source) : source;
    const ask = () => wantedLogs.map((wanted) => logs.logOf(wanted));
    await logs.read(wantedLogs, { transport, clock, timeoutMs: MINUTE, signal: undefined, now });
    return { results: ask(), first: ask()[0] as ProgramLog, paths: "paths" in transport ? transport.paths : [] };
  }

  const served = (log: Writer) => (_: string, path: string) => logAt(log, path, clock);

  it("go back 20 minutes, and for a troubled program to the start", async () => {
    const log = writer(now - 60 * MINUTE, 1_000, now - 50 * MINUTE, now - 19 * MINUTE);
    const healthy = await read([wantedLog("a")], served(log));
    expect(healthy.first).toMatchObject({ coveredFrom: now - 20 * MINUTE, errors: [{ at: now - 19 * MINUTE }] });
    const troubled = await read([wantedLog("a", { isTroubled: true, startedAt: log.from })], served(log));
    expect(troubled.first).toMatchObject({ coveredFrom: 0, errors: [{ at: now - 50 * MINUTE }, {}], endsAt: now });
  });

  it.each([
    ["since its start", now - MINUTE, 0],
    ["that was rotated", now - 60 * MINUTE, now - MINUTE],
  ])("need one request for a short log %s", async (_, startedAt, coveredFrom) => {
    const wanted = wantedLog("a", { isTroubled: true, startedAt });
    const { first, paths } = await read([wanted], served(writer(now - MINUTE, 1_000)));
    expect([first.coveredFrom, paths.length]).toEqual([coveredFrom, 1]);
  });

  it("have the newest lines of a huge log, and say from when", async () => {
    const { first } = await read([wantedLog("a")], served(writer(now - 60 * MINUTE, 10, now)));
    expect(first.errors).toMatchObject([{ at: now }]);
    expect(first.coveredFrom).toBeGreaterThan(now - 6 * MINUTE);
    expect(first.coveredFrom).toBeLessThan(now - 3 * MINUTE);
  });

  it("keep the last lines if the request for more fails", async () => {
    const log = served(writer(now - 60 * MINUTE, 1_000));
    const { first } = await read([wantedLog("a")], (pod, path) => (path.includes("limitBytes") ? 500 : log(pod, path)));
    expect(first.coveredFrom).toBe(now - 299_000);
  });

  it("are all read, however many programs there are", async () => {
    const { results } = await read(
      Array.from({ length: 80 }, (_, index) => wantedLog(`p${index}`)),
      () => "",
    );
    expect(results).not.toContain("Skipped");
  });

  it("cover no time if their format is unknown", async () => {
    expect((await read([wantedLog("a")], inFile("one\ntwo"))).first).toMatchObject({
      coveredFrom: undefined,
      endsAt: 0,
    });
  });

  it("are the last 8 MiB of a file", async () => {
    const chunks = Array.from({ length: 12 }, (_, index) => chunkAt(now - (11 - index) * MINUTE));
    expect((await read([wantedLog("a")], inFile(...chunks))).first.coveredFrom).toBe(now - 8 * MINUTE);
  });

  it.each([
    [3_000, 'widget="shop/web"', ["web"]],
    [3_000, "Reconciled web.", ["web"]],
    [11_000, 'widget="shop/web"', []],
    [-5_000, 'widget="shop/web"', []],
    [3_000, 'widget="shop/web-2"', []],
    [3_000, "webhook", []],
  ])("mention a change %d ms before %s: %j", async (afterMs, text, mentioned) => {
    const wanted = wantedLog("a", { changes: [{ name: "web", at: now - afterMs }] });
    expect((await read([wanted], inFile(`${new Date(now).toISOString()} ${text}\n`))).first.mentioned).toEqual(
      mentioned,
    );
  });
});

describe("the logs that a sidecar follows", () => {
  interface Request {
    readonly pod: string;
    readonly at: number;
    readonly bytes: number;
  }

  function follow(wantedLogs: WantedLog[], namespaces: readonly string[] = []) {
    const clock = new VirtualClock();
    const responses = new Map<string, Writer | LogReply>();
    const requests: Request[] = [];
    const outdated: string[] = [];
    const transport = withLogs((pod, path) => {
      const given = responses.get(pod) ?? "";
      const response = typeof given === "object" && "from" in given ? logAt(given, path, clock) : given;
      requests.push({ pod, at: clock.now(), bytes: typeof response === "string" ? response.length : 0 });
      return response;
    });
    const ask = () => wantedLogs.map((wanted) => logs.logOf(wanted));
    const logs = new FollowedLogs({
      transport,
      clock,
      namespaces,
      wantedLogs: () => wantedLogs,
      onOutdatedPod: (_, pod) => outdated.push(pod),
    });
    const stop = new AbortController();
    const running = logs.run(stop);
    return {
      start: clock.now(),
      responses,
      requests,
      outdated,
      ask,
      first: () => ask()[0] as ProgramLog,
      pass: (ms: number) => clock.advance(ms),
      async [Symbol.asyncDispose]() {
        stop.abort();
        await running;
      },
    };
  }

  it("are read from where the last request has ended, and each error counts once", async () => {
    await using rig = follow([wantedLog("a")]);
    const { start } = rig;
    const times = [start - 5 * MINUTE, start + 30_000, start + 60_000, start + 60_250];
    rig.responses.set("a", writer(start - 10 * MINUTE, 250, ...times));
    await rig.pass(2 * MINUTE);
    expect(rig.first().errors).toMatchObject(times.map((at) => ({ at, attempts: 1 })));
    expect(rig.first()).toMatchObject({ coveredFrom: start - 10 * MINUTE, readAt: start + 2 * MINUTE });
    expect(rig.first().log).toEqual(wantedLog("a").log);
    expect(rig.requests.at(-1)?.bytes).toBeLessThan(125 * 270);
    expect(rig.outdated).toEqual([]);
  });

  it("keep to the budget with 50 programs that write 100 lines a second, and are read fairly", async () => {
    const random = seededRandom(7);
    const wantedLogs = Array.from({ length: 50 }, (_, index) => wantedLog(`p${index}`, { isTroubled: index >= 45 }));
    await using rig = follow(wantedLogs);
    for (const { log } of wantedLogs) {
      const text = "x".repeat(100 + Math.floor(random() * 900));
      rig.responses.set(log.pod, { from: rig.start - 60 * MINUTE, everyMs: 10, textAt: () => text });
    }
    await rig.pass(2 * MINUTE);
    for (const round of Map.groupBy(rig.requests, ({ at }) => at).values()) {
      expect(round.length).toBeLessThanOrEqual(60);
      expect(round.reduce((sum, { bytes }) => sum + bytes, 0)).toBeLessThanOrEqual(8 * MIB);
    }
    const end = rig.start + 2 * MINUTE;
    for (const [index, result] of rig.ask().entries()) {
      const { endsAt, coveredFrom } = result as ProgramLog;
      expect(end - endsAt).toBeLessThanOrEqual(wantedLogs[index]?.isTroubled ? 0 : 30_000);
      expect(coveredFrom).toBeGreaterThan(rig.start - MINUTE);
    }
  });

  it("starve none of more programs than a round has requests", async () => {
    await using rig = follow(
      Array.from({ length: 150 }, (_, index) => wantedLog(`p${index}`, { isTroubled: index < 100 })),
    );
    await rig.pass(5 * MINUTE);
    const late = rig.requests.filter(({ at }) => at > rig.start + 3 * MINUTE);
    expect([late.length, new Set(late.map(({ pod }) => pod)).size]).toEqual([240, 150]);
  });

  it("go back for a change that becomes known late", async () => {
    const wantedLogs = [wantedLog("a")];
    await using rig = follow(wantedLogs);
    const at = rig.start + 20_000;
    rig.responses.set("a", {
      from: rig.start,
      everyMs: 1_000,
      textAt: (time) => (time === at ? "Reconciling web" : "idle"),
    });
    await rig.pass(MINUTE);
    wantedLogs[0] = wantedLog("a", { changes: ["web", "other"].map((name) => ({ name, at })) });
    await rig.pass(2 * MINUTE);
    expect(rig.first()).toMatchObject({ mentioned: ["web"], coveredFrom: rig.start });
  });

  it("keep their errors after a rotation, but not after a restart", async () => {
    const wantedLogs = [wantedLog("a")];
    await using rig = follow(wantedLogs);
    rig.responses.set("a", writer(rig.start, 1_000, rig.start));
    await rig.pass(40_000);
    rig.responses.set("a", writer(rig.start + 40_000, 1_000));
    await rig.pass(MINUTE);
    expect(rig.first()).toMatchObject({ errors: [{ at: rig.start }], coveredFrom: rig.start + 40_000 });
    expect(rig.outdated).toEqual(["a"]);
    wantedLogs[0] = wantedLog("a", { startedAt: rig.start + 40_000 });
    await rig.pass(MINUTE);
    expect(rig.first()).toMatchObject({ errors: [], coveredFrom: 0 });
  });

  it("have the masked cause and excerpt of a crash, and no other line", async () => {
    const log = { pod: "a", container: "manager", previous: true };
    await using rig = follow([wantedLog("a", { log, startedAt: undefined })]);
    rig.responses.set("a", "starting\npanic: cannot log in with password=hunter2\n");
    await rig.pass(MINUTE);
    expect(rig.first().log).toEqual({
      ...log,
      excerpt: ["starting", "panic: cannot log in with password=***"],
      line: { text: "panic: cannot log in with password=***", isCause: true },
    });
  });

  it("are asked for once in ten minutes while they are forbidden", async () => {
    await using rig = follow([wantedLog("a", { isTroubled: true })]);
    rig.responses.set("a", 403);
    await rig.pass(10 * MINUTE);
    expect([rig.ask(), rig.requests.length]).toEqual([["Forbidden"], 1]);
    rig.responses.set("a", "");
    await rig.pass(MINUTE);
    expect(rig.first().errors).toEqual([]);
  });

  it("outlast a slow request, but not a kubelet that stays slow, which delays no other", async () => {
    await using rig = follow([wantedLog("a", { isTroubled: true }), wantedLog("b")]);
    rig.responses.set("a", writer(rig.start, 1_000, rig.start));
    await rig.pass(30_000);
    rig.responses.set("a", "hangs");
    await rig.pass(MINUTE);
    expect(rig.first()).toMatchObject({ errors: [{}], readAt: rig.start + 30_000 });
    await rig.pass(2 * MINUTE);
    expect(rig.ask()).toMatchObject(["Unavailable", { readAt: rig.start + 210_000 }]);
  });

  it("are not asked for in other namespaces than the named ones", async () => {
    await using rig = follow([wantedLog("a"), wantedLog("b", { namespace: "shop" })], ["shop"]);
    await rig.pass(30_000);
    expect([rig.ask()[0], rig.requests.map(({ pod }) => pod)]).toEqual(["Excluded", ["b"]]);
  });
});
