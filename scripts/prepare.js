// npm's `prepare` script: builds dist/ when npm turns this folder into a package, which is the only step that it runs for a Git URL.
// It is JavaScript, because npm also runs it where Node 26 is not installed.
import { existsSync, realpathSync } from "node:fs";

const { npm_command: command, npm_config_global: isGlobal, npm_config_local_prefix: project } = process.env;

if (isGlobal === "true" && !existsSync("node_modules")) {
  // npm passes --global on to the installation of the build tools, so they never arrive.
  console.error("error: npm cannot build Stalewatch in a global installation: run npm pack URL, and install that file");
  process.exit(1);
}
// npm ci, npm install and npx in a clone need no build, because the commands and the tests run from the source.
const isOwnProject = project !== undefined && realpathSync(project) === realpathSync(".");
if (!isOwnProject || command === "pack" || command === "publish") await import("./build.ts");
