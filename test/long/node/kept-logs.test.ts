import { mkdirSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import type { JobsReport } from "../../../src/jobs/index.ts";
import { CHART, helm, objectsOf } from "../../real/chart/tools.ts";
import { eventually, Sidecar, stalewatch } from "../../real/harness/index.ts";
import { Jaeger } from "../../real/harness/jaeger.ts";
import { type JobDraft, NodeNamespace, PATIENCE, WORKS } from "../../real/node/node-namespace.ts";
import { useSharedNode } from "./shared-node.ts";

const RUNS = 10;
const MARKER = "marker-5f1c";
const FAILS = `echo 'FATAL: ${MARKER}' >&2; exit 1`;

const LOSSES: Readonly<Record<string, JobDraft>> = {
  "kept-on-failure": { script: FAILS, pod: { restartPolicy: "OnFailure" }, spec: { backoffLimit: 1 } },
  "kept-deadline": { script: `echo 'waiting for ${MARKER}'; ${WORKS}` },
  "kept-ttl-zero": { script: FAILS, spec: { backoffLimit: 0, ttlSecondsAfterFinished: 0 } },
};

describe("a sidecar with the chart's logs.enabled on a real node", () => {
  const node = useSharedNode();

  test(
    "has the line in 9 of 10 runs after the pod is gone, and gives it to nothing else",
    { timeout: 900_000 },
    async () => {
      const role = objectsOf(await helm("template", CHART, "--set=logs.enabled=true")).find(
        ({ kind }) => kind === "ClusterRole",
      );
      const kubeconfig = node().kubeconfig({ credentials: await node().user("kept-logs", role?.["rules"]) });
      const stateDir = join(node().directory, "kept-logs");
      mkdirSync(stateDir);
      const namespaces = Object.keys(LOSSES).map((name) => `--namespace=${name}`);
      await using jaeger = await Jaeger.start();
      await using sidecar = await Sidecar.start({
        kubeconfig,
        args: ["--keep-logs", `--state-dir=${stateDir}`, "--log-level=debug", "--trace-noop", ...namespaces],
        env: { OTEL_EXPORTER_OTLP_ENDPOINT: jaeger.endpoint },
      });
      await eventually("the sidecar is ready", async () => (await sidecar.readyz()).status === 200, PATIENCE);
      expect((await stalewatch("doctor", `--kubeconfig=${kubeconfig}`, "--keep-logs")).stdout).toMatch(
        /^ok .*can get pods\/log/m,
      );

      const play = async ([name, draft]: [string, JobDraft]): Promise<void> => {
        const namespace = await NodeNamespace.create(node(), name);
        for (let run = 0; run < RUNS; run++) {
          const job = `work-${"abcdefghij"[run]}`;
          // Otherwise, each Job would continue the work of the one before it, and replace its failure.
          await namespace.createJob(job, { ...draft, metadata: { annotations: { "stalewatch.dev/workload": job } } });
          if (name === "kept-deadline") {
            // A deadline from the start could pass before a busy node has started the container.
            await namespace.podIn("Running");
            await node().raw.patch(`${namespace.batch}/jobs/${job}`, { spec: { activeDeadlineSeconds: 1 } });
          }
          const isGone = async (): Promise<boolean> =>
            (await failuresIn(name)).length > run && (await namespace.pods()).length === 0;
          await eventually("the Job has failed, and its pod is gone", isGone, { ...PATIENCE, everyMs: 1_000 });
        }
      };
      const failuresIn = async (namespace: string): Promise<JobsReport["findings"]> => {
        const { findings } = await sidecar.api<JobsReport>("jobs?logs");
        return findings.filter(({ object, state }) => object.namespace === namespace && state === "failed");
      };
      await Promise.all(Object.entries(LOSSES).map(play));

      for (const name of Object.keys(LOSSES)) {
        const lost = (await failuresIn(name)).filter(({ log }) => !log?.line?.text.includes(MARKER));
        console.log(`${name}: ${RUNS - lost.length} of ${RUNS} lines kept`);
        expect.soft(lost.length, name).toBeLessThanOrEqual(1);
        for (const { noLog } of lost) expect.soft(noLog, name).toBe("Missed");
      }
      const saved = (): string =>
        readdirSync(stateDir)
          .map((file) => readFileSync(join(stateDir, file), "utf8"))
          .join("");
      await eventually("the state is saved", () => saved().includes("ttl-zero"), PATIENCE);
      const traces = JSON.stringify(await jaeger.spans("stalewatch"));
      // Alerts take their labels and texts from the metrics.
      const exported = [await sidecar.metrics(), traces, saved()];
      for (const text of exported) expect(text).toContain("ttl-zero");
      expect(sidecar.log).toContain("Watching cluster");
      for (const text of [...exported, sidecar.log]) expect(text).not.toContain(MARKER);
    },
  );
});
