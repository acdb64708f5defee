import { spawnSync } from "node:child_process";
import { hash } from "node:crypto";
import { mkdtempDisposableSync, readFileSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { parse } from "yaml";
import { releases } from "../released/releases.ts";
import { configOf } from "../../scripts/release/dockerfile.ts";
import { root, version } from "../../scripts/release/files.ts";
import { read } from "../docs/markdown.ts";

const HOME = "https://git.example.com/team/stalewatch";
const PLATFORMS = ["linux-amd64", "linux-arm64", "darwin-arm64"];

function script(name, ...args) {
  return spawnSync(process.execPath, [`scripts/release/${name}.ts`, ...args], {
    cwd: root,
    env: { PATH: "" },
    encoding: "utf8",
  });
}

function folderWith(platforms) {
  const folder = mkdtempDisposableSync(join(tmpdir(), "stalewatch-release-"));
  for (const one of platforms) writeFileSync(join(folder.path, `stalewatch-${version}-${one}.tar.gz`), one);
  return folder;
}

describe("the manifests of a release", () => {
  test("give krew the archive of each platform, and each file a checksum", () => {
    using folder = folderWith(PLATFORMS);
    expect(script("manifests", folder.path, HOME)).toMatchObject({ status: 0, stderr: "" });
    const krew = readFileSync(join(folder.path, "krew.yaml"), "utf8");
    expect(parse(krew).spec.platforms).toEqual(
      PLATFORMS.map((one) => ({
        selector: { matchLabels: { os: one.split("-")[0], arch: one.split("-")[1] } },
        uri: `${HOME}/releases/download/v${version}/stalewatch-${version}-${one}.tar.gz`,
        sha256: hash("sha256", one),
        bin: "stalewatch",
      })),
    );
    expect(readFileSync(join(folder.path, "checksums.txt"), "utf8").trimEnd().split("\n")).toEqual([
      `${hash("sha256", krew)}  krew.yaml`,
      ...PLATFORMS.toSorted().map((one) => `${hash("sha256", one)}  stalewatch-${version}-${one}.tar.gz`),
    ]);
  });

  test("are not written if a platform is missing", () => {
    using folder = folderWith(PLATFORMS.slice(1));
    const stderr = expect.stringContaining(`lacks stalewatch-${version}-linux-amd64.tar.gz: run npm run executable`);
    expect(script("manifests", folder.path, HOME)).toMatchObject({ status: 1, stderr });
  });
});

describe("the image without Docker", () => {
  test("has the settings of the Dockerfile", () => {
    expect(configOf(read("Dockerfile"))).toEqual({
      User: "65532:65532",
      Env: [
        expect.stringMatching(/^PATH=.*\/usr\/local\/bin:/),
        "NODE_ENV=production",
        "NODE_OPTIONS=--max-old-space-size-percentage=65 --max-semi-space-size=8",
        "MALLOC_ARENA_MAX=1",
      ],
      ExposedPorts: { "8444/tcp": {}, "8082/tcp": {} },
      Entrypoint: ["/usr/local/bin/node", "/app/bin/stalewatch.js"],
      Cmd: ["run"],
    });
  });

  test.each(["COPY extra /extra", "ENV A=1 B=2", 'ENV A="1" B="2"', 'ENV A="$B"', "WORKDIR /app"])(
    "does not drop %s silently",
    (line) => {
      expect(() => configOf(`${read("Dockerfile")}${line}\n`)).toThrow(line);
    },
  );

  test.each(["", "image.tgz", "team/stalewatch", "./out/image", "--help"])("is not sent to '%s'", (target) => {
    expect(script("image", target)).toMatchObject({ status: 2, stderr: expect.stringContaining("REGISTRY/NAME") });
  });
});

test("the changelog, the chart and the docs have the version of the package, which is frozen", () => {
  expect(/^## (\d\S*)/m.exec(read("CHANGELOG.md"))?.[1]).toBe(version);
  expect(parse(read("charts/stalewatch/Chart.yaml"))).toMatchObject({ version, appVersion: version });
  const docs = ["README.md", "docs/install.md", "docs/runtime.md", "docs/client-node.md"].map(read).join("");
  expect(new Set(docs.match(/(?<=stalewatch[-:])\d+\.\d+\.\d+/g))).toEqual(new Set([version]));
  expect(releases().at(-1)?.name).toBe(version);
});
