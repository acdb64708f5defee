// The row of widget-operator in a small dump, with the log and the metrics that a command would read.
import { Readable } from "node:stream";
import { Features } from "../../src/reports/reports.ts";
import { type ControllerView, CommandInputs, type ProgramMetrics } from "../../src/controllers/index.ts";
import { evaluateDump } from "../../src/jobs/index.ts";
import { CommandLogs } from "../../src/cluster/logs/index.ts";
import { allProfiles } from "../../src/cluster/profiles/index.ts";
import { DumpedDigests, DumpSource, readDump } from "../../src/cluster/sources/index.ts";
import { systemClock } from "../../src/library/base/index.ts";
import { type LogReply, withLogs } from "../cluster/logs/kubelet.ts";
import { grant } from "./roles.ts";
import { ago, deployment, NOW } from "./small-dumps.ts";

export const POD = "widget-operator-6f8d9c7b5-x2x4z";

export function operator(down?: string): readonly object[] {
  return [deployment("widget-operator", { down }), ...grant("widget-operator", "widgets/status")];
}

export const running = (since: string): object => ({
  state: { running: { startedAt: ago(since) } },
  ready: true,
  started: true,
});

/** `status` is that of the container `manager`, which follows a proxy. */
export function pod(status: object = running("72h"), name: string = POD): object {
  const containers = [
    { name: "kube-rbac-proxy" },
    { name: "manager", image: "registry.example/widgets:2", resources: { limits: { memory: "200Mi" } } },
  ];
  return {
    apiVersion: "v1",
    kind: "Pod",
    metadata: { name, namespace: "ops", uid: name, labels: { app: "widget-operator" }, creationTimestamp: ago("72h") },
    spec: { nodeName: "node-1", restartPolicy: "Always", containers },
    status: {
      phase: "Running",
      startTime: ago("72h"),
      conditions: [{ type: "PodScheduled", status: "True", lastTransitionTime: ago("72h") }],
      containerStatuses: [
        { name: "kube-rbac-proxy", ...running("72h") },
        { name: "manager", ...status },
      ],
    },
  };
}

/** Each line with its age, after the line that the container has written at its start. */
export function logOf(...lines: readonly (readonly [string, string])[]): string {
  return [["72h", "starting"] as const, ...lines].map(([age, text]) => `${ago(age)} ${text}\n`).join("");
}

interface Sources {
  readonly log?: LogReply;
  readonly metrics?: Partial<ProgramMetrics>;
}

export async function inspected(
  items: readonly object[],
  { log, metrics }: Sources = {},
): Promise<ControllerView & { paths: string[] }> {
  const stdin = Readable.from([Buffer.from(JSON.stringify({ apiVersion: "v1", kind: "List", items }))]);
  const digests = new DumpedDigests(allProfiles([]), true);
  const source = new DumpSource(
    await readDump({ paths: ["-"], stdin, now: NOW, at: NOW, digests }),
    digests,
    "earliest",
  );
  const inspection = new CommandInputs();
  const logs = log === undefined ? undefined : new CommandLogs();
  const features = new Features(source, () => evaluateDump(source, {}), { inspection, logs });
  if (metrics)
    inspection.metrics = { longestSeconds: [], depth: [], earlierDepth: [], reconciles: [], requests: [], ...metrics };
  const row = (): ControllerView =>
    features.controllers({ limit: 10 }).controllers.find(({ name }) => name === "widget-operator") as ControllerView;
  const transport = withLogs(() => log ?? "");
  const options = { transport, clock: systemClock, timeoutMs: 60_000, signal: undefined, now: NOW };
  await logs?.read(features.wantedLogs({ limit: 10 }), options);
  return { ...row(), paths: transport.paths };
}

export function commandsOf({ finding }: ControllerView): string[] {
  return finding?.next.flatMap(({ command }) => command ?? []) ?? [];
}
