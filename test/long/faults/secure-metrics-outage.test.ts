import { expect, test } from "vitest";
import { clusterTools, describeReal, eventually } from "../../real/harness/index.ts";
import { startSecureServers, statuses } from "../../real/secure-metrics/servers.ts";

describeReal("metrics with TLS on a real API server", clusterTools, () => {
  test("survive an outage of the API server for a minute", async () => {
    await using secure = await startSecureServers();
    const { access, servers, reader } = secure;
    expect(await statuses(servers, reader)).toEqual([200, 200]);
    await access.killApiServer();
    expect(await statuses(servers, reader)).toEqual([200, 200]);
    expect(await statuses(servers, `${reader}x2`)).toEqual([503, 503]);
    const all = async (wanted: number): Promise<boolean> =>
      (await statuses(servers, reader)).every((status) => status === wanted);
    await eventually("decisions expire", () => all(503), { timeoutMs: 70_000, everyMs: 1_000 });
    await access.startApiServer();
    await eventually("reviews work again", () => all(200));
  });
});
