import { gzipSync } from "node:zlib";
import { describe, expect, it } from "vitest";
import { LogEnds } from "../../../../src/cluster/sources/dump/marked-logs.ts";
import { readLog } from "../../../../src/cluster/logs/read-log.ts";
import type { Dump } from "../../../../src/cluster/sources/index.ts";
import { systemClock } from "../../../../src/library/base/index.ts";
import { tar, zip } from "./archives.ts";
import { dumpAt, dumpOf, fileOf, folderOf, jsonList, wireJob, wirePod } from "../files.ts";

const marked = (container: string, text: string): string =>
  `==== START logs for container ${container} of pod shop/a ====\n${text}==== END logs for container ${container} of pod shop/a ====\n`;

const PODS = jsonList([wirePod("a", wireJob("a"), "CrashLoopBackOff")]);
const QUOTED_MARK = "==== END logs for container other of pod shop/b ====";
const LOGS = [
  marked("proxy", "listening\n"),
  marked("main", `password=hunter2\n${QUOTED_MARK}\nno bucket`),
  marked("waiting", "Request log error: the server rejected our request\n"),
].join("");
const FOLDER = { "out/shop/pods.json": PODS, "out/shop/a/logs.txt": LOGS };

const readFile = (content: string | Uint8Array): Promise<Dump> => dumpAt(fileOf(content));

async function linesOf({ logs }: Dump, container: string, previous = false): Promise<unknown> {
  const options = { transport: logs, clock: systemClock, timeoutMs: Number.POSITIVE_INFINITY, signal: undefined };
  const log = await readLog("shop", { pod: "a", container, previous }, options);
  return typeof log === "string" ? log : log.lines;
}

describe("the logs of kubectl cluster-info dump", () => {
  it.each<[string, () => Promise<Dump>]>([
    ["a file", () => readFile(PODS + "\n" + LOGS)],
    ["a compressed file", () => readFile(gzipSync(PODS + "\n" + LOGS))],
    ["a file in UTF-16", () => readFile(Buffer.from(`\ufeff${PODS}\n${LOGS}`.replaceAll("\n", "\r\n"), "utf16le"))],
    ["a file in an archive", async () => readFile(await tar({ "dump.json": PODS + "\n" + LOGS }))],
    ["standard input", () => dumpOf(PODS + "\n" + LOGS, 7)],
    ["a directory", () => dumpAt(folderOf(FOLDER))],
    ["a directory in a tar archive", async () => readFile(await tar(FOLDER))],
    ["a directory in a zip archive", async () => readFile(await zip(FOLDER))],
  ])("are read from %s, and masked", async (_, open) => {
    const dump = await open();
    const [proxy, main, ...missing] = await Promise.all([
      linesOf(dump, "proxy"),
      linesOf(dump, "main"),
      linesOf(dump, "proxy", true),
      linesOf(dump, "waiting"),
      linesOf(dump, "unknown"),
    ]);
    expect(dump.notes()).toEqual([]);
    expect(proxy).toEqual(["listening"]);
    expect(main).toEqual([expect.stringMatching(/^password=(?!hunter2)/), QUOTED_MARK, "no bucket"]);
    // The container waits for its restart.
    expect(await linesOf(dump, "main", true)).toEqual(main);
    expect(missing).toEqual(["NotInDump", "NotInDump", "NotInDump"]);
  });

  it("lose the kubelet's time before they are masked", async () => {
    const log = marked("main", "2026-09-15T11:49:52Z password: tangerine\n2026-09-15T11:49:53Z \n");
    expect(await linesOf(await dumpOf(`${PODS}\n${log}`), "main")).toEqual(["password: ***"]);
  });

  it.each([readFile, dumpOf])("do not count without their end: %#", async (open) => {
    expect(await linesOf(await open(`${PODS}\n${marked("main", "one\ntwo\n").slice(0, 60)}`), "main")).toBe(
      "NotInDump",
    );
  });

  it("share a limit if they cannot be read again, and keep whole last lines", () => {
    const ends = new LogEnds(10_000);
    const keys = Array.from({ length: 20 }, (_, index) => `${index}`);
    for (const key of keys) {
      const writer = ends.open(key);
      for (let line = 1; line <= (key === "0" ? 2 : 500); line += 1) writer?.add(`line ${line}\n`);
      writer?.end();
    }
    const [short, ...long] = keys.map((key) => {
      const log = { text: "", isCut: false };
      ends.copy(key, {
        add: (bytes) => (log.text += Buffer.from(bytes).toString()),
        lacksStart: () => (log.isCut = true),
      });
      return log;
    });
    expect(short).toEqual({ text: "line 1\nline 2\n", isCut: false });
    for (const log of long)
      expect(log).toEqual({ text: expect.stringMatching(/^(?:line \d+\n)+line 500\n$/), isCut: true });
    expect(long.reduce((sum, { text }) => sum + text.length, 0)).toBeLessThanOrEqual(10_000);
  });
});
