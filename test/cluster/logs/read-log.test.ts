import { Readable } from "node:stream";
import { describe, expect, it } from "vitest";
import { type LogFiles, type LogSubject, withLogs as read } from "../../../src/cluster/logs/index.ts";
import { Tail } from "../../../src/cluster/logs/excerpt/tail.ts";
import { type Transport, VirtualClock } from "../../../src/library/base/index.ts";
import { type LogReply, inFile, withLogs } from "./kubelet.ts";

const subjectOf = (pod: string): LogSubject => ({
  object: { namespace: "shop" },
  log: { pod, container: "main", previous: false },
});

async function readFrom(transport: Transport | LogFiles): Promise<LogSubject | undefined> {
  const options = { transport, clock: new VirtualClock(), timeoutMs: 2_000, signal: undefined };
  return (await read([subjectOf("a")], options))[0];
}

const readOne = (response: LogReply): Promise<LogSubject | undefined> => readFrom(withLogs(() => response));

function* repeated(text: string, times: number, end: string): Generator<Uint8Array> {
  const chunk = Buffer.from(text);
  for (let count = 0; count < times; count++) yield chunk;
  yield Buffer.from(end);
}

describe("reading a log", () => {
  it.each([
    ["many lines", repeated(`${"x".repeat(999)}\n`.repeat(64), 200, "FATAL: the end\n")],
    ["one endless line", repeated("x".repeat(65_536), 200, " FATAL: the end")],
  ])("keeps the end of %s", async (_, chunks) => {
    const { lines = [], line } = (await readOne(chunks))?.log ?? {};
    expect(lines.at(-1)).toMatch(/FATAL: the end$/);
    expect(line?.text).toMatch(/FATAL: the end$/);
    expect(lines.join("").length).toBeLessThanOrEqual(20_000);
  });

  it("keeps what a terminal would show, and a character that two chunks share", async () => {
    const bytes = Buffer.from("10%\r100%\r\n\u001B[31merror: größe\u001B[0m\n\n");
    const cut = bytes.indexOf("ö") + 1;
    const { log } = (await readOne([bytes.subarray(0, cut), bytes.subarray(cut)])) ?? {};
    expect(log).toMatchObject({ lines: ["100%", "error: größe"], line: { text: "error: größe", isCause: true } });
  });

  it("names no cause in binary data", async () => {
    const bytes = Uint8Array.from({ length: 5_000 }, (_, index) => (index * 37) % 256);
    expect((await readOne([bytes]))?.log?.line?.isCause).toBe(false);
  });

  it.each([
    [403, "Forbidden"],
    [404, "Deleted"],
    [400, "Deleted"],
    [500, "Unavailable"],
    ["unable to retrieve container logs for containerd://1f", "Deleted"],
    [String.raw`failed to get parse function: unsupported log format: "\x00\n"`, "Unavailable"],
    ['failed to open log file "/var/log/pods/shop_a_1/main/0.log": permission denied', "Unavailable"],
  ])("says why there is none after %s", async (response, noLog) => {
    expect(await readOne(response)).toEqual({ ...subjectOf("a"), noLog });
  });

  it("quotes a program that cannot open a log file of its own", async () => {
    const text = 'failed to open log file "/var/log/app.log": permission denied';
    expect((await readOne(text))?.log?.excerpt).toEqual([text]);
  });

  it.each([
    ["Forbidden (user=kube-apiserver, verb=get, resource=nodes) ( pods/log a)", "Unavailable"],
    ['pods "a" is forbidden: User "kim" cannot get resource "pods/log"', "Forbidden"],
  ])("tells who has rejected it with: %s", async (message, noLog) => {
    const exchange = async () => ({ status: 403, headers: {}, body: Readable.from([Buffer.from(message)]) });
    expect(await readFrom({ ...withLogs(() => 403), exchange })).toEqual({ ...subjectOf("a"), noLog });
  });

  it.each([
    ["unable to retrieve container logs for containerd://1f", "Deleted"],
    ["unable to retrieve container logs for containerd://1f\nretrying", undefined],
  ])("does not take the kubelet's message in a dump for the log: %j", async (text, noLog) => {
    const subject = await readFrom(inFile(text));
    expect([subject?.noLog, subject?.log?.excerpt?.length]).toEqual([noLog, noLog ? undefined : 2]);
  });

  it("gives 1,000 logs two seconds together if the kubelet does not respond", async () => {
    const clock = new VirtualClock();
    const transport = withLogs((pod) => (pod === "0" ? "error: no disk" : "hangs"));
    const subjects = Array.from({ length: 1_000 }, (_, index) => subjectOf(`${index}`));
    const reading = read(subjects, { transport, clock, timeoutMs: 2_000, signal: undefined });
    await expect.poll(() => transport.paths).toHaveLength(11);
    await clock.advance(2_000);
    const reasons = Map.groupBy(await reading, ({ noLog }) => noLog ?? "read");
    expect(Array.from(reasons, ([reason, { length }]) => `${length} ${reason}`)).toEqual([
      "1 read",
      "10 Unavailable",
      "989 Skipped",
    ]);
  });

  it("masks the lines, and the one that says why", async () => {
    const { log } = (await readOne("error: cannot open postgres://app:hunter2@db/shop")) ?? {};
    const text = "error: cannot open postgres://app:***@db/shop";
    expect(log).toMatchObject({ lines: [text], line: { text } });
  });

  it("masks a key whose lines have times", async () => {
    const key = ["aB3/".repeat(16), "Zm9vYg==", "-----END PRIVATE KEY-----"];
    const stamped = key.map((line) => `2026-01-02T03:04:05.000000001Z ${line}`);
    const { log } = (await readOne(stamped.join("\n"))) ?? {};
    expect(log?.lines?.map((line) => line.slice(31))).toEqual(["***", "***", "-----END PRIVATE KEY-----"]);
  });

  it("masks a line before it loses its middle", () => {
    // The end that stays starts inside the name.
    const line = `${"x ".repeat(10_000)}password=hunter2 ${"y".repeat(8_175)}`;
    const tail = new Tail();
    tail.add(Buffer.from(`${line}\n`));
    expect(tail.end()[0]).toMatch(/ \.\.\. \w+=\*\*\* y/);
  });

  it("masks what only the decoded message of JSON shows", async () => {
    const { log } = (await readOne(String.raw`{"level":"error","msg":"bad login: pass\u0077ord=hunter2"}`)) ?? {};
    expect(log?.line?.text).toBe("bad login: password=***");
  });
});
