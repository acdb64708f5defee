import { HeadSet } from "../../../src/lag/index.ts";
import { type Target, type TargetGroup, Targets } from "../../../src/lag/targets/index.ts";
import { type Env, resolveEnv, seededRandom } from "../../../src/library/base/index.ts";
import { Discovery, KubeClient } from "../../../src/library/kube/index.ts";
import type { EmbeddedCluster } from "../../../src/testing/index.ts";

export interface Scraper extends AsyncDisposable {
  readonly targets: Targets;
}

/** Scrapes targets with the default intervals of the sidecar. */
export function startScraper(
  cluster: EmbeddedCluster,
  scraped: readonly (Target | TargetGroup)[],
  more: Partial<Env> = {},
): Scraper {
  const env = resolveEnv({ clock: cluster.clock, random: seededRandom(1), ...more });
  const heads = new HeadSet({ client: new KubeClient({ transport: cluster.transport(), env }), env });
  const discovery = new Discovery({ transport: cluster.transport(), env });
  const targets = new Targets({ heads, env, discovery, targets: scraped, intervalMs: 15_000 });
  const stop = new AbortController();
  const running = Promise.all([discovery, heads, targets].map((part) => part.run({ signal: stop.signal })));
  return {
    targets,
    async [Symbol.asyncDispose]() {
      stop.abort();
      await cluster.settle({ advance: 1_000 });
      await running;
    },
  };
}
