import { type ClusterAccess, eventually, pause } from "../../../real/harness/index.ts";
import { background, jobSpec } from "../../../real/jobs.ts";

const jobs = "/apis/batch/v1/namespaces/default/jobs";
const widgets = "/apis/example.test/v1/namespaces/default/widgets";
const crds = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions";

/** Objects by the path of their type. */
const objects: Readonly<Record<string, object>> = {
  "/api/v1/namespaces/default/configmaps": {},
  [jobs]: { spec: jobSpec },
  [widgets]: { apiVersion: "example.test/v1", kind: "Widget" },
};

/** Creates, changes and deletes objects of several types, also while requests fail. */
export class Changes {
  readonly #cluster: ClusterAccess;
  #rounds = 0;

  constructor(cluster: ClusterAccess) {
    this.#cluster = cluster;
  }

  /** Makes a change every second until the signal aborts. */
  async run(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      await this.once().catch(() => undefined); // the fault may affect these requests too
      await pause(1_000);
    }
  }

  async once(): Promise<void> {
    const { raw } = this.#cluster;
    const round = this.#rounds;
    this.#rounds += 1;
    const name = `round-${round}`;
    for (const [path, object] of Object.entries(objects)) {
      await raw.post(path, { ...object, metadata: { name } });
      // Earlier rounds may have failed, so these objects may not exist.
      const patch = { "content-type": "application/merge-patch+json" };
      await raw.exchange("PATCH", `${path}/round-${round - 3}`, { metadata: { labels: { changed: name } } }, patch);
      await raw.exchange("DELETE", `${path}/round-${round - 6}`, background);
    }
  }

  /** After an outage, the Job controller may need a minute. The sidecar would rightly log the Jobs that it ignores. */
  async whenAnswered(): Promise<void> {
    const isAnswered = async (): Promise<boolean> => {
      const { items = [] } = await this.#cluster.raw.get(jobs);
      return items.every((job) => job["status"].startTime !== undefined);
    };
    await eventually("the Job controller has started all Jobs", isAnswered, { timeoutMs: 180_000, everyMs: 500 });
  }
}

/** Creates the CustomResourceDefinition of the widgets, and waits until they are served. */
export async function createWidgets({ raw }: ClusterAccess): Promise<void> {
  const schema = { openAPIV3Schema: { type: "object" } };
  await raw.post(crds, {
    apiVersion: "apiextensions.k8s.io/v1",
    kind: "CustomResourceDefinition",
    metadata: { name: "widgets.example.test" },
    spec: {
      group: "example.test",
      scope: "Namespaced",
      names: { plural: "widgets", kind: "Widget" },
      versions: [{ name: "v1", served: true, storage: true, schema }],
    },
  });
  await eventually("widgets are served", async () => (await raw.exchange("GET", widgets)).status === 200);
}

/** Deletes the CustomResourceDefinition with all widgets, and waits until they are gone. */
export async function deleteWidgets({ raw }: ClusterAccess): Promise<void> {
  await raw.delete(`${crds}/widgets.example.test`);
  await eventually(
    "widgets are gone",
    async () => (await raw.exchange("GET", `${crds}/widgets.example.test`)).status === 404,
  );
}
