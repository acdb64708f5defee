import { execFile } from "node:child_process";
import { expect, test } from "vitest";
import {
  type ConnectionCase,
  connectionCases,
  distinctArrivals,
  oidcUser,
  prepare,
} from "../../library/kube/connection-cases.ts";
import { type Arrival, idToken, LoopbackNetwork } from "../../library/kube/loopback-network.ts";
import { TemporaryFiles } from "../../library/kube/temporary-files.ts";
import { describeReal, packedProduct, requireTool } from "../../real/harness/index.ts";

type Client = "kubectl" | "stalewatch";

interface Result {
  readonly succeeded: boolean;
  readonly stderr: string;
}

function run(client: Client, { flags, env }: ReturnType<typeof prepare>): Promise<Result> {
  const [command, ...args] =
    client === "kubectl"
      ? ([requireTool("kubectl"), "get", "--raw=/apis/batch/v1/jobs"] as const)
      : ([process.execPath, packedProduct().bin, "jobs"] as const);
  const options = { env: { PATH: process.env["PATH"], ...env } };
  return new Promise((resolve) => {
    const child = execFile(command, [...args, ...flags], options, (error, _stdout, stderr) => {
      resolve({ succeeded: !error, stderr });
    });
    child.stdin?.end();
  });
}

async function connect(client: Client, each: ConnectionCase): Promise<Result & { arrivals: Arrival[] }> {
  await using network = await LoopbackNetwork.start();
  using files = new TemporaryFiles();
  return { ...(await run(client, prepare(each, network, files))), arrivals: distinctArrivals(network) };
}

describeReal("kubectl and Stalewatch", ["kubectl"], () => {
  test.for(connectionCases)("connect in the same way with %s", async (each) => {
    const [kubectl, stalewatch] = await Promise.all([connect("kubectl", each), connect("stalewatch", each)]);
    const [, , arrival] = each;
    expect(kubectl.arrivals, kubectl.stderr).toEqual(arrival ? [arrival] : []);
    expect(stalewatch.arrivals, stalewatch.stderr).toEqual(kubectl.arrivals);
    expect([kubectl.succeeded, stalewatch.succeeded]).toEqual([Boolean(arrival), Boolean(arrival)]);
    expect(stalewatch.stderr).not.toMatch(/Warning|s3cret/);
  });

  test("use the OIDC tokens that the other one has saved", async () => {
    await using network = await LoopbackNetwork.start();
    using files = new TemporaryFiles();
    const setup = prepare(["", { user: oidcUser(network) }], network, files);
    network.idToken = idToken("expired", 0);
    for (const client of ["stalewatch", "kubectl", "stalewatch"] as const) {
      const before = network.refreshToken;
      expect(await run(client, setup)).toEqual({ succeeded: true, stderr: "" });
      expect(network.refreshToken).not.toBe(before);
    }
  });
});
