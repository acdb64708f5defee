// Builds the executable and the image with the documented commands, and runs each in a root of its own. Needs root.
import { execFile, spawnSync } from "node:child_process";
import { chmodSync, cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, dirname, join } from "node:path";
import { promisify } from "node:util";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { archiveName, root, thisPlatform, version } from "../../../scripts/release/files.ts";
import { freePort, pause } from "../../real/harness/daemon.ts";
import { clusterTools, Daemon, describeReal, RealCluster, requireTool, reserveDist } from "../../real/harness/index.ts";
import { FAILED_JOB_ROW, namespaceWithFailedJob } from "./installation/failed-job.ts";

const PATIENCE = { timeoutMs: 180_000 };

let work: string;
let cluster: RealCluster;
let namespace: string;

async function output(command, ...args) {
  const env = { ...process.env, PATH: [dirname(requireTool("crane")), process.env["PATH"]].join(delimiter) };
  return (await promisify(execFile)(command, args, { cwd: root, env })).stdout;
}

/** A file system in which a program runs without privileges, and with only the given variables. */
class Root {
  readonly path = mkdtempSync(join(work, "root-"));
  user = "65532:65532";
  env = ["PATH=/bin"];

  addKubeconfig() {
    cpSync(cluster.kubeconfig({ namespace }), join(this.path, "kubeconfig"));
    chmodSync(join(this.path, "kubeconfig"), 0o644);
    chmodSync(this.path, 0o755);
  }

  /** Without an ld.so.cache, the loader only searches its default folders. */
  async addLibrariesOf(program) {
    const { stdout } = spawnSync("ldd", [program], { encoding: "utf8" });
    for (const [, name, path] of stdout.matchAll(/^\t(?:(\S+) => )?(\/\S+)/gm))
      await output("install", "-D", path, join(this.path, name ? `usr/lib/${name}` : path));
  }

  run(...line) {
    return new Promise<{ code: unknown; stdout: string; stderr: string }>((resolve) => {
      execFile("env", this.#args(line), (error, stdout, stderr) =>
        resolve({ code: error ? error.code : 0, stdout, stderr }),
      );
    });
  }

  start(...line) {
    return new Daemon({
      name: "stalewatch",
      command: "env",
      args: this.#args(line),
      directory: mkdtempSync(join(work, "log-")),
    });
  }

  #args(line) {
    return [
      "-i",
      ...this.env,
      "KUBECONFIG=/kubeconfig",
      "/usr/sbin/chroot",
      `--userspec=${this.user}`,
      this.path,
      ...line,
    ];
  }
}

/** Returns the pages of a sidecar when it has found the failed Job, its user, and its exit code after SIGTERM. */
async function pagesOfSidecar(inRoot: Root, ...line) {
  const [metrics, status] = [`127.0.0.1:${await freePort()}`, `127.0.0.1:${await freePort()}`];
  const flags = [
    `--metrics-bind-address=${metrics}`,
    `--status-bind-address=${status}`,
    "--health-probe-bind-address=0",
  ];
  await using sidecar = inRoot.start(...line, ...flags);
  await sidecar.whenReady(
    async () => (await text(`${status}/api/v1/jobs?all=true`)).includes("job-failed"),
    PATIENCE.timeoutMs,
  );
  const page = await text(status);
  const script = await text(`${status}/${/<script[^>]* src="\/?([^"]+)"/.exec(page)?.[1]}`);
  const pages = { page, script, metrics: await text(`${metrics}/metrics`) };
  const user = /^Uid:\s+(\d+)/m.exec(readFileSync(`/proc/${sidecar.pid}/status`, "utf8"))?.[1];
  await sidecar.kill("SIGTERM");
  return { ...pages, user, exitCode: sidecar.exitCode };
}

async function text(address) {
  return (await fetch(`http://${address}`)).text();
}

const WORKING_SIDECAR = {
  page: expect.stringContaining("Controllers"),
  script: expect.stringContaining("EventSource"),
  metrics: expect.stringContaining(`version="${version}"`),
  user: "65532",
  exitCode: 0,
};

function msOf(program, argument) {
  const start = performance.now();
  expect(spawnSync(program, [argument]).status).toBe(0);
  return performance.now() - start;
}

describeReal("the files of a release", [...clusterTools, "kubectl", "crane"], () => {
  beforeAll(async () => {
    work = mkdtempSync(join(tmpdir(), "stalewatch-release-"));
    cluster = await RealCluster.start();
    namespace = await namespaceWithFailedJob(cluster);
  });
  afterAll(async () => {
    await cluster.stop();
    rmSync(work, { recursive: true });
  });

  describe("the executable, in a root without Node, as a user without a home", () => {
    let bare: Root;

    beforeAll(async () => {
      await using _dist = await reserveDist();
      await output("npm", "run", "executable", "--", work);
      bare = new Root();
      const bin = join(bare.path, "bin");
      mkdirSync(bin);
      await output("install", "-d", "-m", "1777", join(bare.path, "tmp"));
      await output("tar", "-xzf", join(work, archiveName(thisPlatform)), "-C", bin, "stalewatch");
      symlinkSync("stalewatch", join(bin, "kubectl-stalewatch"));
      cpSync(requireTool("kubectl"), join(bin, "kubectl"), { dereference: true });
      for (const name of ["stalewatch", "kubectl"]) await bare.addLibrariesOf(join(bin, name));
      // kubectl does not start without this link.
      mkdirSync(join(bare.path, "proc/self"), { recursive: true });
      symlinkSync("/bin/stalewatch", join(bare.path, "proc/self/exe"));
      bare.addKubeconfig();
    });

    test.each([
      ["stalewatch version", 0, new RegExp(`^stalewatch ${version}, Node 26.*, commit [\\da-f]{40}\n$`)],
      ["stalewatch jobs --all", 0, FAILED_JOB_ROW],
      ["kubectl stalewatch jobs --all", 0, FAILED_JOB_ROW],
      ["stalewatch controllers", 0, /^job +ok /m],
      ["stalewatch wait job/migrate", 10, /code 1\b/],
      ["stalewatch explain StalewatchJobStuck", 0, /\]\(docs\/jobs\.md/],
      ["stalewatch rules", 0, /alert: StalewatchJobStuck/],
    ])("%s exits with %i", async (line, code, printed) => {
      expect(await bare.run(...line.split(" "))).toEqual({ code, stdout: expect.stringMatching(printed), stderr: "" });
    });

    test("runs the sidecar with its page", async () => {
      expect(await pagesOfSidecar(bare, "stalewatch", "run")).toEqual(WORKING_SIDECAR);
    });

    test("plays the demo to its end, although it is stopped for longer than a cache may lag", async () => {
      await using demo = bare.start("kubectl", "stalewatch", "demo", "--for=10m");
      const printed = (words) =>
        demo.whenReady(() => Promise.resolve(demo.tail(200).includes(words)), PATIENCE.timeoutMs);
      await printed("stops receiving events");
      process.kill(demo.pid, "SIGSTOP");
      await pause(21_000);
      process.kill(demo.pid, "SIGCONT");
      await printed("\n  kubectl stalewatch controllers backup-operator\n");
      await demo.kill("SIGINT");
      expect(demo.exitCode).toBe(0);
    });

    test("prints its version within twice the time of an empty Node", () => {
      const empty = join(work, "empty.cjs");
      writeFileSync(empty, "");
      // In turns, and the median, because other work delays single runs.
      const ratios = Array.from(
        { length: 41 },
        () => msOf(join(work, "stalewatch"), "version") / msOf(process.execPath, empty),
      );
      expect(ratios.toSorted((a, b) => a - b)[20]).toBeLessThan(2);
    });
  });

  describe("the image, pushed to a registry and pulled", () => {
    let registry: Daemon;
    let address: string;
    let reference: string;
    let image: Root;
    let config;

    beforeAll(async () => {
      address = `127.0.0.1:${await freePort()}`;
      const args = ["registry", "serve", `--address=${address}`];
      registry = new Daemon({ name: "registry", command: requireTool("crane"), args, directory: work });
      await registry.whenReady(async () => (await fetch(`http://${address}/v2/`)).ok);
      await using _dist = await reserveDist();
      await output("npm", "run", "image", "--", `${address}/team/stalewatch`);
      await output("scripts/image-root.sh", join(work, "docker"));
      reference = `${address}/team/stalewatch:${version}`;
      ({ config } = JSON.parse(await output("crane", "config", reference)));
      image = Object.assign(new Root(), { user: config.User, env: config.Env });
      await output("crane", "export", reference, join(work, "pulled.tar"));
      await output("tar", "-xpf", join(work, "pulled.tar"), "-C", image.path);
      image.addKubeconfig();
    });
    afterAll(() => registry.kill());

    test("is valid, and has the files of the Dockerfile in at most 150 MB", async () => {
      expect(await output("crane", "validate", "--remote", reference)).toContain("PASS");
      expect(await output("diff", "-r", "--exclude=kubeconfig", join(work, "docker"), image.path)).toBe("");
      expect(Number.parseInt(await output("du", "-sb", image.path), 10)).toBeLessThanOrEqual(150_000_000);
    });

    test("runs the sidecar as its user", async () => {
      expect(await pagesOfSidecar(image, ...config.Entrypoint, ...config.Cmd)).toEqual(WORKING_SIDECAR);
    });

    test.each([
      ["jobs --all", FAILED_JOB_ROW],
      ["explain StalewatchDown", /# StalewatchDown/],
      ["demo --for 5s", /TerraformRun/],
    ])("runs %s", async (line, printed) => {
      const result = await image.run(...config.Entrypoint, ...line.split(" "));
      expect(result).toEqual({ code: 0, stdout: expect.stringMatching(printed), stderr: "" });
    });

    test("has stalewatch in its PATH", async () => {
      expect(await image.run("stalewatch", "version")).toMatchObject({ code: 0, stderr: "" });
    });

    test("is the same as an archive", async () => {
      await using _dist = await reserveDist();
      await output("npm", "run", "image", "--", join(work, "image.tar"));
      await output("crane", "push", join(work, "image.tar"), `${address}/archive`);
      // The configuration has the digest of the files.
      expect(await output("crane", "config", `${address}/archive`)).toBe(await output("crane", "config", reference));
    });
  });
});
