// Plays random failures and repairs to a whole sidecar, while it restarts and loses sight of the cluster.
import * as fc from "fast-check";
import { expect, it } from "vitest";
import { rfc3339 } from "../../src/cluster/findings/index.ts";
import { defineResource, KubeClient, resources } from "../../src/library/kube/index.ts";
import { EmbeddedCluster } from "../../src/testing/index.ts";
import { trials } from "../trials.ts";
import { startSidecar } from "./rig.ts";

const MINUTE = 60_000;
const STATE = { namespace: "default", name: "state" };
const thresholds = ["object-failing", "no-answer"].map((check) => ({ check, ages: { warningMs: 3 * MINUTE } }));

const TYPES = {
  widgets: defineResource({ group: "example.com", version: "v1", kind: "Widget", resource: "widgets" }),
  gadgets: defineResource({ group: "example.org", version: "v1", kind: "Gadget", resource: "gadgets" }),
  certificates: defineResource({
    group: "cert-manager.io",
    version: "v1",
    kind: "Certificate",
    resource: "certificates",
  }),
};

/** How each subject's open problem looks in the metrics, in the JSON of its route, and on the page. */
const SUBJECTS = {
  hook: { metric: /^stalewatch_finding_alert_since.*owner_name="migrate"/m, route: "jobs", text: "migrate" },
  widgets: { metric: /^stalewatch_object_alert_since.*widgets/m, route: "controllers", text: "Widget default/api" },
  certificates: {
    metric: /^stalewatch_object_alert_since.*certificates/m,
    route: "controllers",
    text: "Certificate default/api",
  },
  gadgets: {
    metric: /^stalewatch_controller_finding_since/m,
    route: "controllers",
    text: "Gadget default/api",
  },
};
const NAMES = Object.keys(SUBJECTS);

const subject = fc.constantFrom(...NAMES);
const readType = fc.constantFrom(...Object.keys(TYPES), "jobs");
const action = fc.oneof(
  { weight: 2, arbitrary: fc.record({ act: fc.constant("fail"), name: subject }) },
  { weight: 1, arbitrary: fc.record({ act: fc.constant("repair"), name: subject }) },
  { weight: 2, arbitrary: fc.record({ act: fc.constantFrom("restart", "kill") }) },
  { weight: 1, arbitrary: fc.record({ act: fc.constant("outage") }) },
  { weight: 3, arbitrary: fc.record({ act: fc.constantFrom("break", "forbid"), name: readType }) },
  { weight: 1, arbitrary: fc.record({ act: fc.constant("heal") }) },
);
const story = fc.array(fc.tuple(action, fc.integer({ min: 1, max: 4 })), { minLength: 10, maxLength: 14 });

class World {
  failing = new Set();
  /** The minute at which each subject's problem was first seen open. A repair removes it. */
  opened = new Map();
  minute = 0;
  /** The faults of the API server, each with the minute at which it began and a function that ends it. */
  faults = [];

  constructor(cluster) {
    this.cluster = cluster;
    cluster.objects.create(resources.configMaps, { metadata: STATE });
    for (const [name, type] of Object.entries(TYPES)) {
      cluster.register({ ...type, subresources: ["status"] });
      cluster.objects.create(type, { metadata: { name: "api" }, spec: { size: 0 } });
      if (name !== "gadgets") this.#setReady(name, "True");
    }
  }

  /** Their operator is another client than the one that changes them. */
  reconcileGadgets() {
    const { objects, clock } = this.cluster;
    const body = { status: { observedGeneration: objects.get(TYPES.gadgets, "api").metadata.generation } };
    const client = new KubeClient({ transport: this.cluster.transport(), env: { clock } });
    const options = { subresource: "status", fieldManager: "gadgetd" };
    return client.patch(TYPES.gadgets, { namespace: "default", name: "api" }, { type: "merge", body }, options);
  }

  async start() {
    this.sidecar = await startSidecar(this.cluster, { thresholds, probeIntervalMs: 0, stateConfigMap: STATE });
  }

  #setReady(name, status) {
    const { objects, clock } = this.cluster;
    const observedGeneration = objects.get(TYPES[name], "api").metadata.generation;
    const reason = status === "True" ? "Succeeded" : "SyncFailed";
    const ready = { type: "Ready", status, reason, observedGeneration, lastTransitionTime: rfc3339(clock.now()) };
    objects.patch(TYPES[name], "api", { status: { observedGeneration, conditions: [ready] } });
  }

  /** Helm deletes a hook's Job as soon as it has finished. The sidecar can only know of one that it was able to see. */
  async #runHook(type) {
    const { objects, clock } = this.cluster;
    const metadata = { name: "migrate", annotations: { "helm.sh/hook": "pre-upgrade" } };
    const conditions = [{ type, status: "True", lastTransitionTime: rfc3339(clock.now()) }];
    objects.create(resources.jobs, { metadata, status: { conditions } });
    await this.cluster.settle({ advance: 5_000 });
    objects.delete(resources.jobs, "migrate");
  }

  async fail(name) {
    if (this.failing.has(name)) return;
    this.failing.add(name);
    if (name === "hook") await this.#runHook("Failed");
    if (name === "gadgets") this.cluster.objects.patch(TYPES.gadgets, "api", { spec: { size: this.minute + 1 } });
  }

  async repair(name) {
    if (name === "gadgets" && this.faults.some((fault) => fault.isOutage || fault.name === name)) return;
    this.failing.delete(name);
    this.opened.delete(name);
    if (name === "hook") await this.#runHook("Complete");
    else if (name === "gadgets") await this.reconcileGadgets();
    else this.#setReady(name, "True");
  }

  async restart() {
    await this.sidecar.stop();
    await this.start();
  }

  /** Undoes the last save. What has opened within the last minute may be lost. */
  async kill() {
    const { objects } = this.cluster;
    const { binaryData = null } = objects.get(resources.configMaps, STATE);
    await this.sidecar.stop();
    objects.patch(resources.configMaps, STATE, { binaryData });
    for (const [name, minute] of this.opened) if (this.minute - minute < 2) this.opened.delete(name);
    await this.start();
  }

  outage() {
    // What wasn't saved before an outage is lost with its pod.
    for (const [name, minute] of this.opened) if (this.minute - minute < 2) this.opened.delete(name);
    this.cluster.faults.unreachable(true);
    this.faults.push({ isOutage: true, from: this.minute, stop: () => this.cluster.faults.unreachable(false) });
  }

  break(name) {
    const fault = this.cluster.faults.failRequests({ match: { resource: name }, status: 500 });
    this.cluster.faults.breakWatches(TYPES[name] ?? resources.jobs);
    this.faults.push({ name, from: this.minute, stop: () => fault.stop() });
  }

  forbid(name) {
    const stop = this.cluster.forbid({ resource: name });
    this.cluster.faults.breakWatches(TYPES[name] ?? resources.jobs);
    this.faults.push({ name, isForbidden: true, from: this.minute, stop });
  }

  heal() {
    for (const { stop } of this.faults.splice(0)) stop();
  }

  /** The operators renew the time of a failure at each retry. */
  async pass(minutes) {
    for (let step = 0; step < minutes; step++) {
      for (const name of ["widgets", "certificates"]) if (this.failing.has(name)) this.#setReady(name, "False");
      await this.cluster.settle({ advance: MINUTE });
      this.minute += 1;
      await this.#check();
    }
  }

  async look() {
    const { sidecar } = this;
    const metrics = (await sidecar.get("metrics", "/metrics")).body;
    const page = (await sidecar.get("status", "/")).body;
    const reports = {
      jobs: await sidecar.json("/api/v1/jobs"),
      controllers: await sidecar.json("/api/v1/controllers"),
    };
    return {
      open: NAMES.filter((name) => SUBJECTS[name].metric.test(metrics)),
      isLoaded: /^stalewatch_state_loaded 1/m.test(metrics),
      page,
      conclusions: {
        jobs: reports.jobs.conclusion,
        controllers: reports.controllers.conclusion,
        page: /data-conclusion="(\w+)"/.exec(page)[1],
      },
    };
  }

  async #check() {
    const { open, isLoaded, page, conclusions } = await this.look();
    const when = `in minute ${this.minute}`;
    // Until the state is loaded, the rules keep the alerts.
    if (isLoaded) expect(open, `alerts ${when}`).toEqual(expect.arrayContaining([...this.opened.keys()]));
    const isSaving = !this.faults.some(({ isOutage }) => isOutage);
    for (const name of open)
      if (isSaving && this.failing.has(name) && !this.opened.has(name)) this.opened.set(name, this.minute);
    for (const route of ["jobs", "controllers"]) {
      const hasAlert = open.some((name) => SUBJECTS[name].route === route);
      expect(conclusions[route] === "problem", `${route} ${when}`).toBe(hasAlert);
    }
    for (const name of open) expect(page, when).toContain(SUBJECTS[name].text);
    expect(conclusions.page === "problem", `the page ${when}`).toBe(open.length > 0);
    const isForbidden = (name) => this.faults.some((fault) => fault.isForbidden && fault.name === name);
    const hidesPart = ({ name }) => name === "jobs" || !isForbidden(name);
    if (!isLoaded || this.faults.some(hidesPart)) expect(conclusions.page, `the page ${when}`).not.toBe("fine");
    if (this.faults.some(hidesPart)) expect(conclusions.controllers, `controllers ${when}`).not.toBe("fine");
  }
}

it("an open alert ends only on evidence, and all outputs agree", { timeout: 600_000 }, async () => {
  const property = fc.asyncProperty(fc.subarray(NAMES, { minLength: 2 }), story, async (first, steps) => {
    await using cluster = await EmbeddedCluster.start();
    const world = new World(cluster);
    await world.reconcileGadgets();
    await world.start();
    try {
      await world.pass(1);
      // Most faults only matter to an alert that is already open.
      for (const name of first) await world.fail(name);
      await world.pass(6);
      for (const [{ act, name }, minutes] of steps) {
        await world[act](name);
        await world.pass(minutes);
      }
      world.heal();
      // After an outage, a controller gets time to catch up.
      await cluster.settle({ advance: 8 * MINUTE });
      await world.pass(5);
      const lasting = [...world.failing].filter((name) => name !== "hook");
      expect((await world.look()).open).toEqual(expect.arrayContaining(lasting));
      for (const name of NAMES) await world.repair(name);
      await world.pass(2);
      expect(await world.look()).toMatchObject({
        open: [],
        conclusions: { jobs: "fine", controllers: "fine", page: "fine" },
      });
    } finally {
      await world.sidecar.stop();
    }
  });
  await fc.assert(property, { seed: 1, numRuns: trials({ quick: 8, full: 200 }), endOnFailure: true });
});
