import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { groupByCause } from "../../src/cluster/findings/index.ts";
import { folderOf } from "../cluster/sources/files.ts";
import { replayFile } from "../cluster/sources/recording/replay-file.ts";
import { fieldCases } from "./field-cases.ts";
import { outcomeOf } from "./outcome.ts";
import { recordingOf } from "./recordings.ts";
import { msAt } from "./time.ts";
import { unrecordedCases } from "./unrecorded-cases.ts";

describe("field cases", () => {
  it.each(fieldCases.map((fieldCase) => [fieldCase.id, fieldCase.problem, fieldCase] as const))(
    "%s: %s",
    async (_id, _symptom, fieldCase) => {
      const { wrong, wrongAfterRestart, falseAlarms } = await outcomeOf(fieldCase);
      expect(wrong).toEqual([]);
      expect(wrongAfterRestart).toEqual([]);
      expect(falseAlarms).toEqual([]);
    },
  );

  it.each([
    ["webhook-blocks-jobs", 5, "webhook mpod.operator.example.com"],
    ["process-cannot-be-killed", 12, "node worker-7"],
  ])("%s has one group of %i findings", async (id, members, cause) => {
    const [text = ""] = fieldCases.filter((fieldCase) => fieldCase.id === id).map(recordingOf);
    const path = join(folderOf({ "case.ndjson": text }), "case.ndjson");
    const options = { stepMs: 10_000, until: msAt(15 * 60) };
    const { report } = await replayFile(path, options);
    expect(groupByCause(report.final)).toMatchObject([{ cause, members }]);
  });
});

describe("outcomeOf", () => {
  const fieldCase = fieldCases.find(({ id }) => id === "missing-secret");
  if (!fieldCase) throw new Error("missing-secret does not exist");
  const [, evaluation] = fieldCase.expected;
  const [finding] = evaluation?.findings ?? [];
  if (!evaluation || !finding) throw new Error("missing-secret has no finding");

  it.each([
    ["check", { check: "image-pull" }],
    ["object", { object: "Job/import-2" }],
    ["owner", { owner: "CronJob/import" }],
    ["severity", { severity: "critical" as const }],
    ["time (two seconds later)", { since: finding.since + 2 }],
    ["source of the time", { observed: true as const }],
  ])("reports a different %s", async (_what, other) => {
    const expected = [{ ...evaluation, findings: [{ ...finding, ...other }] }];
    const { wrong } = await outcomeOf({ ...fieldCase, expected });
    expect(wrong).toHaveLength(2);
  });

  it("reports a finding in the healthy recording", async () => {
    const { falseAlarms } = await outcomeOf({
      ...fieldCase,
      record: (recording) => fieldCase.record(recording, false),
    });
    expect(falseAlarms).not.toEqual([]);
  });
});

describe("the list of cases", () => {
  it("contains each case once", () => {
    const ids = [...fieldCases, ...unrecordedCases].map(({ id }) => id);
    expect(new Set(ids).size).toBe(ids.length);
  });
});
