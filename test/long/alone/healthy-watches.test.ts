// Half an hour of healthy watches, with Events, an idle type, standbys and a restart of the API server. The audit log counts their requests.
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { describeReal, freePort, OLDER_VERSIONS, pause, RealCluster, useKubernetes } from "../../real/harness/index.ts";
import { CI_KUBERNETES } from "../../real/harness/suites.ts";
import { installWidgets, MINUTE_MS, monitor, type Monitoring, Program } from "./watches/programs.ts";

const TOOLS = ["openssl", "etcd", "prometheus", "prometheus-alertmanager", "widget-operator"] as const;
const MINUTES = 30;
const RESTART_MINUTE = 22;
/** The check of a quiet cache, or an audit. Both read only metadata. */
const AUDIT = /limit=(1|100)\b|resourceVersionMatch=Exact/;
const group = "example.com";

const PROGRAMS = [
  ["plain", "--mode=plain", "--idle=200"],
  ["renewing", "--mode=default", "--idle=200"],
  ["relisting", "--mode=relist", "--idle=200"],
  ["go", "--mode=relist", "--idle=1", "--writes", "--elects"],
  ["go", "--mode=relist", "--idle=1", "--writes", "--elects"],
  ["manager", "--mode=manager", "--idle=1", "--writes", "--elects"],
  ["manager", "--mode=manager", "--idle=1", "--writes", "--elects"],
  ["source", "--mode=source"],
  ["informer", "--mode=informer"],
] as const;

interface Request {
  readonly user: string;
  readonly resource: string;
  readonly minute: number;
  /** It reads all objects, as a list or as the initial events of a watch. */
  readonly isList: boolean;
}

function auditFlags(folder: string): string[] {
  const rules = [{ level: "Metadata", verbs: ["list", "watch"], users: PROGRAMS.map(([name]) => name) }];
  const policy = { apiVersion: "audit.k8s.io/v1", kind: "Policy", omitStages: ["RequestReceived"], rules };
  writeFileSync(join(folder, "policy.json"), JSON.stringify(policy));
  return [`--audit-policy-file=${folder}/policy.json`, `--audit-log-path=${folder}/audit.log`];
}

/** Returns the accepted requests from the start to the restart, after which each client of Kubernetes lists again. */
function requestsIn(folder: string, startedAt: number): Request[] {
  const events = readFileSync(join(folder, "audit.log"), "utf8")
    .split("\n")
    .slice(0, -1)
    .map((line) => JSON.parse(line));
  return events
    .filter(
      ({ verb, stage, responseStatus }) =>
        responseStatus?.code === 200 && (verb === "list" || stage === "ResponseStarted"),
    )
    .map(({ verb, user, objectRef, requestURI, requestReceivedTimestamp }) => ({
      user: user.username,
      resource: objectRef.resource,
      minute: (Date.parse(requestReceivedTimestamp) - startedAt) / MINUTE_MS,
      isList: verb === "list" ? !AUDIT.test(requestURI) : requestURI.includes("sendInitialEvents=true"),
    }))
    .filter(({ minute }) => minute > 0 && minute < RESTART_MINUTE);
}

function print(requests: readonly Request[]): void {
  const groups = Map.groupBy(requests, ({ user, resource }) => `${user} ${resource}`);
  const lines = Array.from(groups, ([name, some]) => {
    return `${name}: ${(some.length / RESTART_MINUTE).toFixed(1)} requests per minute, ${some.filter(({ isList }) => isList).length} lists`;
  });
  console.log(lines.toSorted().join("\n"));
}

describeReal("healthy watches", TOOLS, () => {
  describe.each([OLDER_VERSIONS[0], CI_KUBERNETES])("on Kubernetes %s", (version) => {
    useKubernetes(version);
    const stack = new AsyncDisposableStack();
    const programs: Program[] = [];
    let monitoring: Monitoring;
    let requests: Request[];
    const lists = (of: string, resource: string): number =>
      requests.filter((one) => one.isList && one.user === of && one.resource === resource).length;

    beforeAll(
      async () => {
        const folder = mkdtempSync(join(tmpdir(), "stalewatch-audit-"));
        stack.defer(() => rmSync(folder, { recursive: true }));
        const cluster = stack.use(await RealCluster.start({ controllerManager: false, args: auditFlags(folder) }));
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
        requests = requestsIn(folder, startedAt);
        print(requests);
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
        .toEqual(Array(6).fill("1"));
      expect(programs.flatMap(({ log }) => log.match(/.*Cache is stale.*/) ?? [])).toEqual([]);
    });

    test("no library asks for a list", async () => {
      const forced = 'delta(stalewatch_relists_total{reason=~"verification|rewind"}[29m])';
      expect(await monitoring.prometheus.query(forced)).not.toEqual([]);
      expect(await monitoring.prometheus.query(`${forced} > 0`)).toEqual([]);
    });

    test.each(["renewing", "relisting"])("the %s program lists no more often than controller-runtime alone", (user) => {
      for (const resource of ["widgets", "configmaps"])
        expect(lists(user, resource)).toBeLessThanOrEqual(lists("plain", resource));
      // Events have no bookmarks, so their version expires, and client-go notices that after a random time.
      expect(lists(user, "events")).toBeLessThanOrEqual(lists("plain", "events") + 1);
    });
  });
});
