// Tags the working tree in a local repository, runs the Release workflow's commands against stand-ins on 127.0.0.1, and then installs
// everything from what they published, as a user would. Needs root, to run the image.
import { execFile } from "node:child_process";
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, dirname, join } from "node:path";
import { promisify } from "node:util";
import { afterAll, beforeAll, expect, test } from "vitest";
import { parse } from "yaml";
import { archiveName, root, thisPlatform, version } from "../../../scripts/release/files.ts";
import { installOperatorCrds, kubectl } from "../../real/chart/tools.ts";
import { freePort } from "../../real/harness/daemon.ts";
import { clusterTools, Daemon, describeReal, RealCluster, requireTool } from "../../real/harness/index.ts";
import { serveNpm, servePage, serveRepositories } from "./release-rehearsal/stand-ins.ts";

const TAG = `v${version}`;
const MODULE = "stalewatch.dev/go/stalewatch";
/** GitHub allows capitals in an owner's name, and registries don't. */
const PATH = "Team/stalewatch";

const stack = new AsyncDisposableStack();
let work: string;
let checkout: string;
let files: string;
let repository: string;
let registry: string;
let npmRegistry: string;
let image: string;
let commit: string;
let buildWarnings: string;

function start(cwd, [command, ...args]: string[], variables = {}) {
  const tools = [requireTool("crane"), requireTool("helm"), process.execPath].map((tool) => dirname(tool));
  const env = { ...process.env, PATH: [...tools, process.env["PATH"]].join(delimiter), ...variables };
  return promisify(execFile)(command as string, args, { cwd, env, maxBuffer: 64 << 20 });
}

async function output(cwd, ...line) {
  return (await start(cwd, line)).stdout.trim();
}

function release(step, ...flags) {
  const addresses = ["--repository", repository, "--registry", registry];
  return start(checkout, ["npm", "run", "release", "--", step, files, ...addresses, ...flags]);
}

function newFolder() {
  return mkdtempSync(join(work, "user-"));
}

/** Commits the working tree to a new repository, and checks out its tag the way the workflow does. */
async function tagWorkingTree() {
  const bare = join(work, "git", PATH);
  await output(work, "git", "init", "--bare", bare);
  const git = [
    "git",
    `--git-dir=${bare}`,
    "--work-tree=.",
    "-c",
    "user.name=test",
    "-c",
    "user.email=test@example.test",
  ];
  await output(root, ...git, "add", "--all");
  await output(root, ...git, "commit", "--quiet", "--no-gpg-sign", "--message=Release");
  await output(root, ...git, "tag", "--annotate", "--no-sign", "--message=Release", TAG);
  await output(work, "git", "clone", "--depth=1", `--branch=${TAG}`, repository, checkout);
  symlinkSync(join(root, "node_modules"), join(checkout, "node_modules"));
  commit = await output(checkout, "git", "rev-parse", "HEAD");
}

async function startRegistry() {
  registry = `127.0.0.1:${await freePort()}`;
  const args = ["registry", "serve", `--address=${registry}`];
  const daemon = stack.use(new Daemon({ name: "registry", command: requireTool("crane"), args, directory: work }));
  await daemon.whenReady(async () => (await fetch(`http://${registry}/v2/`)).ok);
}

/** Each alert must link to a runbook that the tag has. */
function expectRunbookLinks(ruleFile) {
  const alerts = ruleFile.groups.flatMap(({ rules }) => rules).filter(({ alert }) => alert);
  expect(alerts.length).toBeGreaterThan(10);
  for (const { alert, annotations } of alerts) {
    expect(annotations.runbook_url).toBe(`${repository}/blob/${TAG}/docs/runbooks/${alert}.md`);
    expect(readdirSync(join(checkout, "docs/runbooks"))).toContain(`${alert}.md`);
  }
}

async function expectReleasedCommand(...command) {
  const printed = await output(work, ...command, "version", "-o", "json");
  expect(JSON.parse(printed)).toMatchObject({ version, commit });
  expectRunbookLinks(parse(await output(work, ...command, "rules")));
}

describeReal("a rehearsed release", [...clusterTools, "kubectl", "crane", "helm", "git"], () => {
  beforeAll(async () => {
    work = mkdtempSync(join(tmpdir(), "stalewatch-rehearsal-"));
    stack.defer(() => rmSync(work, { recursive: true }));
    checkout = join(work, "checkout");
    files = join(work, "release");
    repository = `${stack.use(await serveRepositories(join(work, "git"))).url}/${PATH}`;
    npmRegistry = stack.use(await serveNpm()).url;
    await startRegistry();
    image = `${registry}/${PATH.toLowerCase()}`;
    await tagWorkingTree();
    buildWarnings = (await release("build")).stderr;
    await release("publish", "--rehearse", npmRegistry);
  });
  afterAll(() => stack.disposeAsync());

  test("leaves out the platforms that weren't built, and says so", () => {
    const { platforms } = parse(readFileSync(join(files, "krew.yaml"), "utf8")).spec;
    expect(platforms).toMatchObject([{ uri: `${repository}/releases/download/${TAG}/${archiveName(thisPlatform)}` }]);
    expect(buildWarnings).toContain("darwin-arm64");
  });

  test("changes nothing when it's published again", async () => {
    const { stdout } = await release("publish", "--rehearse", npmRegistry);
    expect(stdout.match(/already published/g)).toHaveLength(4);
    expect(await output(checkout, "git", "status", "--porcelain", "--untracked-files=no")).toBe("");
  });

  test("has an npm package that installs", async () => {
    const project = newFolder();
    // The stand-in doesn't have the dependencies.
    await output(project, "npm", "pack", "stalewatch", `--registry=${npmRegistry}`, `--cache=${newFolder()}`);
    writeFileSync(join(project, "package.json"), "{}");
    await output(project, "npm", "install", "--prefer-offline", "--no-audit", `./stalewatch-${version}.tgz`);
    await expectReleasedCommand(join(project, "node_modules/.bin/stalewatch"));
    expect(await output(project, "node", "-p", 'typeof require("stalewatch").Manager')).toBe("function");
    expectRunbookLinks(
      parse(readFileSync(join(project, "node_modules/stalewatch/alerts/stalewatch.rules.yaml"), "utf8")),
    );
  });

  test("has an executable that matches its checksum", async () => {
    expect(await output(files, "sha256sum", "--check", "checksums.txt")).toContain(`${archiveName(thisPlatform)}: OK`);
    const folder = newFolder();
    await output(folder, "tar", "-xzf", join(files, archiveName(thisPlatform)));
    await expectReleasedCommand(join(folder, "stalewatch"));
  });

  test("has plain manifests and rules that need no editing", () => {
    expect(readFileSync(join(files, "stalewatch.yaml"), "utf8")).toContain(`image: "${image}:${version}"`);
    expectRunbookLinks(parse(readFileSync(join(files, "controller.rules.yaml"), "utf8")));
    expectRunbookLinks(parse(readFileSync(join(files, "stalewatch.prometheusrule.yaml"), "utf8")).spec);
  });

  test("has a chart that installs, and whose image runs", async () => {
    const cluster = await RealCluster.start();
    stack.defer(() => cluster.stop());
    await installOperatorCrds(cluster);
    const chart = [`oci://${image}/charts/stalewatch`, `--version=${version}`, "--plain-http"];
    const settings = [`--kubeconfig=${cluster.kubeconfig()}`, "--namespace=default", "--set=monitoring.enabled=true"];
    await start(work, ["helm", "install", "stalewatch", ...chart, ...settings], { HELM_CACHE_HOME: newFolder() });
    const spec = async (type) => parse(await kubectl(cluster, "get", type, "stalewatch", "-n=default", "-o=json")).spec;
    expectRunbookLinks(await spec("prometheusrule"));

    const [container] = (await spec("deployment")).template.spec.containers;
    expect(container.image).toBe(`${image}:${version}`);
    const { config } = JSON.parse(await output(work, "crane", "config", container.image));
    const imageRoot = join(work, "image");
    mkdirSync(imageRoot);
    await output(work, "crane", "export", container.image, "image.tar");
    await output(imageRoot, "tar", "-xpf", "../image.tar");
    await expectReleasedCommand("/usr/sbin/chroot", `--userspec=${config.User}`, imageRoot, ...config.Entrypoint);
  });

  test("has a Go module that a project can add by its version, without a replace directive", async () => {
    // The dependencies come from the usual cache, but the rehearsed version must never get into it.
    await output(join(root, "go/stalewatch"), "go", "mod", "download");
    const dependencies = join(await output(work, "go", "env", "GOMODCACHE"), "cache/download");
    const page = readFileSync(join(files, "go-get.html"), "utf8");
    await using domain = await servePage(["http://stalewatch.dev/", `http://${MODULE}`], page);
    const env = {
      GOMODCACHE: newFolder(),
      GOPROXY: `file://${dependencies}`,
      GOSUMDB: "off",
      GOPRIVATE: "stalewatch.dev",
      GOINSECURE: "stalewatch.dev",
      GOFLAGS: "-modcacherw -trimpath -buildvcs=false",
      ...Object.fromEntries(
        ["HTTP_PROXY", "HTTPS_PROXY", "http_proxy", "https_proxy"].map((name) => [name, domain.url]),
      ),
      NO_PROXY: "127.0.0.1",
      no_proxy: "127.0.0.1",
    };
    const project = newFolder();
    const go = async (...args) => (await start(project, ["go", ...args], env)).stdout.trim();
    await go("mod", "init", "example.test/operator");
    writeFileSync(
      join(project, "main.go"),
      `package main\n\nimport "${MODULE}"\n\nfunc main() { _ = stalewatch.Settings{} }\n`,
    );
    await go("get", `${MODULE}@${TAG}`);
    await go("build", "-o", "operator");
    expect(await go("version", "-m", "operator")).toContain(`dep\t${MODULE}\t${TAG}\t`);
    expect(await go("list", "-m", "-versions", MODULE)).toBe(`${MODULE} ${TAG}`);
  });
});
