// Measures the requests and bytes that renewals and audits add, with their default intervals: for 200 idle informers, and for a large cache. Also reports the CPU time of each program.
import { randomUUID } from "node:crypto";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import {
  describeReal,
  eventually,
  freePort,
  OLDER_VERSIONS,
  pause,
  RealCluster,
  samplesOf,
  TcpProxy,
  useKubernetes,
} from "../../real/harness/index.ts";
import { CI_KUBERNETES } from "../../real/harness/suites.ts";
import { installWidgets, MINUTE_MS, Program } from "./watches/programs.ts";
import { type Request, RequestLog } from "./watches/request-log.ts";

/** Includes the large cache's first audit, which comes after 7.5 to 12.5 minutes. The next one follows about 100 minutes later. */
const MINUTES = 20;
const SECRETS = 50_000;
const PAGE_SIZE = 500;
const group = "example.com";

const PROGRAMS = {
  "idle-plain": ["--mode=plain", "--idle=200"],
  "idle-default": ["--mode=default", "--idle=200"],
  "idle-client-node": ["--mode=client-node", "--idle=200"],
  "idle-manager": ["--mode=manager", "--idle=200"],
  "large-plain": ["--mode=plain", "--secrets=large"],
  "large-default": ["--mode=default", "--secrets=large"],
  "large-manager": ["--mode=manager", "--twin", "--secrets=large", "--audit-every=10m"],
};

interface Sample {
  readonly at: number;
  /** What the API server has sent to the program, including TLS. */
  readonly bytes: number;
}

interface Cost {
  /** These two are per minute, and leave out the large cache's audit. */
  readonly requests: number;
  readonly kilobytes: number;
  readonly auditRequests: number;
  readonly auditKilobytes: number;
  /** For the whole time, with a scrape every 15 s. */
  readonly cpuSeconds: number;
}

/** Copies a real Secret with 1 kB of data, so that each has the usual metadata. Creating them all would take minutes. */
async function storeSecrets(cluster: RealCluster): Promise<void> {
  const path = "/api/v1/namespaces/large/secrets";
  await cluster.raw.post("/api/v1/namespaces", { metadata: { name: "large" } });
  const data = { value: Buffer.alloc(1_000).toString("base64") };
  await cluster.raw.post(path, { metadata: { name: "secret-0", labels: { app: "shop" } }, data });
  const { metadata, ...rest } = await cluster.raw.get<{ metadata: object }>(`${path}/secret-0`);
  const copies = Array.from({ length: SECRETS }, (_, index) => {
    const name = `secret-${index}`;
    const copy = { ...rest, metadata: { ...metadata, name, uid: randomUUID(), resourceVersion: undefined } };
    return [`secrets/large/${name}`, copy] as const;
  });
  await cluster.killApiServer();
  await cluster.writeAllToEtcd(copies);
  await cluster.startApiServer();
}

function costOf(requests: readonly Request[], samples: readonly Sample[], cpuSeconds: number): Cost {
  const kilobytesBetween = (from: number, to: number): number => {
    const before = samples.findLast(({ at }) => at <= from) ?? samples[0];
    const after = samples.find(({ at }) => at >= to) ?? samples.at(-1);
    return ((after?.bytes ?? 0) - (before?.bytes ?? 0)) / 1_000;
  };
  const pages = requests
    .filter(({ resource, uri }) => resource === "secrets" && uri.includes(`limit=${PAGE_SIZE}`))
    .map(({ receivedAt }) => receivedAt);
  const auditKilobytes = pages.length > 0 ? kilobytesBetween(Math.min(...pages), Math.max(...pages) + 20_000) : 0;
  return {
    requests: (requests.length - pages.length) / MINUTES,
    kilobytes: (kilobytesBetween(0, Infinity) - auditKilobytes) / MINUTES,
    auditRequests: pages.length,
    auditKilobytes,
    cpuSeconds,
  };
}

async function secretsFromEtcd({ raw }: RealCluster): Promise<number> {
  const page = (await raw.exchange("GET", "/metrics")).body.toString();
  return samplesOf(page, "apiserver_storage_list_fetched_objects_total", { resource: "secrets" })[0] ?? 0;
}

describeReal("the cost of healing", ["openssl", "etcd", "widget-operator"], () => {
  describe.each(OLDER_VERSIONS)("on Kubernetes %s", (version) => {
    useKubernetes(version);
    const stack = new AsyncDisposableStack();
    const costs = new Map<string, Cost>();

    beforeAll(
      async () => {
        const log = stack.use(new RequestLog(Object.keys(PROGRAMS)));
        const cluster = stack.use(await RealCluster.start({ controllerManager: false, args: log.apiServerFlags }));
        await storeSecrets(cluster);
        await installWidgets(cluster, group);
        const measured: { name: string; program: Program; network: TcpProxy; samples: Sample[] }[] = [];
        const starting = Object.entries(PROGRAMS).map(async ([name, flags]) => {
          const network = stack.use(await TcpProxy.start(cluster));
          const program = stack.use(new Program({ cluster, name, group, flags, port: await freePort() }));
          const credentials = cluster.authority.issue(name, "system:masters");
          await program.install();
          await program.start(cluster.kubeconfig({ server: network.server, credentials }));
          await eventually(`${name} reconciles`, () => program.hasSeen("first"), { timeoutMs: 5 * MINUTE_MS });
          measured.push({ name, program, network, samples: [] });
        });
        await Promise.all(starting);
        const fetchedBefore = await secretsFromEtcd(cluster);
        const startedAt = Date.now();
        const cpuBefore = measured.map(({ program }) => program.cpuSeconds);
        for (let second = 0; Date.now() < startedAt + MINUTES * MINUTE_MS; second += 1) {
          if (second % 15 === 0) await Promise.all(measured.map(({ program }) => program.metrics()));
          for (const { network, samples } of measured) samples.push({ at: Date.now(), bytes: network.received });
          await pause(1_000);
        }
        const requests = Map.groupBy(log.acceptedSince(startedAt), ({ user }) => user);
        for (const [index, { name, program, samples }] of measured.entries())
          costs.set(name, costOf(requests.get(name) ?? [], samples, program.cpuSeconds - (cpuBefore[index] ?? 0)));
        console.log(Object.fromEntries(costs));
        console.log(`etcd returned ${(await secretsFromEtcd(cluster)) - fetchedBefore} Secrets`);
      },
      (MINUTES + 15) * MINUTE_MS,
    );
    afterAll(() => stack.disposeAsync());

    test.each(["large-default", "large-manager"])("%s reads its large cache exactly once", (name) => {
      // The watch cache sends one response. Only an older API server may have to read a quiet type from etcd, in pages.
      const allowed = version === CI_KUBERNETES ? [1] : [1, SECRETS / PAGE_SIZE];
      expect(allowed).toContain(costs.get(name)?.auditRequests);
    });

    test("a Manager with 200 idle caches sends no more requests than client-node", () => {
      expect(costs.get("idle-manager")?.requests).toBeLessThanOrEqual(costs.get("idle-client-node")?.requests ?? 0);
    });

    test("an idle informer sends at most three requests per quiet period of 70 s", () => {
      expect(costs.get("idle-default")?.requests).toBeLessThanOrEqual((200 * 3 * 60) / 70);
    });
  });
});
