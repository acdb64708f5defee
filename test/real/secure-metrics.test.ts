import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { clusterTools, describeReal, eventually, Prometheus } from "./harness/index.ts";
import { type SecureServers, startSecureServers, statuses } from "./secure-metrics/servers.ts";

describeReal("metrics with TLS on a real API server", [...clusterTools, "prometheus"], () => {
  let secure: SecureServers;

  beforeAll(async () => {
    secure = await startSecureServers();
  });

  afterAll(() => secure?.[Symbol.asyncDispose]());

  test("are only for users with the permission", async () => {
    const { access, servers, reader } = secure;
    const stranger = await access.serviceAccountToken("default", "stranger", 3_600);
    expect(await statuses(servers)).toEqual([401, 401]);
    expect(await statuses(servers, `${reader}x`)).toEqual([401, 401]);
    expect(await statuses(servers, stranger)).toEqual([403, 403]);
    expect(await statuses(servers, reader)).toEqual([200, 200]);
  });

  test("reach Prometheus with the documented configuration", async () => {
    const { access, servers, reader } = secure;
    const tokenFile = join(access.directory, "prometheus.token");
    writeFileSync(tokenFile, reader, { mode: 0o600 });
    await using prometheus = await Prometheus.start({ targets: servers.map(({ url }) => url.host), tokenFile });
    await eventually("both targets are up", async () => {
      const [sum] = await prometheus.query("sum(up)");
      return sum?.value[1] === "2";
    });
  });
});
