// What a program gets, and what is left of it.
import { spawnSync } from "node:child_process";
import { once } from "node:events";
import { existsSync, readdirSync, readFileSync, statSync } from "node:fs";
import type { IncomingMessage, OutgoingHttpHeaders } from "node:http";
import { request } from "node:https";
import { dirname } from "node:path";
import { describe, expect, it } from "vitest";
import { startBehindProxy } from "../../../src/race/local/program.ts";
import { withheldNote } from "../../../src/race/local/variables.ts";
import { bodyOf, type StartedProgram } from "../../../src/race/trial/index.ts";
import type { ExchangeRequest } from "../../../src/library/base/index.ts";
import { isRunning } from "../processes.ts";

const PATH = process.env["PATH"];

function start(words: readonly string[], variables = {}, received: ExchangeRequest[] = []): Promise<StartedProgram> {
  const transport = {
    exchange(sent: ExchangeRequest) {
      received.push(sent);
      return Promise.resolve({ status: 200, headers: {}, body: bodyOf(Buffer.from("{}")) });
    },
    close: () => Promise.resolve(),
  };
  return startBehindProxy(words, { PATH, ...variables }, { transport, namespace: "default" });
}

async function logAtEnd(program: StartedProgram): Promise<readonly string[]> {
  await expect.poll(() => program.end).toBeDefined();
  return program.log();
}

describe("variables", () => {
  const withheld = {
    KUBERNETES_SERVICE_HOST: "127.0.0.1",
    KUBERNETES_MASTER: "https://127.0.0.1:1",
    K8S_AUTH_HOST: "https://127.0.0.1:1",
    HELM_KUBECONTEXT: "mine",
    XDG_CONFIG_HOME: "/home/ann/.config",
    https_proxy: "http://127.0.0.1:1",
    AWS_PROFILE: "mine",
    AWS_CONFIG_FILE: "/home/ann/.aws/config",
    AWS_ENDPOINT_URL_S3: "http://ann:hunter2@127.0.0.1:1",
    AZURE_ENDPOINT_KEY: "a",
    SSH_AUTH_SOCK: "/home/ann/agent",
    GITHUB_TOKEN: "a",
    PGPASSWORD: "a",
    MYSQL_PWD: "a",
    PROD_KUBE_CONFIG_B64: "a",
    DATABASE_URL: "postgres://ann:hunter2@localhost/shop",
    REPOSITORY: "https://hunter2@example.com/shop.git",
    SIGNER: "-----BEGIN EC PRIVATE KEY-----",
    PRODUCTION: "kind: Config\ncurrent-context: mine",
  };
  const passed = {
    ENABLE_WEBHOOKS: "false",
    WEBHOOK_SECRET_NAME: "tls",
    RELATED_IMAGE: "example.com/shop@sha256:0a",
    DOCS: "https://example.com/@shop",
    PWD: "/home/ann/shop",
    AWS_ENDPOINT_URL: "http://127.0.0.1:1",
    AWS_EC2_METADATA_DISABLED: "true",
    AWS_SHARED_CREDENTIALS_FILE: "/dev/null",
    CLOUDSDK_API_ENDPOINT_OVERRIDES_PUBSUB: "http://127.0.0.1:1",
    KUBERNETES_AUTH_TRYSERVICEACCOUNT: "false",
  };

  it("reach the program unless they lead to a cluster or an account", async () => {
    const variables = { ...withheld, ...passed, HOME: "/home/ann", KUBECONFIG: "/home/ann/.kube/config" };
    await using program = await start(["env"], variables);
    const got = Object.fromEntries((await logAtEnd(program)).map((line) => line.split("=")));
    const folder = dirname(got["KUBECONFIG"]);
    const home = `${folder}/home`;
    expect(Object.keys(got).toSorted()).toEqual(
      [...Object.keys(passed), "PATH", "HOME", "USERPROFILE", "KUBECONFIG"].toSorted(),
    );
    expect(got).toMatchObject({ ENABLE_WEBHOOKS: "false", HOME: home, USERPROFILE: home });
    expect(readdirSync(home)).toEqual([]);
    expect(statSync(folder).mode & 0o777).toBe(0o700);
    expect(withheldNote(variables)).toContain(
      `these environment variables are not passed on: ${Object.keys(withheld).toSorted().join(", ")}. `,
    );
  });

  it("get no note if none is withheld", () => {
    expect(withheldNote(passed)).toBeUndefined();
  });
});

describe("the proxy", () => {
  it("accepts only its own token, and passes on no credentials", async () => {
    const received: ExchangeRequest[] = [];
    await using program = await start(["echo", "{kubeconfig}"], {}, received);
    const [path = ""] = await logAtEnd(program);
    const { clusters, users } = JSON.parse(readFileSync(path, "utf8"));
    const { server, "certificate-authority-data": authority } = clusters[0].cluster;
    const authorization = `Bearer ${users[0].user.token}`;
    const statusWith = async (headers: OutgoingHttpHeaders): Promise<number | undefined> => {
      const outgoing = request(`${server}/api`, { ca: Buffer.from(authority, "base64"), agent: false, headers });
      const [response] = (await once(outgoing.end(), "response")) as [IncomingMessage];
      return response.resume().statusCode;
    };
    expect(server).toMatch(/^https:\/\/127\.0\.0\.1:\d+$/);
    expect(await statusWith({})).toBe(401);
    expect(await statusWith({ authorization: `${authorization}0` })).toBe(401);
    expect(await statusWith({ authorization, connection: "Upgrade", upgrade: "SPDY/3.1" })).toBe(405);
    expect(received).toEqual([]);
    expect(await statusWith({ authorization, "impersonate-user": "ann", "user-agent": "manager" })).toBe(200);
    expect(received.map(({ headers }) => headers)).toEqual([{ "user-agent": "manager" }]);
  });
});

describe("the log", () => {
  it("has the last lines, without the token and other credentials", async () => {
    const script = `seq 100; echo "got $(grep -o '[0-9a-f]\\{64\\}' "$KUBECONFIG")"; echo password=hunter2; exit 3`;
    await using program = await start(["sh", "-c", script]);
    const log = await logAtEnd(program);
    expect(log).toHaveLength(20);
    expect(log.slice(-3)).toEqual(["100", "got ***", expect.stringMatching(/^password=(?!hunter2)/)]);
    expect(program.end).toEqual({ isSuccess: false, text: "exited with code 3" });
  });

  it("starts with the panic of Go", async () => {
    await using program = await start(["sh", "-c", "seq 5; echo 'panic: nil map'; seq 100"]);
    expect((await logAtEnd(program)).slice(0, 2)).toEqual(["panic: nil map", "1"]);
  });
});

describe("the process", () => {
  it.each([
    ["./no-such-program", "ENOENT"],
    [import.meta.dirname, "EACCES"],
    [`${import.meta.filename}/manager`, "ENOTDIR"],
  ])("of %s cannot be run", async (path, code) => {
    await using program = await start([path]);
    await logAtEnd(program);
    expect(program.end).toEqual({ isSuccess: false, text: expect.stringMatching(`^cannot be run .*${code}`) });
  });

  it.runIf(process.platform === "linux")("ends with its descendants and its files", async () => {
    const script = `trap '' TERM INT
      mkdir -p "$HOME/go/module" && chmod -R a-w "$HOME/go"
      echo "$KUBECONFIG"
      child='echo $$; exec sleep 600'
      sh -c "$child" &
      (timeout 600 sh -c "$child" &)
      setsid sh -c "$child" &
      wait`;
    const program = await start(["sh", "-c", script]);
    await expect.poll(() => program.log()).toHaveLength(4);
    const [kubeconfig = "", ...pids] = program.log();
    const running = (): readonly number[] => pids.map(Number).filter(isRunning);
    const before = running();
    await program[Symbol.asyncDispose]();
    expect(before).toHaveLength(3);
    await expect.poll(running).toEqual([]);
    expect(existsSync(dirname(kubeconfig))).toBe(false);
  });

  it.runIf(process.platform === "linux")("ends with its session and its files after SIGKILL of the trial", async () => {
    const script = `echo "$KUBECONFIG"; echo $$; timeout 600 sh -c 'echo $$; exec sleep 600' & wait`;
    const trial = `
      const { startBehindProxy } = await import(${JSON.stringify(import.meta.resolve("../../../src/race/local/program.ts"))});
      const program = await startBehindProxy(["sh", "-c", process.argv[1]], process.env, { namespace: "default" });
      setInterval(() => {
        if (program.log().length < 3) return;
        process.stdout.write(program.log().join(" "), () => process.kill(process.pid, "SIGKILL"));
      }, 10);`;
    const { stdout, signal } = spawnSync(process.execPath, ["--input-type=module", "-e", trial, script]);
    const [kubeconfig = "", ...pids] = String(stdout).split(" ");
    expect([signal, pids.length]).toEqual(["SIGKILL", 2]);
    await expect.poll(() => pids.map(Number).filter(isRunning)).toEqual([]);
    await expect.poll(() => existsSync(dirname(kubeconfig))).toBe(false);
  });
});
