import { spawnSync } from "node:child_process";
import { existsSync, mkdtempDisposableSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, test } from "vitest";
import { root } from "../../scripts/release/files.ts";

/** Plays each program. What is published is a file in its folder, and the call that starts with $BROKEN fails. */
const PROGRAM = `#!/usr/bin/env bash
cd "$(dirname "$0")"
call="$(basename "$0") $*"
refuse() { echo "$1" >&2; exit 1; }
publish() { [ ! -e "$1" ] || refuse "$1 exists"; echo "$2" >"$1"; echo "$1" >>published; }
[[ -z $BROKEN || $call != "$BROKEN"* ]] || refuse "503 Service Unavailable"
case $call in
  "crane digest"*/charts/*) cat chart || refuse NAME_UNKNOWN ;;
  "crane digest"*) cat image || refuse MANIFEST_UNKNOWN ;;
  "crane config"*) echo "{\\"config\\":{\\"Labels\\":{\\"org.opencontainers.image.revision\\":\\"$(cat image)\\"}}}" ;;
  "docker buildx"*) [[ $call =~ revision=([a-z]+) ]] && publish image "\${BASH_REMATCH[1]}" ;;
  "helm push"*) publish chart digest ;;
  "cosign sign"*) echo "$3" >>signed ;;
  "npm view"*) cat placeholder || { echo '{"error":{}}'; refuse E404; }; cat package || true ;;
  "npm publish"*) publish package '"1.2.3"' ;;
  "git ls-remote"*go/stalewatch/v1.2.3*) [ ! -e module ] || cat module ;;
  "git ls-remote"*) [ -z "$TAGGED" ] || printf 'annotation\\trefs/tags/v1.2.3\\n%s\\trefs/tags/v1.2.3^{}\\n' "$TAGGED" ;;
  "git push"*:refs/tags/go/stalewatch/v1.2.3) publish module "\${3%%:*}" ;;
  "gh release view"*) cat release || cat draft || refuse "release not found" ;;
  "gh release create"*) publish draft true ;;
  "gh release upload"*) [ ! -e release ] && touch files ;;
  "gh release edit"*) [ -e files ] && publish release false ;;
esac
`;
const ADDRESSES = ["https://git.test/team/stalewatch", "registry.test/team"];
const ALL = ["module", "image", "chart", "package", "draft", "release"];

function registries({ hasPlaceholder = true } = {}) {
  const folder = mkdtempDisposableSync(join(tmpdir(), "stalewatch-publish-"));
  const path = (name) => join(folder.path, name);
  writeFileSync(path("program"), PROGRAM, { mode: 0o755 });
  for (const name of ["cosign", "crane", "docker", "gh", "git", "helm", "npm"]) symlinkSync("program", path(name));
  if (hasPlaceholder) writeFileSync(path("placeholder"), '"0.0.0"');
  return {
    path,
    publish: ({ broken = "", commit = "first", tagged = commit } = {}) =>
      spawnSync(join(root, "scripts/release/publish.sh"), ["v1.2.3", commit, ...ADDRESSES, folder.path, folder.path], {
        cwd: root,
        env: { PATH: `${folder.path}:${process.env["PATH"]}`, BROKEN: broken, TAGGED: tagged },
        encoding: "utf8",
      }),
    lines: (name) => (existsSync(path(name)) ? readFileSync(path(name), "utf8").trimEnd().split("\n") : []),
    [Symbol.dispose]: () => folder.remove(),
  };
}

test.each([
  "git ls-remote",
  "npm view",
  "crane digest",
  "docker",
  "crane config",
  "cosign",
  "crane digest registry.test/team/charts",
  "helm",
  "cosign sign --yes registry.test/team/charts",
  "npm publish",
  "git push",
  "gh release view",
  "gh release create",
  "gh release upload",
  "gh release edit",
])("a release that stops at %s can be run again, and publishes everything once", (broken) => {
  using remote = registries();
  expect(remote.publish({ broken })).toMatchObject({ status: 1, stderr: expect.stringContaining("503") });
  expect(remote.publish()).toMatchObject({ status: 0, stderr: "" });
  expect(remote.lines("published")).toEqual(ALL);
  expect(new Set(remote.lines("signed"))).toEqual(
    new Set(["registry.test/team@first", "registry.test/team/charts/stalewatch@digest"]),
  );
});

test("a complete release is not published again", () => {
  using remote = registries();
  expect([remote.publish().status, remote.publish().status]).toEqual([0, 0]);
  expect(remote.lines("published")).toEqual(ALL);
});

test("nothing is published before the package exists on npm", () => {
  using remote = registries({ hasPlaceholder: false });
  expect(remote.publish()).toMatchObject({ status: 1, stderr: expect.stringContaining("docs/maintaining.md") });
  expect(remote.lines("published")).toEqual([]);
});

test("a release does not continue with another commit", () => {
  using remote = registries();
  remote.publish({ broken: "helm" });
  const stderr = expect.stringContaining("release a new version");
  expect(remote.publish({ commit: "second" })).toMatchObject({ status: 1, stderr });
  expect(remote.lines("published")).toEqual(["module", "image"]);
});

test("nothing is published if GitHub refuses the Go module's tag", () => {
  using remote = registries();
  expect(remote.publish({ broken: "git push" }).status).toBe(1);
  expect(remote.lines("published")).toEqual([]);
});

test.each(["", "other"])("nothing is published if the version's tag is at '%s'", (tagged) => {
  using remote = registries();
  expect(remote.publish({ tagged })).toMatchObject({ status: 1, stderr: expect.stringContaining("v1.2.3") });
  expect(remote.lines("published")).toEqual([]);
});

test("nothing is published if the Go module has this version from another commit", () => {
  using remote = registries();
  writeFileSync(remote.path("module"), "other");
  expect(remote.publish()).toMatchObject({ status: 1, stderr: expect.stringContaining("go/stalewatch/v1.2.3") });
  expect(remote.lines("published")).toEqual([]);
});
