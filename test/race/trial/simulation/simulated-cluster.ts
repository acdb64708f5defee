// The simulation of a trial on an embedded API server, in virtual time.
import { expect, onTestFinished } from "vitest";
import { Api } from "../../../../src/race/trial/cluster/api.ts";
import { Mirror } from "../../../../src/race/trial/cluster/mirror.ts";
import { parsePath } from "../../../../src/race/trial/cluster/paths.ts";
import { RunRecorder } from "../../../../src/race/trial/play/recorder.ts";
import { simulate, withNamespaceDefaults } from "../../../../src/race/trial/simulation/index.ts";
import { VirtualClock } from "../../../../src/library/base/index.ts";
import { openEmbedded } from "../../../../src/testing/index.ts";

export const CORE = "/api/v1/namespaces/default";
export const PODS = `${CORE}/pods`;
export const MAPS = `${CORE}/configmaps`;
export const APPS = "/apis/apps/v1/namespaces/default";
export const JOBS = "/apis/batch/v1/namespaces/default/jobs";
export const containers = [{ name: "main", image: "a" }];
export const labels = { app: "web" };
export const NEW_IMAGE = { spec: { template: { spec: { containers: [{ name: "main", image: "b" }] } } } };

export const pod = (name, spec = {}, metadata = {}) => ({
  metadata: { name, ...metadata },
  spec: { containers, ...spec },
});
export const workload = (spec = {}) => ({
  metadata: { name: "web" },
  spec: { selector: { matchLabels: labels }, template: { metadata: { labels }, spec: { containers } }, ...spec },
});
export const ownedBy = ({ apiVersion, kind, metadata: { name, uid } }, blockOwnerDeletion = true) => ({
  ownerReferences: [{ apiVersion, kind, name, uid, blockOwnerDeletion }],
});

export async function start(options = {}) {
  const clock = new VirtualClock();
  const stop = new AbortController();
  const cluster = await openEmbedded([], clock);
  const api = new Api(withNamespaceDefaults(new Api(cluster.transport, clock, stop.signal)), clock, stop.signal);
  const mirror = new Mirror(api, undefined, stop.signal);
  const recorder = new RunRecorder(api.transport, mirror, undefined, clock, stop.signal);
  const program = new Api(recorder.transportFor("program"), clock, stop.signal);
  simulate(api, mirror, { clock, signal: stop.signal, managedTypes: new Set(), ...options });
  onTestFinished(async () => {
    const { failure } = mirror;
    stop.abort();
    await cluster[Symbol.asyncDispose]();
    expect(failure).toBeUndefined();
  });
  const send = async (method, path, body?, waitMs = 3_000) => {
    const response = program.require(method, path, body);
    await clock.advance(waitMs);
    return await response;
  };
  const get = (path) => send("GET", path, undefined, 0);
  const names = async (path) => (await get(path)).items.map(({ metadata }) => metadata.name);
  const life = (path) => {
    const { resource, name } = parsePath(path);
    return [...mirror.entries.values()].find((it) => it.type.resource === resource && it.object.metadata.name === name);
  };
  const history = { mirror, writes: recorder.writes, events: recorder.events, shortLives: [], namespace: "default" };
  return { send, get, names, life, history, program };
}

export const NOW = "2026-01-01T00:00:00Z";
export const JOB = { metadata: { name: "a" }, spec: { template: { spec: { containers, restartPolicy: "Never" } } } };
export const conditionsOf = ({ conditions }) => conditions.map(({ type, status }) => `${type}=${status}`);
