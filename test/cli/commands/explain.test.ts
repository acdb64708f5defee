import { describe, expect, it } from "vitest";
import { parse } from "yaml";
import { allChecks } from "../../../src/checks/index.ts";
import { alerts } from "../../../src/alerting/index.ts";
import { read } from "../../docs/markdown.ts";
import { stalewatch } from "../run-command.ts";

const explain = (...argv: string[]) => stalewatch("explain", ...argv);

describe("stalewatch explain", () => {
  it("prints a check as it is documented", async () => {
    for (const { id } of allChecks) {
      const page = await explain(id.toUpperCase());
      expect(page).toEqual({ code: 0, out: expect.stringMatching(`^## ${id}\n`) as string, err: "" });
    }
    expect(read("docs/reference/checks.md")).toContain((await explain("image-pull")).out);
  });

  it.each([
    ["ImagePullBackOff", "image-pull"],
    ["invalidimagename", "image-pull"],
    ["ErrImagePull", "image-pull"],
    ["NotTriggerScaleUp", "unschedulable"],
  ])("finds the check for the reason %s", async (reason, check) => {
    expect((await explain(reason)).out).toBe((await explain(check)).out);
  });

  it.each([
    ["CrashLoopBackOff", ["crash-loop", "init-container"]],
    ["OOMKilled", ["crash-loop", "init-container", "job-failed"]],
    ["BackOff", ["crash-loop", "image-pull", "init-container"]],
    ["FailedScheduling", ["unschedulable", "volume-mount"]],
  ])("lists all checks for the reason %s", async (reason, expected) => {
    const { out } = await explain(reason);
    const listed = out.match(/^[a-z-]+(?= {2})/gm) ?? [];
    expect(listed).toEqual(expected);
    expect(out).toContain("Run stalewatch explain CHECK for details.");
  });

  it("prints the runbook of each alert, with absolute links", async () => {
    for (const { name } of alerts) {
      const { code, out, err } = await explain(name);
      expect({ code, err }).toEqual({ code: 0, err: "" });
      const docs = `${process.cwd()}/docs/`;
      const local = out.replaceAll(`](${docs}runbooks/`, "](").replaceAll(`](${docs}`, "](../");
      expect(local).toBe(read(`docs/runbooks/${name}.md`));
      expect(out).not.toMatch(/\]\((?!https:|\/)/);
    }
  });

  it("knows the test alert of the chart, which is the first that a user gets", async () => {
    expect(await explain("StalewatchTest")).toEqual({
      code: 0,
      out: expect.stringMatching(/^# StalewatchTest\n\n.*needs no action.*monitoring\.testAlert/) as string,
      err: "",
    });
  });

  it("prints JSON and YAML", async () => {
    const json = async (...argv: string[]): Promise<unknown> => JSON.parse((await explain(...argv, "-o", "json")).out);
    const check = await json("image-pull");
    expect(check).toMatchObject({
      id: "image-pull",
      title: expect.any(String) as string,
      ageSeconds: { info: null, warning: 600, critical: null },
      reasons: { ImagePullBackOff: expect.any(String) as string },
    });
    expect(parse((await explain("image-pull", "-o", "yaml")).out)).toEqual(check);
    expect(await json("StalewatchJobStuck")).toMatchObject({
      alert: "StalewatchJobStuck",
      rules: [{ alert: "StalewatchJobStuck", for: "2m" }],
      runbook: (await explain("StalewatchJobStuck")).out,
    });
    expect(await json()).toEqual({
      checks: allChecks.map(({ id }) => id).toSorted(),
      alerts: expect.arrayContaining(["StalewatchJobStuck"]) as string[],
    });
  });

  it("lists all checks and alerts without an argument", async () => {
    const { out } = await explain();
    expect(out).toMatch(/^image-pull +\S+/m);
    expect(out).toMatch(/^StalewatchJobStuck$/m);
  });

  it.each([
    ["StalewatchJobStuk", "did you mean StalewatchJobStuck?"],
    ["image-pul", "did you mean image-pull?"],
    ["ImagePullBakOff", "did you mean ImagePullBackOff?"],
    ["cachel", "did you mean StalewatchCacheLagging?"],
    ["stalewatch", "run stalewatch explain to list them all"],
    ["something else", "run stalewatch explain to list them all"],
  ])("suggests a similar name for %s", async (name, remedy) => {
    const err = `error: unknown check, reason or alert ${name}: ${remedy}\n`;
    expect(await explain(name)).toEqual({ code: 2, out: "", err });
  });
});
