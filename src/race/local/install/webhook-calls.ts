// Routes the API server's webhook calls to the local program, and holds the samples back until the webhooks respond.
//
// Suppose that an operator starts watching a few seconds before it serves its validating webhook. A sample applied in
// between would be rejected, so `firstSilent` is polled until a TLS handshake succeeds. If that hasn't happened after
// 15 s, we look for a cause that waiting can't fix, and work around it. That finding lasts for the whole trial, so
// later runs don't wait again.
import { type Clock, type Json, recordsIn } from "../../../library/base/index.ts";
import {
  type ApiType,
  type DirectAccess,
  NODE_ADDRESS,
  type NotTried,
  notTriedIfAny,
  pathOf,
} from "../../trial/index.ts";
import { DEFINITIONS } from "../custom-types.ts";
import { type Address, LOOPBACK, NO_ROUTE } from "../service-router.ts";
import { shakeHands } from "./handshake.ts";
import type { Installation } from "./installation.ts";
import { liveObjects, namespaceOf, readName, valueAt } from "./objects.ts";
import {
  addressOf,
  authorityOf,
  changeWebhooks,
  type LocalTarget,
  localTarget,
  servicesOf,
  trusting,
  type Webhook,
  webhooksIn,
} from "./webhooks.ts";

/** How long the first run waits for a webhook before it suspects that the program won't serve it. */
const SERVE_WAIT_MS = 15_000;
/** Where the API server asks for the log of a pod. */
const KUBELET_PORT = 10_250;

const ADMISSION = { group: "admissionregistration.k8s.io", version: "v1" };
export const MUTATING: ApiType = { ...ADMISSION, resource: "mutatingwebhookconfigurations" };
const CONFIGURATION_TYPES: Readonly<Record<string, ApiType>> = {
  MutatingWebhookConfiguration: MUTATING,
  ValidatingWebhookConfiguration: { ...ADMISSION, resource: "validatingwebhookconfigurations" },
};

/**
 * What a run found out about a webhook. `foreign`: another container serves it, so we remove it. `untrusted`: another
 * component would set its caBundle, so we do. `unserved`: the program registered it but doesn't respond, so we stop
 * waiting.
 */
export type WebhookFinding = "answers" | "foreign" | "untrusted" | "unserved";

export class WebhookCalls {
  readonly #installation: Installation;
  readonly #direct: DirectAccess;
  readonly #findings: Map<string, WebhookFinding>;
  readonly #clock: Clock;
  /** Why each webhook was left out, by name. */
  readonly #leftOut: Map<string, string> = new Map();
  readonly #unrouted: Set<string> = new Set();
  /** When this run first had to diagnose a silent webhook. All webhooks share this one wait. */
  #silentSince: number | undefined;

  /** All runs of a trial share `findings`. The mirror must watch Services. */
  constructor(installation: Installation, direct: DirectAccess, findings: Map<string, WebhookFinding>, clock: Clock) {
    this.#installation = installation;
    this.#direct = direct;
    this.#findings = findings;
    this.#clock = clock;
  }

  get notTried(): readonly NotTried[] {
    const byReason = Map.groupBy(this.#leftOut, ([, reason]) => reason);
    return [
      ...[...byReason].flatMap(([reason, entries]) =>
        notTriedIfAny("calling the webhook", [...new Map(entries).keys()], reason),
      ),
      ...notTriedIfAny("calling the webhook at", [...this.#unrouted], "no Service routes it to the controller"),
    ];
  }

  /** The API server calls a Service by its name, or since Kubernetes 1.37 by its IP address. */
  route(called: Address): Address | string {
    // The node has the address of the Service `kubernetes`.
    if (called.host === NODE_ADDRESS && called.port === KUBELET_PORT) return "the simulated node has no kubelet";
    const services = this.#services();
    const service = services.find((each) => valueAt(each, "spec", "clusterIP") === called.host);
    const host = service ? `${readName(service)}.${namespaceOf(service, "")}.svc` : called.host;
    // A webhook with a URL is called as it would be without a proxy.
    if (!host.endsWith(".svc")) return called;
    const target = localTarget({ ...called, host }, services, this.#installation.workload);
    if (!target) this.#unrouted.add(`${host}:${called.port}`);
    return target ? { host: LOOPBACK, port: target.port } : NO_ROUTE;
  }

  /** Returns the first webhook of the program that the API server could not call, with the reason. */
  async firstSilent(): Promise<string | undefined> {
    for (const [path, object] of await this.#objectsWithWebhooks()) {
      const changes = new Map<string, Json | undefined>();
      let silent: string | undefined;
      for (const webhook of webhooksIn(object)) {
        const text = await this.#examine(webhook, changes);
        silent ??= text;
      }
      const change = ({ name, clientConfig }: Webhook): Json | undefined =>
        changes.has(name) ? changes.get(name) : clientConfig;
      // After a conflict with the program, the next call tries again.
      if (changes.size > 0) await this.#direct.api.send("PUT", path, changeWebhooks(object, change));
      if (silent !== undefined) return silent;
    }
    return undefined;
  }

  /**
   * Returns why the samples must wait for this webhook, if they must. Puts a new `clientConfig` into `changes`, or
   * undefined to remove the webhook.
   */
  async #examine(webhook: Webhook, changes: Map<string, Json | undefined>): Promise<string | undefined> {
    const { name } = webhook;
    const address = addressOf(webhook);
    const target = localTarget(address, this.#services(), this.#installation.workload);
    if (!address || !target) return undefined;
    const { problem, certificate } = await shakeHands(target.port, address.host, authorityOf(webhook));
    if (problem === undefined) {
      this.#findings.set(name, this.#findings.get(name) ?? "answers");
      return undefined;
    }
    const finding = this.#findings.get(name) ?? this.#diagnose(webhook, target, certificate);
    if (finding) this.#findings.set(name, finding);
    if (finding === "unserved") {
      this.#leftOut.set(name, `the controller registered it, but does not respond on port ${target.port} (${problem})`);
      return undefined;
    }
    if (finding === "foreign") {
      const others = this.#otherContainers(target).join(" or ");
      this.#leftOut.set(name, `the controller does not listen on port ${target.port}, which may belong to ${others}`);
      changes.set(name, undefined);
    }
    if (finding === "untrusted" && certificate) changes.set(name, trusting(webhook, certificate));
    return `the webhook ${name} on port ${target.port} (${problem})`;
  }

  /** Returns undefined while only waiting can help. */
  #diagnose(webhook: Webhook, target: LocalTarget, served: string | undefined): WebhookFinding | undefined {
    this.#silentSince ??= this.#clock.monotonic();
    if (this.#clock.monotonic() - this.#silentSince < SERVE_WAIT_MS) return undefined;
    const { types, objects, certificate } = this.#installation;
    if (![...types, ...objects].flatMap(webhooksIn).some(({ name }) => name === webhook.name)) return "unserved";
    if (served) return [undefined, certificate].includes(authorityOf(webhook)) ? "untrusted" : undefined;
    return !target.isDeclared && this.#otherContainers(target).length > 0 ? "foreign" : undefined;
  }

  #otherContainers({ service }: LocalTarget): readonly string[] {
    const selected = this.#installation.others.filter((other) => servicesOf([service], other).size > 0);
    return selected.map(({ title }) => title);
  }

  #services(): readonly Json[] {
    return liveObjects(this.#direct.mirror, "Service");
  }

  /** Reads them again each time, because the program may register webhooks, and write their caBundle. */
  async #objectsWithWebhooks(): Promise<ReadonlyMap<string, Json>> {
    const { api, mirror } = this.#direct;
    const found = new Map<string, Json>();
    for (const [kind, type] of Object.entries(CONFIGURATION_TYPES)) {
      const { body } = await api.send("GET", pathOf(type));
      const typeFields = { apiVersion: body["apiVersion"], kind };
      for (const item of recordsIn(body["items"]))
        found.set(pathOf(type, undefined, readName(item)), { ...typeFields, ...item });
    }
    const types = [...this.#installation.types, ...liveObjects(mirror, "CustomResourceDefinition")];
    for (const name of new Set(types.filter(isConverted).map(readName))) {
      const path = `${DEFINITIONS}/${encodeURIComponent(name)}`;
      found.set(path, (await api.send("GET", path)).body);
    }
    return found;
  }
}

/**
 * Whether the CRD needs its conversion webhook. With only one version it doesn't, and the webhook may never get a
 * caBundle.
 */
export function isConverted(type: Json): boolean {
  return webhooksIn(type).length > 0 && recordsIn(valueAt(type, "spec", "versions")).length > 1;
}
