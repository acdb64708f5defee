import { readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { setImmediate } from "node:timers/promises";
import { constants, gunzipSync } from "node:zlib";
import { expect, it, vi } from "vitest";
import { RecordingFile } from "../../../../src/cluster/sources/recording/format.ts";
import { VirtualClock } from "../../../../src/testing/index.ts";
import { folderOf } from "../files.ts";

it("has each line in a compressed file after five seconds, and no timer while it holds back none", async () => {
  const path = join(folderOf({}), "r.ndjson.gz");
  const clock = new VirtualClock();
  const setTimer = vi.spyOn(clock, "setTimer");
  const onDisk = (): string => gunzipSync(readFileSync(path), { finishFlush: constants.Z_SYNC_FLUSH }).toString();
  const file = await RecordingFile.create(path, clock);
  for (const target of ["first", "second"]) {
    await file.write("TARGET", { target: "other" });
    await file.write("TARGET", { target });
    await clock.advance(5_000);
    while (!onDisk().includes(target)) await setImmediate();
    await clock.advance(60_000);
  }
  expect(setTimer).toHaveBeenCalledTimes(2);
  await file.close();
  expect(gunzipSync(readFileSync(path)).toString()).toContain('"END"');
});

it("is readable by its owner only", async () => {
  const path = join(folderOf({}), "r.ndjson");
  await (await RecordingFile.create(path, new VirtualClock())).close();
  expect(statSync(path).mode & 0o777).toBe(0o600);
});
