// Models of public reports about objects and schedules, each with a healthy twin and a repair. The right results are
// model-labelled. In none of them is the operator at fault.
import { describe, expect, it } from "vitest";
import { hasProblem, needsRepair } from "../../../src/controllers/index.ts";
import { grant } from "../../controllers/roles.ts";
import { ago, condition, deleted, deployment, maker, reportOf, type Shape } from "../../controllers/small-dumps.ts";

type State = "broken" | "healthy" | "repaired";

interface Report {
  readonly source: string;
  readonly objects: (state: State) => readonly object[];
  /** Matches the name, the message and the commands of the one object that needs attention. */
  readonly shows: RegExp;
  /** Why Stalewatch misses it. */
  readonly limit?: string;
}

const ownedBy = (apiVersion: string, kind: string, name: string) => ({
  ownerReferences: [{ apiVersion, kind, name, uid: `${kind}-${name}`, controller: true }],
});
const saying = (message: string, ...fields: Parameters<typeof condition>) => ({ ...condition(...fields), message });

/** Five daily runs. The last three fail, and a repair adds a success. */
function daily(state: State, run: (name: string, created: string, hasFailed: boolean) => object): readonly object[] {
  const runs = [0, 1, 2, 3, 4].map((day) => run(`${100 - day}`, `${24 * day + 5}h`, state !== "healthy" && day < 3));
  return state === "repaired" ? [...runs, run("101", "20m", false)] : runs;
}

/** An object whose status was last written by the fault, long ago, or by the repair. */
function one(state: State, broken: object, fine: (since: string) => object): Shape {
  const written = { broken: "26h", healthy: "70h", repaired: "5m" }[state];
  return { written, status: state === "broken" ? broken : fine(written) };
}

const withConditions = (...conditions: object[]) => ({ state: "AtLatestKnown", conditions });

const CNPG = "postgresql.cnpg.io/v1";
const SPARK = "sparkoperator.k8s.io/v1beta2";
const ARGO = "argoproj.io/v1alpha1";
const backup = maker(CNPG, "Backup");
const completed = (since: string) => ({ phase: "completed", stoppedAt: ago(since) });

const REPORTS: Readonly<Record<string, Report>> = {
  "scheduled backups fail while manual ones work": {
    source: "https://github.com/cloudnative-pg/cloudnative-pg/issues/8445",
    objects: (state) => [
      maker(CNPG, "ScheduledBackup")("daily", { written: "5h", status: { lastScheduleTime: ago("5h") } }),
      backup("manual", { created: "2h", status: completed("2h") }),
      ...daily(state, (suffix, created, hasFailed) =>
        backup(`daily-${suffix}`, {
          created,
          metadata: { labels: { "cnpg.io/cluster": "db", "cnpg.io/scheduled-backup": "daily" } },
          status: hasFailed ? { phase: "failed", error: "the cluster has no backup section" } : completed(created),
        }),
      ),
    ],
    shows: /daily.*no backup section/,
  },
  "a backup waits for a failing archive": {
    source: "https://github.com/cloudnative-pg/cloudnative-pg/issues/7570",
    objects: (state) => [
      backup("first", { status: completed("72h") }),
      backup("second", one(state, { phase: "walArchivingFailing" }, completed)),
    ],
    shows: /second.*walArchivingFailing/,
  },
  "a backup keeps running after its node was shut down": {
    source: "https://github.com/cloudnative-pg/cloudnative-pg/issues/5420",
    objects: (state) => [
      backup("first", { status: completed("72h") }),
      backup("second", one(state, { phase: "running", startedAt: ago("26h") }, completed)),
    ],
    shows: /second.*running/,
    limit: "`running` is the healthy state of many types, and nothing says how long a run may take",
  },
  "a replication reports its mover's error": {
    source: "https://github.com/backube/volsync/issues/290",
    objects: (state) => [
      maker("volsync.backube/v1alpha1", "ReplicationSource")(
        "photos",
        one(
          state,
          { conditions: [saying("a peer is the node itself", "Synchronizing", "False", "26h", "Error")] },
          (since) => ({
            conditions: [condition("Synchronizing", "False", since, "WaitingForSchedule")],
          }),
        ),
      ),
    ],
    shows: /photos.*a peer is the node itself/,
  },
  "a schedule has an invalid time zone": {
    source: "https://github.com/kubeflow/spark-operator/issues/3174",
    objects: (state) => [
      maker(SPARK, "ScheduledSparkApplication")(
        "report",
        one(state, { scheduleState: "FailedValidation", reason: "unknown time zone Berlin" }, () => ({
          scheduleState: "Scheduled",
        })),
      ),
    ],
    shows: /report.*unknown time zone/,
  },
  "scheduled Spark applications fail": {
    source: "https://github.com/kubeflow/spark-operator/issues/196",
    objects: (state) =>
      daily(state, (suffix, created, hasFailed) =>
        maker(SPARK, "SparkApplication")(`cleanup-${suffix}`, {
          created,
          metadata: ownedBy(SPARK, "ScheduledSparkApplication", "cleanup"),
          status: {
            applicationState: hasFailed
              ? { state: "FAILED", errorMessage: "driver pod not found" }
              : { state: "COMPLETED" },
            terminationTime: ago(created),
          },
        }),
      ),
    shows: /cleanup.*driver pod not found/,
  },
  "a subscription can't be resolved": {
    source: "https://github.com/operator-framework/operator-lifecycle-manager/issues/3162",
    objects(state) {
      const catalogs = condition("CatalogSourcesUnhealthy", "False", "70h", "AllCatalogSourcesHealthy");
      const failed = {
        type: "ResolutionFailed",
        status: "True",
        reason: "ConstraintsNotSatisfiable",
        message: "no operators found",
      };
      const shape = one(state, withConditions(catalogs, failed), () => withConditions(catalogs));
      return [maker("operators.coreos.com/v1alpha1", "Subscription")("camel-k", shape)];
    },
    shows: /camel-k.*no operators found/,
  },
  "a finalizer outlives its operator": {
    source: "https://github.com/kedacore/keda/issues/4898",
    objects(state) {
      const scaled = maker("keda.sh/v1alpha1", "ScaledObject", {
        status: { conditions: [condition("Ready", "True")] },
      });
      const kept =
        state === "broken" ? deleted("3h", "finalizer.keda.sh") : { metadata: { finalizers: ["finalizer.keda.sh"] } };
      return [scaled("other"), ...(state === "repaired" ? [] : [scaled("worker", kept)])];
    },
    shows: /worker.*finalizer\.keda\.sh.*kubectl -n shop patch/,
  },
  "a broker is ready although a resource can't be created": {
    source: "https://github.com/arkmq-org/arkmq-org-broker-operator/issues/674",
    objects(state) {
      const ready = condition("Ready", "True", "72h", "ResourceReady");
      const failed = saying("the Service is invalid", "Deployed", "Unknown", "26h", "ResourceError");
      const fine = (since: string) => ({ conditions: [ready, condition("Deployed", "True", since, "AllPodsReady")] });
      return [
        maker("broker.amq.io/v1beta1", "ActiveMQArtemis")("broker", one(state, { conditions: [ready, failed] }, fine)),
      ];
    },
    shows: /broker.*the Service is invalid/,
  },
  "every scheduled workflow fails": {
    source: "https://github.com/constructorfabric/insight/issues/3494",
    objects: (state) => [
      maker(ARGO, "CronWorkflow")("sync", { written: "5h", status: { lastScheduledTime: ago("5h") } }),
      ...daily(state, (suffix, created, hasFailed) =>
        maker(ARGO, "Workflow")(`sync-${suffix}`, {
          created,
          metadata: ownedBy(ARGO, "CronWorkflow", "sync"),
          status: {
            ...(hasFailed ? { phase: "Failed", message: "child poll-job failed" } : { phase: "Succeeded" }),
            conditions: [
              { type: "PodRunning", status: "False" },
              { type: "Completed", status: "True" },
            ],
            finishedAt: ago(created),
          },
        }),
      ),
    ],
    shows: /sync.*child poll-job failed/,
  },
};

async function problemsIn({ objects }: Report, state: State): Promise<readonly string[]> {
  const { controllers, failingObjects } = await reportOf([
    ...objects(state),
    deployment("web"),
    ...grant("web", "pods"),
  ]);
  expect(controllers.filter(hasProblem).map(({ why }) => why)).toEqual([]);
  return failingObjects
    .filter(needsRepair)
    .map(({ name, message, next }) => [name, message, ...next.map(({ command }) => command)].join(" "));
}

describe.each(Object.entries(REPORTS))("%s", (_, report) => {
  it(report.limit ? `is missed, because ${report.limit}` : "is the object's problem", async () => {
    expect(await problemsIn(report, "broken")).toEqual(report.limit ? [] : [expect.stringMatching(report.shows)]);
  });

  it.each(["healthy", "repaired"] as const)("is quiet when %s", async (state) => {
    expect(await problemsIn(report, state)).toEqual([]);
  });
});
