import { afterAll, beforeAll, expect, test } from "vitest";
import { MetricsServer } from "../../lag/targets/metrics-server.ts";
import {
  clusterTools,
  ControllerManager,
  DelayingProxy,
  describeReal,
  eventually,
  pause,
  Prometheus,
  RealCluster,
  Sidecar,
  stalewatch,
} from "../../real/harness/index.ts";
import { JobLoad } from "../delays/lag-proof/proof.ts";
import { type RelayedScrape, startRelay } from "../delays/lag-proof/relay.ts";
import { CommitTimes, contains, EventRecord, type Reading, Readings, truthOf } from "../delays/lag-proof/true-lag.ts";

const TYPES = [
  { group: "batch", version: "v1", resource: "jobs" },
  { group: "", version: "v1", resource: "pods" },
];
const DELAY_SECONDS = 8;
const HERE = '--prometheus-selector=cluster="here"';
const PATIENT = { timeoutMs: 180_000, everyMs: 250 };

const isMeasured = ({ target, resource, lagUpperBoundSeconds }: Reading): boolean =>
  target !== "self" && TYPES.some((type) => type.resource === resource) && lagUpperBoundSeconds !== null;

describeReal("targets in Prometheus and in the cluster", [...clusterTools, "prometheus"], () => {
  const started: AsyncDisposable[] = [];
  const scrapes: RelayedScrape[] = [];
  let cluster: RealCluster;
  let proxy: DelayingProxy;
  let manager: ControllerManager;
  let relay: MetricsServer;
  let prometheus: Prometheus;
  let events: EventRecord;

  beforeAll(async () => {
    // The only Job controller of the cluster must be the one behind the proxy.
    started.push((cluster = await RealCluster.start({ controllerManager: false })));
    started.push((proxy = await DelayingProxy.start(cluster, { resource: "jobs", delayMs: 0 })));
    started.push((events = await EventRecord.start(cluster, TYPES)));
    const controllers = ["job-controller", "serviceaccount-controller"];
    started.push((manager = await ControllerManager.start(cluster, { server: proxy.server, controllers })));
    started.push((relay = await startRelay(manager, scrapes)));
    const other = await MetricsServer.start('store_resource_version{name="a",version="v1",resource="pods"} 1\n');
    const static_configs = [
      // `version` collides with a label of the caches.
      { targets: [relay.url.host], labels: { cluster: "here", version: "blue" } },
      { targets: [other.url.host], labels: { cluster: "there" } },
    ];
    const config = { scrape_configs: [{ job_name: "kcm", scrape_interval: "2s", static_configs }] };
    started.push(other, (prometheus = await Prometheus.start({ config })));
    const clusters = 'count by (cluster) ({__name__=~".*store_resource_version"})';
    await eventually("both clusters are scraped", async () => (await prometheus.query(clusters)).length === 2, PATIENT);
  });

  afterAll(async () => {
    for (const part of started.toReversed()) await part[Symbol.asyncDispose]();
  });

  async function run(command: string, ...args: string[]): Promise<string> {
    const { stdout, stderr } = await stalewatch(command, `--kubeconfig=${cluster.kubeconfig()}`, ...args);
    return stdout + stderr;
  }

  test("rejects several clusters, and explains a selector that selects nothing", async () => {
    const url = `--prometheus=${prometheus.url}`;
    expect(await run("doctor", url)).toMatch(/2 clusters[^]*'cluster="here"'/);
    expect(await run("doctor", url, '--prometheus-selector={job="typo"}')).toMatch(
      /\{job="typo"\}[^]*--prometheus-selector/,
    );
  });

  test("the lag is unknown in a store that has not scraped the samples itself", async () => {
    const remote_read = [{ url: `${prometheus.url}/api/v1/read`, read_recent: true }];
    await using store = await Prometheus.start({ config: { scrape_configs: [], remote_read } });
    // The first scrape takes many queries, so on a busy machine the command must measure for longer.
    let seconds = 2;
    const lag = (): Promise<string> => {
      seconds *= 2;
      return run("lag", `--prometheus=${store.url}`, HERE, `--for=${seconds}s`, "--all");
    };
    await expect
      .poll(lag, { timeout: 180_000 })
      .toMatch(/kcm\/\S+ +kube-controller-manager +pods +unknown +<unknown> +<unknown> +.*clock/);
  });

  test("scrapes pods by label and by Service, and a path on the API server", async () => {
    const { raw, authority, admin } = cluster;
    const base = "/api/v1/namespaces/kube-system";
    const labels = { "example.test/app": "kcm" };
    const containers = [{ name: "main", image: "example.test/main" }];
    await raw.post(`${base}/pods`, { metadata: { name: "kcm-0", labels }, spec: { containers } });
    await raw.patch(`${base}/pods/kcm-0/status`, { status: { phase: "Running", podIP: "127.0.0.1" } });
    await raw.post(`${base}/services`, { metadata: { name: "kcm" }, spec: { selector: labels, ports: [{ port: 1 }] } });
    const { port } = new URL(manager.url);
    const report = await run(
      "doctor",
      `--target=label=https:pods/kube-system/example.test/app=kcm:${port}`,
      `--target=service=service/kube-system/kcm:${relay.url.port}`,
      `--target=impostor=https:service/kube-system/kcm:${port}`,
      "--target=none=pods/default/example.test/app=kcm:1,bare=service/default/kubernetes:1,api=/metrics",
      `--target-ca-file=${authority.ca.certFile}`,
      `--target-cert-file=${admin.certFile}`,
      `--target-key-file=${admin.keyFile}`,
    );
    expect(report).toMatch(/^ok .*label\/kcm-0/m);
    expect(report).toMatch(/^ok .*service\/kcm-0/m);
    expect(report).toMatch(/impostor\/kcm-0: .*certificate.*host name/);
    expect(report).toMatch(/no running pod/);
    expect(report).toMatch(/Service default\/kubernetes.*selector/);
    expect(report).toMatch(/\bapi .*export.*versions/);
  });

  /** Starts a sidecar whose clock is ahead of Prometheus by `skewMs`. */
  async function observe(skewMs: number): Promise<{ skewMs: number; readings: Readings }> {
    const skew = encodeURIComponent(`const now = Date.now; Date.now = () => now() + ${skewMs};`);
    const sidecar = await Sidecar.start({
      kubeconfig: cluster.kubeconfig(),
      args: [`--prometheus=${prometheus.url}`, HERE, "--target-interval=1s", "--probe-interval=1s"],
      env: { NODE_OPTIONS: `--import=data:text/javascript,${skew}` },
    });
    const readings = new Readings(sidecar, 500);
    started.push(sidecar, readings);
    return { skewMs, readings };
  }

  test("bounds from --prometheus contain the true lag, also with clocks 3 s apart", async () => {
    // At about 5 s, a sidecar would switch to the API server's clock, which would cancel the skew.
    const observers = [await observe(0), await observe(3_000), await observe(-3_000)];
    await using commits = await CommitTimes.start(cluster);
    await using load = new JobLoad(cluster);
    const allReport = (what: string, isWanted: (reading: Reading) => boolean): Promise<unknown> =>
      eventually(
        what,
        () => observers.every(({ readings }) => readings.latest.filter(isMeasured).some(isWanted)),
        PATIENT,
      );
    for (const { resource } of TYPES) await allReport(`${resource} have bounds`, (it) => it.resource === resource);
    await pause(4_000);
    proxy.delayMs = DELAY_SECONDS * 1_000;
    await allReport("the delay is found", (it) => (it.lagLowerBoundSeconds ?? 0) > DELAY_SECONDS - 2);
    await pause(6_000);
    for (const { readings } of observers) await readings.stop();
    await load.stop();
    await commits.stop();

    for (const { skewMs, readings } of observers) {
      const measured = readings.between(0, Infinity).filter(isMeasured);
      // A wrong offset would move `observedAt` along with the bounds. So the truth is taken at the time that the relay has recorded.
      const wrong = measured.filter((reading) => {
        const latest = Date.parse(reading.observedAt ?? "") - skewMs;
        const scrape = scrapes.findLast(
          ({ at, resource, version }) =>
            resource === reading.resource && version === reading.storeResourceVersion && at <= latest,
        );
        return (
          !scrape ||
          !contains(reading, truthOf({ ...reading, observedAt: new Date(scrape.at).toISOString() }, events, commits))
        );
      });
      const widths = measured.map((it) => (it.lagUpperBoundSeconds ?? 0) - (it.lagLowerBoundSeconds ?? 0));
      const width = Math.max(...widths);
      console.log(`skew ${skewMs} ms: ${measured.length} ranges, ${wrong.length} wrong, widest ${width.toFixed(1)} s`);
      expect(measured.length).toBeGreaterThan(10);
      expect(Math.min(...widths), "a range that is wider than the skew could hide it").toBeLessThan(3);
      expect(wrong).toEqual([]);
    }
  });
});
