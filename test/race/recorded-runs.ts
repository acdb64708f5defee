// Builders for the records of runs, from which a trial decides everything.
export const STEP = { position: 0, name: "a.yaml" };
export const LATER_STEP = { position: 1, name: "the deletion" };

/** A write of the program that gets its response immediately. */
export function write(verb, resource, more = {}) {
  const { sentAt = 0, respondedAt = sentAt, name = "a" } = more;
  return { actor: "program", verb, resource, name, uid: name, sentAt, respondedAt, deliveredAt: respondedAt, ...more };
}

export function created(resource, name = "a") {
  return { kind: "created", resource, name, write: write("created", resource, { name }) };
}

/** A fact at the end of the first step. */
export function state(kind, more = {}) {
  return { kind, resource: "pods", name: "a", step: STEP, ...more };
}

export function times(count, item) {
  return Array.from({ length: count }, () => structuredClone(item));
}

export function watching(...types) {
  return new Map(types.map((type) => [type, true]));
}

/** By default, a baseline run of the samples, in which the program watches pods and creates one. */
export function record(more = {}) {
  const { facts = [created("pods")] } = more;
  return {
    plan: { scene: { name: "samples" }, purpose: "baseline" },
    facts,
    finishedSteps: [0, 1],
    writes: facts.flatMap((fact) => fact.write ?? []),
    conflicts: [],
    events: [],
    refusals: [],
    watched: watching("pods"),
    headers: {},
    durations: [3_000],
    stepEnds: [],
    samples: [],
    waitedMs: 0,
    notTried: [],
    log: [],
    output: [],
    ...more,
  };
}

/** A run in which the program has sent no request. */
export const FAILED_START = {
  facts: [],
  watched: new Map(),
  headers: undefined,
  problem: { kind: "silent", limitMs: 30_000 },
};
