import { describe, expect, it } from "vitest";
import { wireJob, wirePod } from "../files.ts";
import { end, event, type Line, listed, replay, until } from "./recordings.ts";

const job = wireJob("a");
const stuck = listed(0, [job, wirePod("a-x", job, "ImagePullBackOff")]);

async function checksAtEnd(...lines: readonly Line[]): Promise<readonly string[]> {
  const { report, failure } = await replay([...lines, end(60)]);
  expect(failure).toBeUndefined();
  return report.final.map(({ check }) => check);
}

describe("the format version of a recording", () => {
  it.each([undefined, 1, 2])("may be %s", async (formatVersion) => {
    expect(await checksAtEnd({ ...stuck, formatVersion })).toEqual(["image-pull"]);
  });

  it.each([false, true])("is rejected if it is newer (discovery of owners: %s)", async (discoverOwners) => {
    const replayed = replay([{ ...stuck, formatVersion: 3 }], { discoverOwners });
    await expect(replayed).rejects.toMatchObject({ code: "RECORDING_TOO_NEW" });
  });

  it("is read before the other fields, which a newer version may have changed", async () => {
    await expect(replay([{ formatVersion: 3 }])).rejects.toMatchObject({ code: "RECORDING_TOO_NEW" });
  });

  it("ends the replay of joined recordings where a newer one starts", async () => {
    const empty = listed(15, [], "JobList");
    expect(await checksAtEnd(stuck, { ...empty, formatVersion: 2 })).toEqual([]);
    const { report, failure } = await replay([stuck, { ...empty, formatVersion: 3 }, end(60)], until(60));
    expect(failure?.code).toBe("RECORDING_TOO_NEW");
    expect(report.final).toMatchObject([{ check: "image-pull" }]);
  });

  it.each(["2", 0, 1.5, null])("is invalid if it is %j", async (formatVersion) => {
    await expect(replay([{ ...stuck, formatVersion }])).rejects.toThrow('"formatVersion" is not a positive integer');
  });
});

describe("the field unreadable of format version 1", () => {
  const { apiVersion, kind, metadata } = job;
  const object = { apiVersion, kind, metadata };

  it("keeps the finding of a Job that a list could not decode", async () => {
    const list = listed(15, [], "JobList");
    expect(await checksAtEnd(stuck, list)).toEqual([]);
    expect(await checksAtEnd(stuck, { ...list, unreadable: [{ object, why: "x" }] })).toEqual(["image-pull"]);
  });

  it("keeps the finding of a Job that a watch could not decode", async () => {
    const change = event(15, "MODIFIED", { ...object, status: { conditions: [{ type: "Complete", status: "True" }] } });
    expect(await checksAtEnd(stuck, change)).toEqual([]);
    expect(await checksAtEnd(stuck, { ...change, unreadable: "x" })).toEqual(["image-pull"]);
  });
});
