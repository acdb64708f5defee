import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, writeFileSync } from "node:fs";
import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { dirname, join } from "node:path";
import { pause, requireTool } from "../../../real/harness/index.ts";

export interface GitServer extends AsyncDisposable {
  /** Serves the repository at `/fast`, and after a delay at `/slow`. Other paths do not exist. */
  readonly url: string;
}

const SERVICE = "git-upload-pack";

/** Commits these files to the branch `main` of a new repository in this folder, and serves it with Git's smart HTTP protocol. */
export async function serveGit(folder: string, files: Record<string, object>, delayMs: number): Promise<GitServer> {
  for (const [path, content] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), JSON.stringify(content));
  }
  const git = requireTool("git");
  const env = { GIT_CONFIG_GLOBAL: "/dev/null" };
  const commit = ["-c", "user.name=test", "-c", "user.email=test@example.test", "commit", "--message=Add manifests"];
  for (const args of [["init", "--initial-branch=main"], ["add", "."], commit])
    execFileSync(git, args, { cwd: folder, env });

  const respond = async (request: IncomingMessage, response: ServerResponse): Promise<void> => {
    const [, repository = ""] = (request.url ?? "").split("/");
    if (!["fast", "slow"].includes(repository)) return void response.writeHead(404).end();
    const lists = request.method === "GET";
    if (lists && repository === "slow") await pause(delayMs);
    response.writeHead(200, { "content-type": `application/x-${SERVICE}-${lists ? "advertisement" : "result"}` });
    if (lists) response.write(`001e# service=${SERVICE}\n0000`);
    const child = spawn(git, ["upload-pack", "--stateless-rpc", ...(lists ? ["--advertise-refs"] : []), folder], {
      env,
    });
    // Git may exit before it has read the request.
    request.pipe(child.stdin).on("error", () => undefined);
    child.stdout.pipe(response);
    response.on("close", () => child.kill());
  };
  const server = createServer((request, response) => void respond(request, response));
  await once(server.listen(0, "127.0.0.1"), "listening");
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    async [Symbol.asyncDispose]() {
      server.close().closeAllConnections();
      await once(server, "close");
    },
  };
}
