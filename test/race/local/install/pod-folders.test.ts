// A folder of the pod holds nothing of the machine. If that broke, a test that empties one would delete real files,
// so these tests only list, and remove single files that they have created.
import { spawnSync } from "node:child_process";
import { chmodSync, cpSync, existsSync, mkdtempSync, readdirSync, realpathSync, rmSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import { neededPaths } from "../../../../src/race/local/install/needed-paths.ts";
import { folderOf } from "../../../cluster/sources/files.ts";
import { deployment } from "../../installations.ts";

const NOBODY = 65_534;
const NO_NAMESPACE = 77;
const PATH = "/usr/bin:/bin";

/** Any user may remove its files, so only the product protects them. TMPDIR may be closed to other users. */
function newHome(): string {
  const home = realpathSync(mkdtempSync("/tmp/stalewatch-home-"));
  onTestFinished(() => rmSync(home, { recursive: true }));
  const files = { marker: "", "project/own.txt": "own\n", "notes/named.txt": "named\n" };
  cpSync(folderOf(files), home, { recursive: true });
  for (const folder of ["", "project", "notes"]) chmodSync(join(home, folder), 0o777);
  return home;
}

function withEmptyDir(mountPath: string, container: object = {}): object {
  const volumes = [{ name: "work", emptyDir: {} }];
  const env = [{ name: "WORK", value: mountPath }];
  return deployment({ volumeMounts: [{ name: "work", mountPath }], env, ...container }, { volumes });
}

const users = process.getuid?.() === 0 ? [undefined, NOBODY] : [undefined];

describe.for(users)("as the user %s", { timeout: 120_000 }, (user) => {
  function run(skip, cwd: string, workload: object, script: string, { env = {}, inNamespace = true } = {}): string[] {
    const words = ["sh", "-c", script, "manager"];
    const input = JSON.stringify({ deployment: workload, words, env: { PATH, ...env }, user, inNamespace });
    const runner = join(import.meta.dirname, "in-container.ts");
    const options = { cwd, env: { NODE_COMPILE_CACHE: process.env["NODE_COMPILE_CACHE"] }, encoding: "utf8" } as const;
    const { stdout, stderr, status } = spawnSync(process.execPath, [runner, input], options);
    const reason = "this system does not allow mount namespaces";
    skip(status === NO_NAMESPACE && process.env["STALEWATCH_REQUIRE_REAL"] !== "1", reason);
    expect(status, reason).not.toBe(NO_NAMESPACE);
    expect(stderr).toBe("");
    return stdout.split("\n").filter(Boolean);
  }

  it.for([
    ["TMPDIR", deployment(), "$TMPDIR"],
    ["the TMPDIR of the container", deployment({ env: [{ name: "TMPDIR", value: "/etc/default" }] }), "$TMPDIR"],
    ["a TMPDIR that is relative", deployment({ env: [{ name: "TMPDIR", value: "." }] }), "$TMPDIR"],
    ["an emptyDir at /tmp", withEmptyDir("/tmp"), "$WORK"],
    ["an emptyDir whose name only starts like /dev", withEmptyDir("/dev-tools"), "$WORK"],
  ] as const)("%s is empty, with and without a mount namespace", ([, workload, folder], { skip }) => {
    const script = `ls -A ${folder}; cat $KUBECONFIG`;
    expect(run(skip, "/", workload, script, { inNamespace: false })).toEqual(["kubeconfig"]);
    expect(run(skip, "/", workload, script)).toEqual(["kubeconfig"]);
  });

  it("/var/tmp and an emptyDir at /dev/shm are not those of the machine", ({ skip }) => {
    const places = ["/var/tmp", "/dev/shm"];
    const ofMachine = spawnSync("stat", ["-c", "%d:%i", ...places], { encoding: "utf8" }).stdout.split("\n");
    const seen = run(skip, "/", withEmptyDir("/dev/shm"), `stat -c %d:%i ${places.join(" ")} 2>/dev/null`);
    expect(seen.map((inode) => ofMachine.includes(inode))).toEqual([false, false]);
  });

  it("has no mount below TMPDIR, and none in the folder of the trial", ({ skip }) => {
    const mounts = run(skip, join(newHome(), "project"), deployment(), "cut -d' ' -f5 /proc/self/mountinfo");
    expect(mounts).toContain("/etc");
    expect(mounts.filter((path) => path.startsWith("/tmp/") || path.includes("stalewatch-race-"))).toEqual([]);
  });

  it("an emptyDir at the home folder has only links to what the program needs", ({ skip }) => {
    const home = newHome();
    const env = { NAMED: join(home, "notes/named.txt"), OLDPWD: home, PWD: join(home, "project") };
    const script = `
      find $WORK -mindepth 1 -printf '%y %P\\n' | sort
      cat own.txt $NAMED
      rm -f $WORK/marker $WORK/project/own.txt $NAMED`;
    const output = run(skip, join(home, "project"), withEmptyDir(home), script, { env });
    expect(output).toEqual(["d notes", "l notes/named.txt", "own", "named"]);
    const kept = ["marker", "project/own.txt", "notes/named.txt"];
    expect(kept.filter((path) => existsSync(join(home, path)))).toEqual(kept);
  });

  it("an emptyDir at the working folder is empty, and relative paths stay the user's", ({ skip }) => {
    const home = newHome();
    const script = "ls -A $WORK; rm -f $WORK/marker; cat project/own.txt; echo >written";
    expect(run(skip, home, withEmptyDir(home), script)).toEqual(["own"]);
    expect(readdirSync(home).toSorted()).toEqual(["marker", "notes", "project", "written"]);
  });
});

describe("the program needs", () => {
  const files = { "work/a": "", "tools/b": "", "real/node": "", "venv/pyvenv.cfg": "", "venv/bin/kopf": "" };

  it.each([
    ["a file on its command line", ["a", "serve"], {}, ["work/a"]],
    ["not its working folder, which it has anyway", ["."], { PWD: "@/work" }, []],
    ["a file in a flag", ["--config=@/real/node"], {}, ["real/node"]],
    ["the folder of a file that does not exist yet", [], { LOG: "@/real/new.log" }, ["real"]],
    ["not the folder in which the user was before", [], { OLDPWD: "@/real" }, []],
    ["not the path of a URL", [], { API: "https://example.com@/real" }, []],
    ["what the links in PATH lead to", [], { PATH: "@/tools" }, ["real/node", "tools"]],
    ["a link on the way", ["@/alias/node"], {}, ["alias", "alias/node", "real"]],
    ["all of a virtual environment", ["@/venv/bin/kopf"], {}, ["venv"]],
  ])("%s", (_, words, env, expected) => {
    const home = realpathSync(folderOf(files));
    symlinkSync(join(home, "real/node"), join(home, "tools/node"));
    symlinkSync("real", join(home, "alias"));
    const launch = JSON.parse(JSON.stringify({ words, env }).replaceAll("@", home));
    const needed = neededPaths(launch, join(home, "work")).filter((path) => path.startsWith(home));
    expect(needed.map((path) => path.slice(home.length + 1)).toSorted()).toEqual(expected);
  });
});
