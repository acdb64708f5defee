// The sentences about the faults that the real and long suites cause. Those suites only assert ids and facts.
// After a change of wording, run `npm test -- cli/wording --update`, and review the files in golden/.
import { describe, expect, it } from "vitest";
import type { NextStep } from "../../src/cluster/findings/index.ts";
import type { ControllersReport } from "../../src/controllers/index.ts";
import type { JobsReport } from "../../src/jobs/index.ts";
import { resources } from "../../src/library/kube/index.ts";
import { at } from "../cluster/builders.ts";
import { addOperator, refusedLine, registerRoles } from "../cluster/logs/operators.ts";
import { fileOf, jsonList } from "../cluster/sources/files.ts";
import { emptyCluster } from "../docs/example-cluster.ts";
import { runIn } from "../docs/run-in.ts";
import { FAULTY_JOBS } from "./faulty-jobs.ts";
import { memoryTerminal } from "./memory-terminal.ts";
import { stalewatch } from "./run-command.ts";
import { failPod, finish, jobWith, MINUTE, runningJob, start, useCluster } from "./wait/wait-rig.ts";

function paragraph(title: string, message: string, [step]: readonly NextStep[]): string {
  return `# ${title}\n${message}\nNext: ${step?.text}\n`;
}

it("jobs", async () => {
  const dump = fileOf(jsonList(FAULTY_JOBS));
  const now = `--at=${new Date(at(3_600)).toISOString()}`;
  const { out } = await stalewatch("jobs", "-f", dump, now, "-A", "--all", "-o=json");
  const paragraphs = (JSON.parse(out) as JobsReport).findings.map(({ object, check, reason, message, next }) =>
    paragraph(`${object.name}: ${check} ${reason}`, message, next),
  );
  expect(paragraphs).toHaveLength(FAULTY_JOBS.filter(({ kind }) => kind === "Job").length);
  await expect(paragraphs.toSorted().join("\n")).toMatchFileSnapshot("golden/jobs.txt");
});

const LOG_LINES = {
  "lost-permission": refusedLine("lost-permission"),
  "wrong-webhook-ca":
    'Reconciler error: Internal error occurred: failed calling webhook "check.example.com": failed to call webhook: Post "https://hooks.ops.svc:443/check?timeout=10s": tls: failed to verify certificate: x509: certificate signed by unknown authority',
  "frozen-watch": "all is well",
};

const CONTAINER_STATUSES = {
  "bad-image": { state: { waiting: { reason: "ImagePullBackOff" } }, lastState: null, restartCount: 0 },
  "too-little-memory": { lastState: { terminated: { exitCode: 137, reason: "OOMKilled" } } },
};

it("controllers", async () => {
  await using cluster = await emptyCluster();
  registerRoles(cluster);
  const logging = Object.entries(LOG_LINES).map(([name, line]) => ({ ...addOperator(cluster, name), line }));
  const down = Object.entries(CONTAINER_STATUSES).map(([name, status]) => ({ ...addOperator(cluster, name), status }));
  await cluster.settle({ advance: 30 * MINUTE });
  for (const { pod, crash, status } of down) {
    crash();
    const key = { namespace: "ops", name: pod };
    const [crashed] = cluster.objects.get(resources.pods, key)?.status.containerStatuses ?? [];
    const resourcesInUse = { limits: { memory: "32Mi" } };
    const containerStatuses = [{ ...crashed, image: "example.com/operator:v9", resources: resourcesInUse, ...status }];
    cluster.objects.patch(resources.pods, key, { status: { containerStatuses } });
  }
  for (const { change } of [...logging, ...down]) await change();
  for (let minute = 0; minute < 30; minute += 1) {
    await cluster.settle({ advance: MINUTE });
    for (const { pod, line } of logging) cluster.writeLog({ namespace: "ops", name: pod }, "manager", line);
  }
  const terminal = memoryTerminal({ STALEWATCH_REQUEST_TIMEOUT: "10m" });
  await runIn(cluster, ["controllers", "--logs", "-o=json"], terminal);
  const paragraphs = (JSON.parse(terminal.stdout()) as ControllersReport).controllers.flatMap(({ name, finding }) =>
    finding ? paragraph(`${name}: ${finding.check} ${finding.cause}`, finding.message, finding.next) : [],
  );
  await expect(paragraphs.toSorted().join("\n")).toMatchFileSnapshot("golden/controllers.txt");
});

describe("in virtual time", () => {
  useCluster();

  it("wait", async () => {
    const message = 'failed to resolve reference "registry.example/a:1": registry.example/a:1: not found';
    jobWith("missing-tag", { waiting: { reason: "ErrImagePull", message } });
    const blocked = await start({ names: ["missing-tag"], failFast: true });
    expect(await blocked.after(MINUTE)).toBe(10);

    runningJob("fails");
    const failed = await start({ names: ["fails"] });
    failPod("fails");
    finish("fails", "Failed");
    expect(await failed.after(MINUTE)).toBe(10);

    const screens = [blocked, failed].map((wait) => wait.out() + wait.err());
    await expect(screens.join("\n")).toMatchFileSnapshot("golden/wait.txt");
  });
});
