// Half an hour of healthy watches, with Events, an idle type, standbys and a restart of the API server. The audit log counts their requests.
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { describeReal, freePort, OLDER_VERSIONS, pause, RealCluster, useKubernetes } from "../../real/harness/index.ts";
import { CI_KUBERNETES } from "../../real/harness/suites.ts";
import { installWidgets, MINUTE_MS, monitor, type Monitoring, Program } from "./watches/programs.ts";
import { type Request, RequestLog } from "./watches/request-log.ts";

const TOOLS = ["openssl", "etcd", "prometheus", "prometheus-alertmanager", "widget-operator"] as const;
const MINUTES = 30;
const RESTART_MINUTE = 22;
/** The check of a quiet cache, or an audit. Both read only metadata. */
const AUDIT = /limit=(1|100)\b|resourceVersionMatch=Exact|limit=500&resourceVersion=0/;
const group = "example.com";

const PROGRAMS = [
  ["plain", "--mode=plain", "--idle=200"],
  ["idle", "--mode=default", "--idle=200"],
  ["go", "--mode=default", "--idle=1", "--writes", "--elects"],
  ["go", "--mode=default", "--idle=1", "--writes", "--elects"],
  ["manager", "--mode=manager", "--idle=1", "--writes", "--elects"],
  ["manager", "--mode=manager", "--idle=1", "--writes", "--elects"],
  ["source", "--mode=source"],
  ["informer", "--mode=informer"],
] as const;

/** It reads all objects, as a list or as the initial events of a watch. */
function isList({ verb, uri }: Request): boolean {
  return verb === "list" ? !AUDIT.test(uri) : uri.includes("sendInitialEvents=true");
}

describeReal("healthy watches", TOOLS, () => {
  describe.each([OLDER_VERSIONS[0], CI_KUBERNETES])("on Kubernetes %s", (version) => {
    useKubernetes(version);
    const stack = new AsyncDisposableStack();
    const programs: Program[] = [];
    let monitoring: Monitoring;
    let requests: Request[];
    const lists = (of: string, resource: string): number =>
      requests.filter((one) => isList(one) && one.user === of && one.resource === resource).length;

    beforeAll(
      async () => {
        const log = stack.use(new RequestLog(PROGRAMS.map(([name]) => name)));
        const cluster = stack.use(await RealCluster.start({ controllerManager: false, args: log.apiServerFlags }));
        await installWidgets(cluster, group);
        for (const [name, ...flags] of PROGRAMS) {
          const program = stack.use(new Program({ cluster, name, group, flags, port: await freePort() }));
          await program.install();
          await program.start(cluster.kubeconfig({ credentials: cluster.authority.issue(name, "system:masters") }));
          programs.push(program);
        }
        monitoring = await monitor(stack, programs);
        await pause(30_000);
        const startedAt = Date.now();
        await pause(RESTART_MINUTE * MINUTE_MS);
        // After the restart, each client of Kubernetes lists again.
        requests = log.acceptedSince(startedAt);
        await cluster.killApiServer();
        await pause(20_000);
        await cluster.startApiServer();
        await pause(startedAt + MINUTES * MINUTE_MS - Date.now());
        for (const program of programs) await program.create("last");
        await pause(10_000);
      },
      (MINUTES + 15) * MINUTE_MS,
    );
    afterAll(() => stack.disposeAsync());

    test("each program but the standbys still reconciles", async () => {
      const working = programs.filter((program) => program.hasSeen("last")).map(({ options }) => options.name);
      expect(working).toEqual([...new Set(PROGRAMS.map(([name]) => name))]);
      expect(await monitoring.prometheus.query("leader_election_master_status == 0")).toHaveLength(2);
    });

    test("no alert fires", async () => {
      expect(await monitoring.prometheus.query('count_over_time(ALERTS{alertstate="firing"}[1h])')).toEqual([]);
    });

    test("no cache is ever stale", async () => {
      const states = await monitoring.prometheus.query(
        'min by (job) (min_over_time(stalewatch_own_cache_state{state="ok"}[1h]))',
      );
      expect
        .soft(
          states.map(({ value }) => value[1]),
          JSON.stringify(states),
        )
        .toEqual(Array(5).fill("1"));
      expect(programs.flatMap(({ log }) => log.match(/.*Cache is stale.*/) ?? [])).toEqual([]);
    });

    test("no library asks for a list", async () => {
      const forced = 'delta(stalewatch_relists_total{reason=~"verification|rewind"}[29m])';
      expect(await monitoring.prometheus.query(forced)).not.toEqual([]);
      expect(await monitoring.prometheus.query(`${forced} > 0`)).toEqual([]);
    });

    test("the Go package lists no more often than controller-runtime alone", () => {
      for (const resource of ["widgets", "configmaps"])
        expect(lists("idle", resource)).toBeLessThanOrEqual(lists("plain", resource));
      // Events have no bookmarks, so their version expires, and client-go notices that after a random time.
      expect(lists("idle", "events")).toBeLessThanOrEqual(lists("plain", "events") + 1);
    });
  });
});
