import { afterAll, beforeAll, describe, expect, test } from "vitest";
import type { Finding } from "../../../../src/cluster/findings/index.ts";
import { pause } from "../../harness/index.ts";
import type { NodeAccess } from "../../harness/node/index.ts";
import { jobSpecOf, NodeNamespace } from "../node-namespace.ts";
import { type Fault, hasIds } from "./fault.ts";
import { runAsPrinted } from "./printed.ts";
import { type Reports, SOURCES, startSources } from "./sources.ts";

/** What was last seen of a case. */
interface Seen {
  /** The lines of each source that has not yet given the right result. */
  readonly wrong: Map<keyof Reports, string>;
  statuses: string;
  /** The first command of the right result, and what it has printed. */
  advice?: { readonly command: string; readonly code: number; readonly output: string };
}

const WATCHING_SOURCES: readonly (keyof Reports)[] = ["sidecar", "recording"];

/** The first commands run with only this rule, so one that succeeds has left the pods unchanged. */
const ONLY_READS = { apiGroups: ["*"], resources: ["*"], verbs: ["get", "list"] };

/** Runs all cases side by side on one node, and asks each source until it has the result to each. */
export function describeFaults(
  name: string,
  node: () => NodeAccess,
  faults: readonly Fault[],
  { timeoutMs, everyMs } = { timeoutMs: 240_000, everyMs: 3_000 },
): void {
  describe(name, () => {
    const seen = new Map(faults.map((fault): [Fault, Seen] => [fault, { wrong: sourcesOf(fault), statuses: "" }]));
    /** The namespaces that had a finding above its threshold at any time. */
    const alarms = new Set<string>();
    const running = new AsyncDisposableStack();

    beforeAll(async () => {
      const ask = await startSources(node(), running);
      const reader = node().kubeconfig({ credentials: await node().user("reader", [ONLY_READS]) });
      const play = async (fault: Fault): Promise<[Fault, NodeNamespace]> => {
        const namespace = await NodeNamespace.create(node(), fault.name);
        await cause(fault, namespace);
        return [fault, namespace];
      };
      const played = await Promise.all(faults.map(play));

      const deadline = performance.now() + timeoutMs;
      const open = (): Fault[] => faults.filter((fault) => !isRight(fault, seen.get(fault) as Seen));
      while (open().length > 0 && performance.now() < deadline) {
        // Before the findings, so that those are at least as new.
        const pods = (await node().raw.get("/api/v1/pods")).items ?? [];
        const excused = new Set<string>();
        for (const [fault, namespace] of played) if (await fault.mayWarn?.(namespace)) excused.add(fault.name);
        const reports = await ask();
        for (const { state, object } of Object.values(reports).flat())
          if (state !== "pending" && !excused.has(object.namespace)) alarms.add(object.namespace);
        for (const fault of open()) {
          const own = seen.get(fault) as Seen;
          own.statuses = JSON.stringify(
            pods.filter(({ metadata }) => metadata.namespace === fault.name).map((pod) => pod["status"]),
          );
          await note(fault, own, reports, (command) => runAsPrinted(node(), command, reader));
        }
        await pause(everyMs);
      }
    }, 3 * timeoutMs);
    afterAll(() => running.disposeAsync());

    test.for(faults)("$name", (fault) => {
      const { wrong, statuses, advice } = seen.get(fault) as Seen;
      if (!fault.report) {
        expect(statuses).toMatch(fault.healthyWith as RegExp);
        expect(alarms).not.toContain(fault.name);
        return;
      }
      expect(Object.fromEntries(wrong)).toEqual({});
      expect(advice?.command).toMatch(/^kubectl (?:-n \S+ )?(?:get|describe|logs) /);
      expect(advice).toMatchObject({ code: 0, output: expect.stringMatching(fault.shows as RegExp) as string });
    });
  });
}

function sourcesOf({ report, needsSidecar }: Fault): Seen["wrong"] {
  const sources = needsSidecar ? WATCHING_SOURCES : SOURCES;
  return new Map(report ? sources.map((source) => [source, "not asked"]) : []);
}

export async function cause(fault: Fault, namespace: NodeNamespace): Promise<void> {
  await fault.before?.(namespace);
  if (fault.cronJob) {
    const spec = { schedule: "* * * * *", jobTemplate: { spec: jobSpecOf(fault) }, ...fault.cronJob };
    await namespace.node.raw.post(`${namespace.batch}/cronjobs`, { metadata: { name: "work" }, spec });
  } else {
    await namespace.createJob("work", fault);
  }
  await fault.after?.(namespace);
}

/** Runs the first command as soon as a source gives the right result. A container that restarts may lose its log meanwhile. */
async function note(
  fault: Fault,
  seen: Seen,
  reports: Reports,
  run: (command: string) => ReturnType<typeof runAsPrinted>,
): Promise<void> {
  for (const source of SOURCES) {
    const own = reports[source].filter(({ object }) => object.namespace === fault.name);
    const report = (WATCHING_SOURCES.includes(source) ? fault.reportIfWatched : undefined) ?? fault.report;
    const right = own.find((finding) => hasIds(fault, finding) && report?.test(lineOf(finding)));
    if (right) seen.wrong.delete(source);
    else if (seen.wrong.has(source)) seen.wrong.set(source, own.map(describeWrong).join("\n"));
    const command = right?.next[0]?.command;
    if (command !== undefined && !hasShown(fault, seen)) seen.advice = { command, ...(await run(command)) };
  }
}

function lineOf({ check, message, next: [first] }: Finding): string {
  return `${check}: ${message} Next: ${first?.text} ${first?.command ?? ""}`;
}

function describeWrong(finding: Finding): string {
  return `${lineOf(finding)} (reason ${finding.reason}, detail ${finding.detail})`;
}

function hasShown({ shows }: Fault, { advice }: Seen): boolean {
  return advice?.code === 0 && shows?.test(advice.output) === true;
}

function isRight(fault: Fault, seen: Seen): boolean {
  return fault.report
    ? seen.wrong.size === 0 && hasShown(fault, seen)
    : fault.healthyWith?.test(seen.statuses) === true;
}
