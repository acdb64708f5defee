import { text } from "node:stream/consumers";
import { describe, expect, it } from "vitest";
import { inJson, RunRecorder } from "../../../../src/race/trial/play/recorder.ts";
import { bodyOf } from "../../../../src/race/trial/cluster/streams.ts";
import { sleep, VirtualClock } from "../../../../src/library/base/index.ts";

const CORE = "/api/v1/namespaces/shop";
const PODS = `${CORE}/pods`;
const WATCH = `GET ${PODS}?watch=true`;
const PROTOBUF = "application/vnd.kubernetes.protobuf";
const pod = (name = "a") => ({ metadata: { name, uid: `uid-${name}`, resourceVersion: "7" } });
const delayOf = (lateness, resource = "pods") => ({ lateness, resource, ms: 1_000 });
const responding = (status, response = pod()) => ({ status, chunks: [JSON.stringify(response)] });
const watching = (...types) => ({
  status: 200,
  chunks: types.map((type) => `${JSON.stringify({ type, object: pod() })}\n`),
});

/** The API server takes `gapMs` for each chunk. Time starts at 1000. */
function start(delay?) {
  const clock = new VirtualClock();
  const stop = new AbortController();
  const passed = [];
  const followed = [];
  let next;
  const exchange = (request) => {
    const { status, chunks, gapMs = 100 } = next;
    passed.push(request);
    async function* body() {
      for (const chunk of chunks) {
        if (gapMs > 0) await sleep(clock, gapMs);
        yield* bodyOf(Buffer.from(chunk));
      }
    }
    return Promise.resolve({ status, headers: {}, body: body() });
  };
  const mirror = { follow: ({ resource }) => followed.push(resource) };
  const recorder = new RunRecorder({ exchange }, mirror, delay, clock, stop.signal);
  const begin = async (line, response, { actor = "program", ...more } = {}) => {
    const [method, path] = line.split(" ");
    next = response;
    const request = { method, path, headers: { accept: PROTOBUF }, pool: "requests", ...more };
    const body = await text((await recorder.transportFor(actor).exchange(request)).body);
    return { body, at: clock.monotonic() };
  };
  const send = async (...args) => (await Promise.all([begin(...args), clock.advance(5_000)]))[0];
  return { clock, stop, recorder, passed, followed, begin, send };
}

describe("a write", () => {
  it("is recorded with its times, once the mirror follows its type", async () => {
    const { recorder, followed, send } = start();
    expect(await send(`POST ${PODS}`, responding(201))).toEqual({ body: JSON.stringify(pod()), at: 1_100 });
    const subject = { resource: "pods", name: "a", uid: "uid-a", version: "7" };
    expect(recorder.writes).toEqual([
      { actor: "program", verb: "created", ...subject, sentAt: 1_000, respondedAt: 1_100, deliveredAt: 1_100 },
    ]);
    expect(followed).toEqual(["pods"]);
  });

  it.each([
    [`PATCH ${PODS}/a`, 201, ["created"]],
    [`PATCH ${PODS}/a`, 200, ["changed"]],
    [`PUT ${PODS}/a/status`, 200, ["changed"]],
    [`PUT ${PODS}/a/scale`, 200, ["changed"]],
    [`DELETE ${PODS}/a`, 200, ["deleted"]],
    [`PATCH ${PODS}/a`, 409, []],
    [`GET ${PODS}/a`, 200, []],
    [`POST ${PODS}?dryRun=All`, 201, []],
    [`POST ${PODS}/a/eviction`, 201, []],
    [`POST ${CORE}/events`, 201, []],
    ["POST /apis/events.k8s.io/v1/namespaces/shop/events", 201, []],
    ["POST /apis/coordination.k8s.io/v1/namespaces/shop/leases", 201, []],
    ["POST /other", 201, []],
  ])("%s with %i counts as %j", async (line, status, verbs) => {
    const { recorder, send } = start();
    await send(line, responding(status));
    expect(recorder.writes.map(({ verb }) => verb)).toEqual(verbs);
    expect(recorder.creates).toBe(verbs.includes("created") ? 1 : 0);
  });

  it.each([
    ["a Status", { kind: "Status", details: { name: "b", uid: "uid-b" } }, [{ name: "b", version: undefined }]],
    ["a Status without a UID", { kind: "Status", details: { name: "b" } }, []],
    ["an object with details", { ...pod(), details: { name: "b", uid: "uid-b" } }, [{ name: "a", version: "7" }]],
    ["a list", { metadata: {}, items: [pod("a"), pod("b")] }, [{ name: "a" }, { name: "b" }]],
  ])("that returns %s is one of each object in it", async (_, response, writes) => {
    const { recorder, send } = start();
    await send(`DELETE ${PODS}`, responding(200, response));
    expect(recorder.writes).toMatchObject(writes);
  });

  it("is in progress, and has no response, until the listeners have finished", async () => {
    const { clock, recorder, send } = start();
    const seen = [];
    recorder.onWrite(async ({ name }) => {
      await sleep(clock, 300);
      seen.push([name, recorder.writesInProgress]);
    });
    expect(await send(`POST ${PODS}`, responding(201))).toMatchObject({ at: 1_400 });
    expect([seen, recorder.writesInProgress]).toEqual([[["a", 1]], 0]);
  });

  it.each([
    [delayOf("answers"), "program", 201, 2_100],
    [delayOf("answers"), "program", 409, 1_100],
    [delayOf("answers"), "scenario", 201, 1_100],
    [delayOf("answers", "secrets"), "program", 201, 1_100],
    [delayOf("late"), "program", 201, 1_100],
  ])("with %j by the %s gets its %i at %i", async (delay, actor, status, at) => {
    const { recorder, send } = start(delay);
    expect(await send(`POST ${PODS}`, responding(status), { actor })).toMatchObject({ at });
    expect(recorder.writes).toMatchObject(status === 201 ? [{ actor, respondedAt: 1_100, deliveredAt: at }] : []);
  });

  it("that is not delayed waits for no timer", async () => {
    const { begin } = start();
    expect(await begin(`POST ${PODS}`, { ...responding(201), gapMs: 0 })).toMatchObject({ at: 1_000 });
  });

  it("of the program is held after 500 creates, and rejected at the end of the run", async () => {
    const { clock, stop, recorder, passed, begin, send } = start();
    recorder.creates = 499;
    await send(`POST ${PODS}`, responding(201));
    await send(`POST ${PODS}`, responding(201), { actor: "scenario" });
    const held = begin(`POST ${PODS}`, responding(201));
    await clock.advance(5_000);
    stop.abort(new Error("the run has ended"));
    await expect(held).rejects.toThrow("the run has ended");
    expect([passed.length, recorder.creates]).toEqual([2, 500]);
  });
});

describe("a watch", () => {
  it("records its changes, but no bookmark and no event without an object", async () => {
    const { recorder, passed, send } = start();
    const response = watching("ADDED", "BOOKMARK", "MODIFIED", "DELETED");
    response.chunks.push('{"type":"ADDED"}\n');
    expect(await send(WATCH, response)).toMatchObject({ body: response.chunks.join("") });
    const subject = { resource: "pods", name: "a", uid: "uid-a", version: "7" };
    expect(recorder.events).toEqual([
      { verb: "created", ...subject, arrivedAt: 1_100, deliveredAt: 1_100 },
      { verb: "changed", ...subject, arrivedAt: 1_300, deliveredAt: 1_300 },
      { verb: "deleted", ...subject, arrivedAt: 1_400, deliveredAt: 1_400 },
    ]);
    expect(passed).toMatchObject([{ pool: "watches" }]);
  });

  it.each([
    [WATCH, "program", 200, [["pods", false]]],
    [WATCH, "program", 403, []],
    [WATCH, "scenario", 200, []],
    [`GET ${PODS}`, "program", 200, []],
    ["GET /other?watch=true", "program", 200, []],
  ])("%s by the %s with %i makes %j watched", async (line, actor, status, watched) => {
    const { recorder, send } = start();
    await send(line, { status, chunks: [] }, { actor });
    expect([...recorder.watched]).toEqual(watched);
  });

  it("that resumes is not a further one, and only `noteChangesFromNow` forgets its changes", async () => {
    const { recorder, send } = start();
    await send(WATCH, watching("ADDED"));
    await send(WATCH, watching());
    expect([recorder.watched.get("pods"), recorder.lastWatchAt]).toEqual([true, 1_000]);
    recorder.noteChangesFromNow();
    expect(recorder.watched.get("pods")).toBe(false);
  });

  it.each([
    [delayOf("late"), false, [2_500, 3_000, 3_500, 4_000]],
    [delayOf("late"), true, [1_500, 2_000, 2_500, 3_000]],
    [delayOf("late", "secrets"), false, [1_500, 2_000, 2_500, 3_000]],
    [delayOf("together"), false, [2_500, 2_500, 3_500, 3_500]],
    [delayOf("answers"), false, [1_500, 2_000, 2_500, 3_000]],
  ])("with %j, lifted: %s, delivers at %j", async (delay, isDelayLifted, times) => {
    const { recorder, send } = start(delay);
    recorder.isDelayLifted = isDelayLifted;
    const { at } = await send(WATCH, { ...watching("ADDED", "MODIFIED", "MODIFIED", "DELETED"), gapMs: 500 });
    expect(recorder.events.map(({ deliveredAt }) => deliveredAt)).toEqual(times);
    expect(at).toBe(times.at(-1));
  });
});

describe("a request", () => {
  it.each([
    ["program", 400, [{ status: 400, message: "no" }]],
    ["program", 304, []],
    ["scenario", 400, []],
  ])("of the %s with %i keeps its body, and has the refusals %j", async (actor, status, refusals) => {
    const { recorder, send } = start();
    const { body } = await send(`GET ${PODS}`, responding(status, { message: "no" }), { actor });
    expect(body).toBe('{"message":"no"}');
    expect(recorder.refusals.all).toMatchObject(refusals);
  });

  it.each([
    [`GET ${PODS}`, "program", PROTOBUF],
    [WATCH, "program", "application/json"],
    [`POST ${PODS}/a/eviction`, "program", "application/json"],
    [`POST ${PODS}/a/eviction`, "scenario", PROTOBUF],
    [`POST ${PODS}`, "scenario", "application/json"],
  ])("%s of the %s accepts %s, because the trial reads only JSON", async (line, actor, accept) => {
    const { passed, send } = start();
    await send(line, responding(200), { actor });
    expect(passed).toMatchObject([{ headers: { accept } }]);
  });

  it.each([
    [`${PROTOBUF};as=PartialObjectMetadata,*/*`, "application/json;as=PartialObjectMetadata,*/*"],
    ["application/cbor,application/cbor-seq", "application/json,application/json"],
    [undefined, undefined],
  ])("that accepts %s is changed to %s without compression", (before, accept) => {
    const { headers } = inJson({ headers: { ...(before && { accept: before }), "accept-encoding": "gzip" } });
    expect(headers).toStrictEqual({ ...(accept && { accept }), "accept-encoding": "identity" });
  });

  it("gives the run its headers if it is the first of the program", async () => {
    const { recorder, send } = start();
    for (const [index, actor] of ["scenario", "program", "program"].entries())
      await send("GET /version", responding(200), { actor, headers: { "user-agent": `${actor} ${index}` } });
    expect(recorder.headers).toEqual({ "user-agent": "program 1" });
  });

  it("ends with its own signal, and with that of the run", async () => {
    const { stop, passed, send } = start();
    for (const signal of [AbortSignal.abort(), new AbortController().signal, undefined])
      await send("GET /version", responding(200), { signal });
    expect(passed.map(({ signal }) => signal.aborted)).toEqual([true, false, false]);
    stop.abort();
    expect(passed.map(({ signal }) => signal.aborted)).toEqual([true, true, true]);
  });
});
