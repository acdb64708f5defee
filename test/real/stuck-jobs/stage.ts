import { ControllerManager, kubernetesMinor, RealCluster } from "../harness/index.ts";
import { cronJobs } from "./cronjob-scenarios.ts";
import { healthy } from "./healthy-scenarios.ts";
import { endings, leftAlone, refused, stopped } from "./job-scenarios.ts";
import { waitingPods } from "./pod-scenarios.ts";
import type { Setup, Scenario } from "./scenario.ts";
import { LOST_WORKER, TestNamespace, timestamp, WORKER } from "./test-namespace.ts";
import { Webhooks } from "./webhooks.ts";

const ALL: readonly Scenario[] = [...refused, ...waitingPods, ...endings, ...leftAlone, ...stopped, ...cronJobs];
const MINOR = kubernetesMinor();

/** Those that this version of Kubernetes can show. */
const isSupported = ({ needs }: Pick<Scenario, "needs">): boolean => (needs?.minor ?? 0) <= MINOR;
export const scenarios: readonly Scenario[] = ALL.filter(isSupported);

/** Excludes the controller that deletes finished Jobs. The Job controller runs separately, so that it can stop alone. */
const OTHER_CONTROLLERS = [
  "cronjob-controller",
  "garbage-collector-controller",
  "namespace-controller",
  "resourcequota-controller",
  "serviceaccount-controller",
];

/** A cluster with all scenarios and no running controllers, so that nothing changes. */
export class ScenarioCluster implements AsyncDisposable {
  readonly cluster: RealCluster;
  readonly #places: ReadonlyMap<Setup, TestNamespace>;

  private constructor(cluster: RealCluster, places: ReadonlyMap<Setup, TestNamespace>) {
    this.cluster = cluster;
    this.#places = places;
  }

  /** Calls `whileMaking` after the API server has started, and before the controllers. */
  static async create(whileMaking: (cluster: RealCluster) => Promise<void>): Promise<ScenarioCluster> {
    const cluster = await RealCluster.start({ controllerManager: false, checksServiceAccounts: true });
    try {
      await whileMaking(cluster);
      return new ScenarioCluster(cluster, await play(cluster));
    } catch (thrown) {
      await cluster.stop({ keepLogs: true });
      throw thrown;
    }
  }

  placeOf(act: Setup): TestNamespace {
    return this.#places.get(act) as TestNamespace;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.cluster.stop();
  }
}

async function play(cluster: RealCluster): Promise<ReadonlyMap<Setup, TestNamespace>> {
  await makeNode(cluster, WORKER, "True");
  await makeNode(cluster, LOST_WORKER, "Unknown");
  const places = new Map<Setup, TestNamespace>();
  const each = async (step: (act: Setup, namespace: TestNamespace) => Promise<void> | undefined): Promise<void> => {
    await Promise.all([...places].map(async ([act, namespace]) => step(act, namespace)));
  };
  await using webhooks = await Webhooks.start(cluster);
  {
    await using _others = await ControllerManager.start(cluster, { controllers: OTHER_CONTROLLERS });
    {
      await using _jobController = await ControllerManager.start(cluster, { controllers: ["job-controller"] });
      await Promise.all(
        [...scenarios, ...healthy.filter(isSupported)].map(async (act) =>
          places.set(act, await TestNamespace.create(cluster, act.name)),
        ),
      );
      await each((act, namespace) => act.create?.(namespace, webhooks));
    }
    await each((act, namespace) => act.withoutJobController?.(namespace));
    await each((act, namespace) => act.settle?.(namespace));
  }
  await each((act, namespace) => act.withoutControllers?.(namespace));
  return places;
}

/** Creates a node and the status that its kubelet or the node controller would report. */
async function makeNode({ raw }: RealCluster, name: string, ready: string): Promise<void> {
  const conditions = [{ type: "Ready", status: ready, reason: "Test", lastTransitionTime: timestamp() }];
  await raw.post("/api/v1/nodes", { apiVersion: "v1", kind: "Node", metadata: { name }, status: { conditions } });
}
