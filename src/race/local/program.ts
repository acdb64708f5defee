import { hash, randomBytes } from "node:crypto";
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { systemClock } from "../../library/base/index.ts";
import { selfSignedPair } from "../../library/server/index.ts";
import type { RunAccess, StartedProgram } from "../trial/index.ts";
import { hidingPodToken } from "./pod-token.ts";
import { ApiProxy } from "./proxy.ts";
import { RestartingProgram } from "./restarts.ts";
import { Scratch } from "./scratch.ts";
import { Subprocess } from "./subprocess.ts";
import { safeVariables, type EnvVars } from "./variables.ts";

export const KUBECONFIG_PLACEHOLDER = "{kubeconfig}";

export interface LaunchSpec {
  readonly words: readonly string[];
  readonly env: EnvVars;
}

export interface ProxyAccess {
  readonly scratch: Scratch;
  readonly url: string;
  readonly certificate: string;
  readonly token: string;
}

/** Starts the program or the scenario with a proxy as its only cluster. HOME is empty, because clients fall back to ~/.kube/config. */
export async function startBehindProxy(
  words: readonly string[],
  variables: EnvVars,
  access: RunAccess,
  adapt: (launch: LaunchSpec & ProxyAccess) => () => LaunchSpec = (launch) => () => launch,
): Promise<StartedProgram> {
  const hiding = hidingPodToken(variables);
  const token = randomBytes(32).toString("hex");
  const identity = selfSignedPair(Date.now());
  // Comparing hashes takes no time that depends on the token.
  const expected = hash("sha256", `Bearer ${token}`);
  const isAuthorized = (authorization = ""): boolean => hash("sha256", authorization) === expected;
  await using parts = new AsyncDisposableStack();
  const scratch = parts.use(new Scratch());
  const child = new RestartingProgram(access.transport, systemClock);
  const proxy = parts.use(
    await ApiProxy.start({ upstream: child.transport, identity, isAuthorized, onRefusal: access.onRefusal }),
  );
  const kubeconfig = scratch.writeKubeconfig(proxy.url, identity.cert, token, access.namespace);
  const home = join(scratch.path, "home");
  mkdirSync(home);
  const env = { ...safeVariables(variables), KUBECONFIG: kubeconfig, HOME: home, USERPROFILE: home };
  const launch = adapt({ words, env, scratch, url: proxy.url, certificate: identity.cert, token });
  const start = (): Subprocess => {
    const command = launch();
    const filled = command.words.map((word) => word.replaceAll(KUBECONFIG_PLACEHOLDER, kubeconfig));
    return new Subprocess([...hiding, ...filled], command.env, token, access.mask);
  };
  void parts.use(child).run(start, access.onRestart);
  const started = parts.move();
  return {
    get end() {
      return child.end;
    },
    stopRestarts: () => child.stopRestarts(),
    log: () => child.log(),
    output: () => child.output(),
    [Symbol.asyncDispose]: () => started[Symbol.asyncDispose](),
  };
}
