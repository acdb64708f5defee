// Fills a real API server that has no controllers. Each team has a Deployment, and a CronJob with three finished runs.
import type { RealCluster } from "../../test/real/harness/real-cluster.ts";
import { inParallel } from "./in-parallel.ts";

type Api = RealCluster["raw"];

export const NAMESPACE = "default";
export const FIRST_JOB = "export-0-0";
const RUNS = 3;
const FAILS_EVERY = 50;
const DAY_MS = 86_400_000;
const BATCH = `/apis/batch/v1/namespaces/${NAMESPACE}`;
const CORE = `/api/v1/namespaces/${NAMESPACE}`;

/** Adds the teams from the number `from` up to, but not including, `to`. */
export async function addTeams(api: Api, from: number, to: number): Promise<void> {
  if (from === 0) await api.post(`${CORE}/serviceaccounts`, { metadata: { name: "default" } });
  await inParallel(to - from, async (index) => {
    const team = from + index;
    const template = templateOf(team);
    const web = { ...template, spec: { ...template.spec, restartPolicy: "Always" } };
    await create(api, `/apis/apps/v1/namespaces/${NAMESPACE}/deployments`, {
      metadata: { name: `web-${team}` },
      spec: { selector: { matchLabels: template.metadata.labels }, template: web },
      status: { observedGeneration: 1, replicas: 1, updatedReplicas: 1, readyReplicas: 1, availableReplicas: 1 },
    });
    const cronJob = await create(api, `${BATCH}/cronjobs`, {
      metadata: { name: `export-${team}` },
      spec: { schedule: `${team % 60} ${team % 24} * * *`, jobTemplate: { spec: { template } } },
    });
    for (let run = 0; run < RUNS; run += 1) await addRun(api, cronJob, team, run);
  });
}

interface Owner {
  readonly apiVersion: string;
  readonly kind: string;
  readonly name: string;
  readonly uid: string;
  readonly controller: true;
}

async function addRun(api: Api, cronJob: Owner, team: number, run: number): Promise<void> {
  const hasFailed = run === RUNS - 1 && team % FAILS_EVERY === 0;
  const startedAt = new Date(Date.now() - (RUNS - run) * DAY_MS).toISOString();
  const finishedAt = new Date(Date.parse(startedAt) + 60_000 + team * 100).toISOString();
  const conditions = (hasFailed ? ["FailureTarget", "Failed"] : ["SuccessCriteriaMet", "Complete"]).map((type) => {
    const reason = hasFailed ? "BackoffLimitExceeded" : "CompletionsReached";
    return { type, status: "True", reason, lastTransitionTime: finishedAt };
  });
  const { metadata, spec } = templateOf(team);
  const job = await create(api, `${BATCH}/jobs`, {
    metadata: { name: `${cronJob.name}-${run}`, ownerReferences: [cronJob] },
    spec: { template: { metadata, spec } },
    status: {
      startTime: startedAt,
      conditions,
      ...(hasFailed ? { failed: 1 } : { succeeded: 1, completionTime: finishedAt }),
    },
  });
  const terminated = { exitCode: Number(hasFailed), reason: hasFailed ? "Error" : "Completed", startedAt, finishedAt };
  const own = { "batch.kubernetes.io/controller-uid": job.uid, "batch.kubernetes.io/job-name": job.name };
  await create(api, `${CORE}/pods`, {
    metadata: { name: `${job.name}-x7k2p`, labels: { ...metadata.labels, ...own }, ownerReferences: [job] },
    spec: { ...spec, nodeName: `node-${team % 40}` },
    status: {
      phase: hasFailed ? "Failed" : "Succeeded",
      startTime: startedAt,
      containerStatuses: spec.containers.map(({ name, image }) => ({ name, image, state: { terminated } })),
    },
  });
}

/** Adds a Job without an owner, whose pod is running. Returns a function that lets both succeed. */
export async function addRunningJob(api: Api, name: string): Promise<() => Promise<void>> {
  const startedAt = new Date().toISOString();
  const template = templateOf(0);
  const status = { startTime: startedAt, active: 1, ready: 1 };
  const job = await create(api, `${BATCH}/jobs`, { metadata: { name }, spec: { template }, status });
  const statusesOf = (state: object): object[] =>
    template.spec.containers.map((one) => ({ name: one.name, image: one.image, state }));
  const labels = { "batch.kubernetes.io/controller-uid": job.uid, "batch.kubernetes.io/job-name": name };
  const conditions = [{ type: "Ready", status: "True", lastTransitionTime: startedAt }];
  await create(api, `${CORE}/pods`, {
    metadata: { name, labels, ownerReferences: [job] },
    spec: { ...template.spec, nodeName: "node-0" },
    status: {
      phase: "Running",
      startTime: startedAt,
      conditions,
      containerStatuses: statusesOf({ running: { startedAt } }),
    },
  });
  return async () => {
    const finishedAt = new Date().toISOString();
    const containerStatuses = statusesOf({ terminated: { exitCode: 0, reason: "Completed", startedAt, finishedAt } });
    await api.patch(`${CORE}/pods/${name}/status`, {
      status: { phase: "Succeeded", conditions: null, containerStatuses },
    });
    const ended = ["SuccessCriteriaMet", "Complete"].map((type) => ({
      type,
      status: "True",
      lastTransitionTime: finishedAt,
    }));
    const result = { active: 0, ready: 0, succeeded: 1, completionTime: finishedAt, conditions: ended };
    await api.patch(`${BATCH}/jobs/${name}/status`, { status: result });
  };
}

interface Draft {
  readonly metadata: { readonly name: string; readonly [field: string]: unknown };
  readonly spec: object;
  readonly status?: object;
}

/** Writes the object and then its status, and returns a reference to it. */
async function create(api: Api, path: string, { status, ...draft }: Draft): Promise<Owner> {
  const { apiVersion, kind, metadata } = await api.post<Owner & { metadata: Owner }>(path, draft);
  if (status) await api.patch(`${path}/${metadata.name}/status`, { status });
  return { apiVersion, kind, name: metadata.name, uid: metadata.uid, controller: true };
}

interface Template {
  readonly metadata: { readonly labels: Readonly<Record<string, string>> };
  readonly spec: { readonly restartPolicy: string; readonly containers: readonly { name: string; image: string }[] };
}

function templateOf(team: number): Template {
  const container = {
    name: "main",
    image: `registry.example.com/team-${team}/export:1.${team % 17}.0`,
    args: ["--tenant", `tenant-${team}`],
    env: Array.from({ length: 4 + (team % 9) }, (_, at) => ({ name: `SETTING_${at}`, value: `value-${team}-${at}` })),
    resources: { requests: { cpu: "100m", memory: "128Mi" }, limits: { memory: "256Mi" } },
  };
  return { metadata: { labels: { team: `team-${team}` } }, spec: { restartPolicy: "Never", containers: [container] } };
}
