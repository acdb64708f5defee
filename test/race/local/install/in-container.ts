// Usage: node in-container.ts JSON. Runs a command as `--install` does, from this working folder, and maybe as another user.
import { spawnSync } from "node:child_process";
import { launchAsContainer } from "../../../../src/race/local/install/launch.ts";
import { findUnshare } from "../../../../src/race/local/unshare.ts";
import { chooseWorkload } from "../../../../src/race/local/install/workload.ts";
import { Scratch } from "../../../../src/race/local/scratch.ts";

const { deployment, words, env, user, inNamespace } = JSON.parse(process.argv[2] ?? "");
if (user !== undefined) {
  process.setgroups?.([]);
  process.setgid?.(user);
  process.setuid?.(user);
}
const unshare = inNamespace ? findUnshare(env) : undefined;
if (inNamespace && !unshare) process.exit(77);

using scratch = new Scratch();
const ofTrial = { KUBECONFIG: scratch.write("kubeconfig", "kubeconfig\n"), HOME: scratch.path };
const access = { scratch, url: "https://127.0.0.1:1", certificate: "", token: "" };
const mirror = { entries: new Map(), onChange() {} };
const workload = chooseWorkload([deployment], { program: words, wanted: undefined, hasCustomTypes: false });
const launch = launchAsContainer(workload, mirror, unshare, { words, env: { ...env, ...ofTrial }, ...access })();
const [program = "", ...args] = launch.words;
spawnSync(program, args, { env: launch.env, stdio: "inherit" });
