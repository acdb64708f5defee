// A small operator without the library, with one fault for each kind of race. Each Team has ConfigMaps as its children.
import { Api } from "../../src/race/trial/index.ts";
import { EventReader } from "../../src/race/trial/cluster/streams.ts";
import { sleep } from "../../src/library/base/index.ts";

export const TEAMS = { group: "example.com", version: "v1", kind: "Team", resource: "teams", subresources: ["status"] };
export const RED = { apiVersion: "example.com/v1", kind: "Team", metadata: { name: "red" }, spec: { size: 2 } };
export const TEAM_PATH = "/apis/example.com/v1/namespaces/default/teams";

/** `define` gets the tools of one run, and returns its `reconcile`, and optionally `onChild`, `onTeam` and `onlySpec`. */
export function programOf(define, isCorrect, childType = "configmaps") {
  const childPath = `/api/v1/namespaces/default/${childType}`;
  return async ({ cluster, env, signal }) => {
    const api = new Api(cluster.transport, env.clock, signal);
    const teams = new Map();
    const cached = new Map();
    const waiting = new Set();
    const send = async (...request) => {
      const { status, body } = await api.send(...request);
      return status < 300 ? body : undefined;
    };
    const all = async () => (isCorrect ? (await send("GET", childPath)).items : [...cached.values()]);
    const create = ({ metadata: { name: team, uid } }, name, fields = {}) => {
      const ownerReferences = [{ apiVersion: "example.com/v1", kind: "Team", name: team, uid }];
      const naming = name ? { name } : { generateName: `${team}-` };
      return send("POST", childPath, { metadata: { ...naming, labels: { team }, ownerReferences }, ...fields });
    };
    let tail = Promise.resolve();
    const enqueue = (name) => {
      if (waiting.has(name)) return;
      waiting.add(name);
      const work = async () => {
        await sleep(env.clock, 100, signal);
        waiting.delete(name);
        if (teams.has(name)) await reconcile(teams.get(name));
      };
      tail = tail.then(work).catch(() => {});
    };
    const { reconcile, onChild, onTeam, onlySpec } = define({
      isCorrect,
      env,
      teams,
      cached,
      enqueue,
      all,
      create,
      own: async (team) => (await all()).filter(({ metadata }) => metadata.labels.team === team.metadata.name),
      patch: (name, body) => send("PATCH", `${childPath}/${name}`, body),
      read: ({ metadata }) => send("GET", `${TEAM_PATH}/${metadata.name}`),
      setStatus: ({ metadata }, status) => send("PATCH", `${TEAM_PATH}/${metadata.name}/status`, { status }),
    });
    const watch = async (path, cache, onEvent) => {
      const request = { method: "GET", path: `${path}?watch=true`, headers: {}, pool: "watches", signal };
      const reader = new EventReader();
      for await (const chunk of (await cluster.transport.exchange(request)).body) {
        for (const { type, object } of reader.read(chunk)) {
          const old = cache.get(object.metadata.name);
          if (type === "DELETED") cache.delete(object.metadata.name);
          else cache.set(object.metadata.name, object);
          onEvent?.(type, object, old);
        }
      }
    };
    await Promise.all([
      watch(childPath, cached, onChild),
      watch(TEAM_PATH, teams, (_, team, old) => {
        onTeam?.(team);
        if (!onlySpec || old?.metadata.generation !== team.metadata.generation) enqueue(team.metadata.name);
      }),
    ]);
  };
}

const randomText = ({ random }) => Array.from({ length: 20 }, () => Math.floor(random() * 36).toString(36)).join("");

const fill =
  ({ own, create }) =>
  async (team) => {
    for (let count = (await own(team)).length; count < team.spec.size; count++) await create(team);
  };

function awaitingChildren({ cached, create, enqueue }, endsAtDeletion, remembersDeletion) {
  const awaited = new Map();
  const deleted = new Set();
  return {
    onChild(type, { metadata }) {
      if (type === "DELETED" && endsAtDeletion) awaited.delete(metadata.uid);
      if (type === "DELETED" && remembersDeletion) deleted.add(metadata.uid);
      enqueue(metadata.labels.team);
    },
    async reconcile(team) {
      const own = [...cached.values()].filter(({ metadata }) => metadata.labels.team === team.metadata.name);
      for (const { metadata } of own) awaited.delete(metadata.uid);
      const coming = [...awaited.values()].filter((owner) => owner === team.metadata.uid).length;
      for (let count = own.length + coming; count < team.spec.size; count++) {
        const { uid } = (await create(team)).metadata;
        if (!deleted.has(uid)) awaited.set(uid, team.metadata.uid);
      }
    },
  };
}

export const FAULTS = {
  /** Gives each Team the lowest seat that is free in its cache. */
  seat: ({ all, own, create }) => ({
    async reconcile(team) {
      if ((await own(team)).length > 0) return;
      const taken = new Set((await all()).map(({ data }) => data.seat));
      const seat = ["1", "2", "3"].find((one) => !taken.has(one));
      await create(team, `${team.metadata.name}-seat`, { data: { seat } });
    },
  }),

  /** Sets a new password whenever its cache lacks the child. */
  password: ({ own, create, patch, env }) => ({
    async reconcile(team) {
      if ((await own(team)).length > 0) return;
      const name = `${team.metadata.name}-login`;
      const data = { password: btoa(randomText(env)) };
      if (!(await create(team, name, { data }))) await patch(name, { data });
    },
  }),

  /** Only the reconcile that creates a child marks it, and only if its cache has the child. */
  marker: ({ own, create, patch, env }) => ({
    async reconcile(team) {
      if (!(await create(team, team.metadata.name))) return;
      await sleep(env.clock, 50);
      if ((await own(team)).length > 0)
        await patch(team.metadata.name, { metadata: { annotations: { createdAt: "now" } } });
    },
  }),

  /** Omits a write of the status if the cached one is equal. */
  skip({ isCorrect, create, read, setStatus, enqueue }) {
    const seen = new Set();
    return {
      onlySpec: true,
      async reconcile(team) {
        const pending = seen.has(team.metadata.uid) ? 0 : team.spec.size;
        seen.add(team.metadata.uid);
        await create(team, team.metadata.name);
        const known = isCorrect ? await read(team) : team;
        if (pending !== (known.status?.pending ?? 0)) await setStatus(team, { pending });
        if (pending > 0) enqueue(team.metadata.name);
      },
    };
  },

  /** Counts its cache, but ignores an update that keeps the generation. */
  generation: (tools) => ({ onlySpec: true, reconcile: fill(tools) }),

  /** Waits for a child that it has created until a reconcile sees it. */
  lost: (tools) => awaitingChildren(tools, tools.isCorrect, true),

  /** Waits for a child that was deleted before the response to its create has come. */
  overtaken: (tools) => awaitingChildren(tools, true, tools.isCorrect),

  /** Stores the response to its write in the cache, over a newer event. */
  writeback: ({ isCorrect, teams, create, setStatus }) => ({
    async reconcile(team) {
      const { name, generation } = team.metadata;
      if (team.status?.observedGeneration === generation) return;
      for (let index = 0; index < team.spec.size; index++) await create(team, `${name}-${index}`);
      const response = await setStatus(team, { observedGeneration: generation });
      if (response && !isCorrect) teams.set(name, response);
    },
  }),
};
