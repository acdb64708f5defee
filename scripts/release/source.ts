// A clone doesn't know where it's hosted, so its chart names no registry and its alerts link to no runbook. A release is built from a
// copy of the commit that has those addresses filled in, which also keeps untracked files out of it.
import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { parseDocument } from "yaml";
import { ruleFiles } from "../generate/rule-files.ts";
import type { Addresses } from "./addresses.ts";
import { root, run, version, workFolder } from "./files.ts";

/** Returns the folder of the copy, which is removed when the script exits. */
export function copySource(addresses: Addresses): string {
  const work = workFolder();
  const source = join(work, "source");
  mkdirSync(source);
  run("git", "archive", "--output", join(work, "source.tar"), "HEAD");
  run("tar", "-xf", join(work, "source.tar"), "-C", source);
  symlinkSync(join(root, "node_modules"), join(source, "node_modules"));
  fillInAddresses(source, addresses);
  return source;
}

export function fillInAddresses(source: string, { repository, image, runbooks }: Addresses): void {
  const edit = (path: string, change: (text: string) => string): void => {
    writeFileSync(join(source, path), change(readFileSync(join(source, path), "utf8")));
  };
  edit("package.json", (text) => {
    // npm only accepts provenance for a package that names its repository. `stalewatch rules` reads runbookUrl.
    const added = { repository: { type: "git", url: `git+${repository}.git` }, runbookUrl: runbooks };
    return `${JSON.stringify({ ...JSON.parse(text), ...added }, undefined, 2)}\n`;
  });
  edit("charts/stalewatch/values.yaml", (text) => {
    const values = parseDocument(text);
    values.setIn(["image", "repository"], image);
    values.setIn(["monitoring", "config", "runbook-url"], runbooks);
    return values.toString({ lineWidth: 0 });
  });
  edit("deploy/stalewatch.yaml", (text) =>
    text.replaceAll(`image: "stalewatch:${version}"`, `image: "${image}:${version}"`),
  );
  for (const [path, write] of Object.entries(ruleFiles({ runbookUrl: runbooks }))) edit(path, write);
}
