import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { doneJob, folderOf, jsonList, wireJob, type WireObject, wirePod } from "../../cluster/sources/files.ts";
import { after } from "../../cluster/sources/recording/recordings.ts";
import { stalewatch } from "../run-command.ts";

const type = { group: "example.com", version: "v1", kind: "DataRun", resource: "dataruns" };
const done = doneJob("a");
const owner = {
  apiVersion: "example.com/v1",
  kind: "DataRun",
  metadata: { ...done.metadata, uid: "run", generation: 1 },
  status: { observedGeneration: 1 },
};
const ownerReferences = [{ apiVersion: "example.com/v1", kind: "DataRun", name: "a", uid: "run", controller: true }];
const owned = { ...done, metadata: { ...done.metadata, ownerReferences } };

/** The last argument is a flag that takes the file of the settings. */
function run(argv: readonly string[], settings: readonly object[], objects: readonly WireObject[]) {
  const folder = folderOf({ settings: JSON.stringify(settings), dump: jsonList(objects) });
  const files = [join(folder, "settings"), "-f", join(folder, "dump")];
  return stalewatch(...argv, ...files, "--at", after(60));
}

const ownersOf = (fields: object) => run(["jobs", "--exit-code", "--owners"], [{ ...type, ...fields }], [owned, owner]);
const profilesOf = (fields: object) => run(["controllers", "--controllers"], [{ ...type, ...fields }], [owned, owner]);

describe("a type in a settings file", () => {
  it.each([
    [{ group: "exmaple.com" }, "DataRun.exmaple.com matches no type in the dump: did you mean DataRun.example.com?"],
    [{ kind: "Datarun" }, "Datarun.example.com does not control any Jobs: did you mean DataRun.example.com?"],
    [{ kind: "Backup" }, "Backup.example.com matches no type in the dump: check its group and kind"],
  ])("of --owners with %j is named, and changes no exit code", async (fields, message) => {
    const { code, err } = await ownersOf(fields);
    expect([code, err.match(/^.* the owner .*/gm)]).toEqual([
      0,
      [expect.stringContaining(`note: the owner ${message}`)],
    ]);
  });

  it("of --controllers is named if its group does not exist", async () => {
    expect((await profilesOf({ group: "exmaple.com" })).err).toMatch(
      /^note: the profile of dataruns.exmaple.com .* did you mean dataruns.example.com\?$/m,
    );
  });

  it("is not named if it matches, which a profile does with a kind in any case", async () => {
    expect((await ownersOf({})).err).not.toContain("the owner");
    expect((await profilesOf({ kind: "datarun" })).err).not.toContain("matches no");
  });
});

it("says that a silence is on the pods instead of the Job", async () => {
  const job = wireJob("export");
  const pod = wirePod("export-x", job, "ImagePullBackOff");
  const annotations = { "stalewatch.dev/silence": "image-pull=2099-01-01" };
  const { out, err } = await run(
    ["jobs", "--thresholds"],
    [],
    [job, { ...pod, metadata: { ...pod.metadata, annotations } }],
  );
  expect(out + err).toContain("image-pull is silenced on the pod only: annotate the Job or its owner");
});
