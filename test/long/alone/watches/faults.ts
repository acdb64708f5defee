// Thirteen ways in which a cache becomes stale, each after a public incident, and three controls.
import { eventually, freePort, pause } from "../../../real/harness/index.ts";
import { installWidgets, versionOfWidgets } from "./programs.ts";
import type { Scene } from "./scene.ts";

export interface Fault {
  readonly behindProxy?: true;
  readonly hasOwnCluster?: true;
  /** It's so heavy that the next fault waits for its end. */
  readonly runsAlone?: true;
  /** All watches are this late from the start. */
  readonly delayMs?: number;
  /** For all programs, unless their own flags say otherwise. */
  readonly flags?: readonly string[];
  /** Runs before the programs start. */
  prepare?(scene: Scene): Promise<unknown>;
  /** The test then creates the Widget "missed". */
  cause(scene: Scene): unknown;
  /** Runs after that. */
  finish?(scene: Scene): Promise<unknown>;
  /** What a notification must advise. */
  readonly advice?: RegExp;
  /** Does what it advises. */
  follow?(scene: Scene): unknown;
  /** The advice is to restart the program that it names. */
  readonly restarts?: true;
}

const watchesOf = ({ proxy }: Scene) => proxy.watchesOf(/^/, "widgets");
const freeze = (scene: Scene): void => watchesOf(scene).forEach((watch) => watch.freeze());
const changeCrd = ({ cluster, crd }: Scene, spec: object) => cluster.raw.patch(crd, { spec });
const serve = (scene: Scene, isServed: boolean) =>
  changeCrd(scene, { versions: [versionOfWidgets("v1", isServed), versionOfWidgets("v2")] });

/** An open watch outlasts a change of its permissions or its type, which the API server needs some seconds to notice. */
async function reconnectAfter(scene: Scene, change: Promise<unknown>): Promise<void> {
  await change;
  await pause(12_000);
  scene.network.cut();
}

const RESTART = { advice: /restart|delete pod/i, restarts: true } as const;
const GRANT = { advice: /list and watch|can-i/, follow: (scene: Scene) => scene.grant() };

export const FAULTS: Readonly<Record<string, Fault>> = {
  "half-open": { cause: ({ network }) => network.halfOpen(), ...RESTART },
  frozen: { behindProxy: true, cause: freeze, ...RESTART },
  "silent-connection": { behindProxy: true, cause: ({ proxy }) => proxy.freezeConnections(), ...RESTART },
  "lost-event": {
    behindProxy: true,
    // The default of 10 minutes is longer than a trial.
    flags: ["--audit-every=2m"],
    prepare: (scene) => scene.each((program) => Promise.all([program.create("outdated"), program.create("ghost")])),
    async cause(scene) {
      const { raw } = scene.cluster;
      // A quiet cache may open a trial watch just now, which would deliver the events that are meant to be lost.
      await scene.each((program) => program.create("before"));
      await pause(2_000);
      freeze(scene);
      await scene.each(({ widgets }) => raw.patch(`${widgets}/outdated`, { metadata: { labels: { updated: "yes" } } }));
      await scene.each(({ widgets }) => raw.delete(`${widgets}/ghost`));
    },
    async finish(scene) {
      await pause(3_000);
      for (const watch of watchesOf(scene)) watch.thaw();
      await scene.each((program) => program.create("next"));
    },
    ...RESTART,
  },
  forbidden: { cause: (scene) => reconnectAfter(scene, scene.revoke()), ...GRANT },
  unauthorized: {
    cause: (scene) =>
      reconnectAfter(scene, scene.cluster.raw.delete(`/api/v1/namespaces/default/serviceaccounts/${scene.name}`)),
    advice: /token/,
    restarts: true,
  },
  throttled: {
    behindProxy: true,
    cause({ proxy, network }) {
      proxy.statusOfReads = 429;
      network.cut();
    },
    advice: /limit/,
    follow: ({ proxy }) => (proxy.statusOfReads = undefined),
  },
  undecodable: {
    cause: (scene) => scene.each((program) => program.create("invalid", { every: "1d" })),
    advice: /decode/,
    follow: (scene) => scene.each(({ widgets }) => scene.cluster.raw.patch(`${widgets}/invalid`, { every: "24h" })),
  },
  conversion: {
    async cause(scene) {
      const clientConfig = { url: `https://127.0.0.1:${await freePort()}/` };
      const conversion = { strategy: "Webhook", webhook: { clientConfig, conversionReviewVersions: ["v1"] } };
      await reconnectAfter(scene, changeCrd(scene, { conversion }));
    },
    advice: /conversion webhook/,
    follow: (scene) => changeCrd(scene, { conversion: { strategy: "None", webhook: null } }),
  },
  "not-served": {
    cause: (scene) => reconnectAfter(scene, serve(scene, false)),
    advice: /CRD|CustomResourceDefinition/,
    follow: (scene) => serve(scene, true),
  },
  reinstalled: {
    async cause(scene) {
      const { cluster, crd, group } = scene;
      await cluster.raw.delete(crd);
      await eventually("the CRD is deleted", async () => (await cluster.raw.exchange("GET", crd)).status === 404);
      await installWidgets(cluster, group);
      await scene.each((program) => program.create("first"));
    },
    ...RESTART,
  },
  restored: {
    hasOwnCluster: true,
    async prepare({ cluster, name }) {
      await cluster.raw.post("/api/v1/namespaces/default/serviceaccounts", { metadata: { name } });
      await cluster.snapshotEtcd();
      // More versions than the restored cluster reaches during the trial.
      const path = "/api/v1/namespaces/default";
      for (let count = 0; count < 1_000; count += 1)
        await cluster.raw.patch(path, { metadata: { annotations: { count: String(count) } } });
    },
    async cause(scene) {
      await scene.each((program) => program.create("undone"));
      await pause(3_000);
      // An API server that still starts rejects a watch, and client-go then lists by itself.
      const ofGo = [...scene.programs].flatMap(([kind, program]) => (kind.startsWith("go-") ? program : []));
      for (const program of ofGo) program.signal("SIGSTOP");
      await scene.cluster.restoreEtcd();
      await eventually("Widgets are served", () => scene.cluster.raw.get(`/apis/${scene.group}/v1/widgets`));
      for (const program of ofGo) program.signal("SIGCONT");
    },
    ...RESTART,
  },
  "stuck-server": {
    hasOwnCluster: true,
    cause: ({ cluster }) => cluster.delayWatchCache(Infinity),
    advice: /API server/,
    async follow({ cluster }) {
      await cluster.killApiServer();
      cluster.delayWatchCache(0);
      await cluster.startApiServer();
    },
  },
};

export const CONTROLS: Readonly<Record<string, Fault>> = {
  healthy: { cause() {} },
  "no-bookmarks": {
    behindProxy: true,
    cause({ proxy, network }) {
      proxy.allowsBookmarks = false;
      network.cut();
    },
  },
  "never-synced": {
    async cause(scene) {
      await reconnectAfter(scene, scene.revoke());
      await scene.each((program) => scene.start(program));
    },
    ...GRANT,
  },
};
