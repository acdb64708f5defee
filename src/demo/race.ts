import { noopLog } from "../library/base/index.ts";
import { Controller } from "../library/controller/index.ts";
import { resources } from "../library/kube/index.ts";
import { Manager } from "../library/manager/index.ts";
import { findRaces, type RaceResult } from "../testing/index.ts";

/** Tries a controller that runs one Job for each ConfigMap. */
export function raceOfRunner(hasGate: boolean): Promise<RaceResult> {
  return findRaces({
    program({ cluster, env, signal }) {
      const runner = new Controller("runner", {
        for: resources.configMaps,
        owns: [resources.jobs],
        async reconcile({ object, cached, write }) {
          if (cached(resources.jobs).ownedBy(object).length > 0) return;
          await write.create(resources.jobs, {
            metadata: { generateName: `${object.metadata.name}-` },
            spec: { template: { spec: { restartPolicy: "Never", containers: [{ name: "main", image: "shop:v2" }] } } },
          });
        },
      });
      const featureGates = `StaleControllerConsistencyConfigMap=${hasGate}`;
      return new Manager({ controllers: [runner], featureGates, cluster, env: { ...env, log: noopLog } }).run({
        signal,
      });
    },
    samples: [{ apiVersion: "v1", kind: "ConfigMap", metadata: { name: "migrate" } }],
    resource: "jobs",
  });
}
