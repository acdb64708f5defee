import { afterAll, beforeAll, expect, test } from "vitest";
import { type ControllersAnswer, hasProblem } from "../../../../src/monitor/controllers/index.ts";
import { headOf, textOf } from "../../../real/alerts/monitoring.ts";
import { describeReal, pause } from "../../../real/harness/index.ts";
import { describeFalsePages } from "./false-pages.ts";
import { APPS, workload } from "./programs.ts";
import { Stage, type StageOptions, toolsOf } from "./stage.ts";

export interface HealthyOptions extends StageOptions {
  /** Each round restarts all programs and replaces all pods of a Deployment. */
  readonly rounds: number;
  /** Must be longer than the threshold of `no-answer`. */
  readonly roundMs: number;
  readonly pods: number;
}

export function describeHealthyControllers(options: HealthyOptions): void {
  const { rounds, roundMs, pods } = options;
  describeReal("healthy controllers", toolsOf(options), () => {
    const stage = new Stage(options.programs);
    beforeAll(() => stage.start(options), 600_000);
    afterAll(() => stage[Symbol.asyncDispose]());

    const name = `states that look like silence, ${rounds} rollouts of ${pods} pods and restarts send nothing`;
    test(name, { timeout: rounds * roundMs + 600_000 }, async () => {
      const { raw } = stage.cluster;
      await raw.post(`${APPS}/deployments`, workload("web", { replicas: pods }));
      const problems = new Set<string>();
      for (let round = 1; round <= rounds; round += 1) {
        const end = performance.now() + roundMs;
        await stage.stopPrograms();
        const template = { metadata: { annotations: { round: String(round) } } };
        for (const deployment of ["web", "paused"])
          await raw.patch(`${APPS}/deployments/${deployment}`, { spec: { template } });
        await stage.ask();
        await stage.startPrograms();
        while (performance.now() < end) {
          const { controllers } = await stage.sidecar.api<ControllersAnswer>("controllers");
          for (const row of controllers.filter(hasProblem)) problems.add(`${row.name}: ${row.why}`);
          await pause(2_000);
        }
        expect([...problems]).toEqual([]);
        await stage.whenAnswered();
        const { status } = await raw.get(`${APPS}/deployments/web`);
        expect(status).toMatchObject({ replicas: pods, updatedReplicas: pods, availableReplicas: pods });
        expect(stage.monitoring.notifications.map((sent) => `${headOf(sent)}\n${textOf(sent)}`)).toEqual([]);
      }
      expect(await stage.monitoring.prometheus.query('up{job="stalewatch"} == 1')).toHaveLength(1);
    });

    describeFalsePages(stage);
  });
}
