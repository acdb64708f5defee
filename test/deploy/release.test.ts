import { spawnSync } from "node:child_process";
import { hash } from "node:crypto";
import { cpSync, mkdtempDisposableSync, readFileSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { parse } from "yaml";
import { releases } from "../released/releases.ts";
import { deriveAddresses, refusePublishing } from "../../scripts/release/addresses.ts";
import { configOf } from "../../scripts/release/dockerfile.ts";
import { root, version } from "../../scripts/release/files.ts";
import { goGetPage } from "../../scripts/release/go-get-page.ts";
import { writeManifests } from "../../scripts/release/manifests.ts";
import { fillInAddresses } from "../../scripts/release/source.ts";
import { read } from "../docs/markdown.ts";

const HOME = "https://git.example.com/team/stalewatch";
const PLATFORMS = ["linux-amd64", "linux-arm64", "darwin-arm64"];

function script(name, ...args) {
  return spawnSync(process.execPath, [`scripts/release/${name}.ts`, ...args], {
    cwd: root,
    env: { PATH: "", NODE_COMPILE_CACHE: process.env["NODE_COMPILE_CACHE"] },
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
    expect(writeManifests(folder.path, HOME)).toEqual([]);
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

  test("leave out a platform that wasn't built", () => {
    using folder = folderWith(["linux-amd64", "linux-arm64"]);
    expect(writeManifests(folder.path, HOME)).toEqual([`stalewatch-${version}-darwin-arm64.tar.gz`]);
    const { platforms } = parse(readFileSync(join(folder.path, "krew.yaml"), "utf8")).spec;
    expect(platforms.map(({ selector }) => selector.matchLabels.os)).toEqual(["linux", "linux"]);
  });
});

describe("the addresses of a release", () => {
  const runbooks = `https://git.example.com/Team/stalewatch/blob/v${version}/docs/runbooks`;
  const addresses = {
    repository: "https://git.example.com/Team/stalewatch",
    image: "registry.example.com/team/stalewatch",
    runbooks,
  };

  test.each(["", "/", ".git"])("come from a repository address that ends in '%s'", (end) => {
    expect(deriveAddresses(addresses.repository + end, "registry.example.com")).toEqual(addresses);
  });

  test.each([
    ["https://user:token@git.example.com/team/stalewatch", "registry.example.com"],
    ["git@git.example.com:team/stalewatch.git", "registry.example.com"],
    ["https://git.example.com/team", "registry.example.com"],
    [HOME, "https://registry.example.com"],
    [HOME, ""],
  ])("don't come from %s and '%s'", (repository, registry) => {
    expect(deriveAddresses(repository, registry)).toBeUndefined();
  });

  test("reach the package, the chart, the manifests and the rule files", () => {
    using folder = folderWith([]);
    for (const path of ["package.json", "charts/stalewatch/values.yaml", "deploy", "alerts"])
      cpSync(join(root, path), join(folder.path, path), { recursive: true });
    fillInAddresses(folder.path, addresses);
    const filled = (path) => readFileSync(join(folder.path, path), "utf8");
    const repository = { url: `git+${addresses.repository}.git` };
    expect(JSON.parse(filled("package.json"))).toMatchObject({ version, repository, runbookUrl: runbooks });
    const values = parse(read("charts/stalewatch/values.yaml"));
    values.image.repository = addresses.image;
    values.monitoring.config["runbook-url"] = runbooks;
    expect(parse(filled("charts/stalewatch/values.yaml"))).toEqual(values);
    expect(filled("deploy/stalewatch.yaml")).toContain(`image: "${addresses.image}:${version}"`);
    for (const name of ["stalewatch.rules", "controller.rules", "stalewatch.prometheusrule"])
      expect(filled(`alerts/${name}.yaml`)).toContain(`runbook_url: ${runbooks}/StalewatchWatchStalled.md`);
  });

  test("tell go get to look for the module below the repository's root", () => {
    expect(goGetPage(HOME)).toContain(`<meta name="go-import" content="stalewatch.dev git ${HOME}">`);
  });
});

describe("publishing", () => {
  const npm = "http://127.0.0.1:4873";
  const local = { repository: "http://127.0.0.1:8080/a/b", image: "127.0.0.1:5000/a/b", runbooks: "" };

  test("is allowed in the workflow, and as a local rehearsal", () => {
    expect(refusePublishing({ ...local, repository: HOME }, undefined, true)).toBeUndefined();
    expect(refusePublishing(local, npm, false)).toBeUndefined();
  });

  test.each([
    [{ repository: HOME }, npm, HOME],
    [{ image: "registry.example.com/a/b" }, npm, "registry.example.com"],
    [{}, "https://npm.example.com", "npm.example.com"],
    [{}, "", "127.0.0.1"],
    [{}, undefined, "Release workflow"],
  ])("is refused with %j and the npm registry %j", (change, rehearsal, named) => {
    expect(refusePublishing({ ...local, ...change }, rehearsal, false)).toContain(named);
  });
});

test.each([[[]], [["build"]], [["build", "out"]], [["--help"]]])(
  "the release script prints its usage for %j",
  (args) => {
    expect(script("release", ...args)).toMatchObject({ status: 2, stderr: expect.stringContaining("STEP DIR") });
  },
);

describe("the workflows", () => {
  const { on, jobs } = parse(read(".github/workflows/long.yaml"));

  test("run the long suites on a schedule, with the programs that they start", () => {
    expect(on.schedule).toHaveLength(1);
    const actions = jobs.run.steps.map(({ uses = "" }) => uses.split("@")[0]);
    expect(actions).toEqual(expect.arrayContaining(["actions/setup-go", "mamba-org/setup-micromamba"]));
  });

  test("publish only if the tests pass, whatever happens to the optional platforms", () => {
    const { publish } = parse(read(".github/workflows/release.yaml")).jobs;
    expect(publish.if.match(/(?<=needs\.)[\w-]+(?=\.result == 'success')/g)).toEqual(["test", "long"]);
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
