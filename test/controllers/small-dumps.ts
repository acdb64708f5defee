// Dumps of a few objects, each written in one line. Times are durations before the dump, such as "10m".
import { Readable } from "node:stream";
import { expect } from "vitest";
import type { ControllersReport, ControllerView } from "../../src/controllers/index.ts";
import type { Profile } from "../../src/cluster/profiles/index.ts";
import { parseDuration } from "../../src/library/base/index.ts";
import { controllersInFiles } from "../reports/reports.ts";

export const NOW = Date.parse("2026-03-10T12:00:00Z");

const timeAt = (ms: number): string => `${new Date(ms).toISOString().slice(0, 19)}Z`;
export const ago = (duration: string): string => timeAt(NOW - parseDuration(duration));
export const ahead = (duration: string): string => timeAt(NOW + parseDuration(duration));

export interface Shape {
  readonly created?: string;
  /** The last write of the spec. Defaults to `created`. */
  readonly changed?: string;
  /** The last write of the status. Defaults to `created`. */
  readonly written?: string;
  /** The field manager of the status. */
  readonly manager?: string;
  readonly generation?: number;
  readonly metadata?: object;
  readonly spec?: object;
  readonly status?: object | undefined;
}

type Maker = (name: string, shape?: Shape) => object;

export function maker(apiVersion: string, kind: string, defaults: Shape = {}): Maker {
  return (name, shape = {}) => {
    const all = { ...defaults, ...shape };
    const { created = "72h", changed = created, written = created, manager = "manager", generation = 1, status } = all;
    const ofSpec = { manager: "kubectl", time: ago(changed), fieldsV1: { "f:spec": {} } };
    const ofStatus = { manager, time: ago(written), subresource: "status", fieldsV1: { "f:status": {} } };
    const metadata = {
      name,
      namespace: "shop",
      uid: `${kind}-${name}`,
      generation,
      creationTimestamp: ago(created),
      managedFields: status ? [ofSpec, ofStatus] : [ofSpec],
      ...defaults.metadata,
      ...shape.metadata,
    };
    return { apiVersion, kind, metadata, spec: { ...defaults.spec, ...shape.spec }, status };
  };
}

export function condition(type: string, status: string, since = "72h", reason = "Reconciled"): object {
  return { type, status, reason, lastTransitionTime: ago(since) };
}

export const READY: object = { observedGeneration: 1, conditions: [condition("Ready", "True")] };

/** No profile knows this type. */
export const widget: Maker = maker("example.com/v1", "Widget", { status: READY });
export const WIDGETS = "widgets.example.com";

export const kustomization: Maker = maker("kustomize.toolkit.fluxcd.io/v1", "Kustomization", {
  manager: "kustomize-controller",
  status: READY,
});

export const certificate: Maker = maker("cert-manager.io/v1", "Certificate", {
  manager: "cert-manager-certificates-readiness",
  status: { conditions: [{ ...condition("Ready", "True"), observedGeneration: 1 }] },
});

/** The second generation. The default status has acknowledged only the first. */
export const changed = (since: string): Shape => ({ generation: 2, changed: since });

/** The second generation, acknowledged at once. */
export function reconciled(since: string): Shape {
  return { ...changed(since), written: since, status: { ...READY, observedGeneration: 2 } };
}

/** A deletion raises the generation. */
export function deleted(since: string, ...finalizers: readonly string[]): Shape {
  return { generation: 2, metadata: { deletionTimestamp: ago(since), finalizers } };
}

interface DeploymentShape {
  readonly namespace?: string;
  readonly replicas?: number;
  /** Since when it has had no ready pod. */
  readonly down?: string | undefined;
  /** The ServiceAccount of its pods. Defaults to its name. */
  readonly account?: string;
  readonly metadata?: object;
}

export function deployment(name: string, shape: DeploymentShape = {}): object {
  const { namespace = "ops", replicas = 1, down, account = name, metadata } = shape;
  const conditions = [condition("Available", down === undefined ? "True" : "False", down)];
  return maker("apps/v1", "Deployment")(name, {
    manager: "kube-controller-manager",
    metadata: { namespace, uid: `${namespace}-${name}`, ...metadata },
    spec: {
      replicas,
      selector: { matchLabels: { app: name } },
      template: { spec: { serviceAccountName: account } },
    },
    status: { observedGeneration: 1, readyReplicas: down === undefined ? replicas : 0, conditions },
  });
}

/** A StatefulSet of this Widget, with two ready pods. */
export function workloadOf(owner: string, shape: Shape = {}): object {
  const reference = { apiVersion: "example.com/v1", kind: "Widget", name: owner, uid: `Widget-${owner}` };
  return maker("apps/v1", "StatefulSet", {
    manager: "kube-controller-manager",
    metadata: { ownerReferences: [reference] },
    spec: { replicas: 2 },
    status: { observedGeneration: 1, replicas: 2, readyReplicas: 2 },
  })(`pods-of-${owner}`, shape);
}

/** An Event about the Widget shop/a, unless the fields say otherwise. */
export function event(fields: object, namespace = "shop"): object {
  const involvedObject = { apiVersion: "example.com/v1", kind: "Widget", namespace: "shop", name: "a" };
  return { apiVersion: "v1", kind: "Event", metadata: { name: "e", namespace, uid: "e" }, involvedObject, ...fields };
}

/** The identity that controller-runtime gives to a pod of this Deployment. */
export const podOf = (name: string): string => `${name}-6f8d9c7b5-x2x4z_0b6c1f0e-52f1-4c3a-9d57-3e1f6a7b8c9d`;

/** `key` is NAMESPACE/NAME. */
export function lease(key: string, holderIdentity: string, renewed: string): object {
  const [namespace, name] = key.split("/");
  const [acquireTime, renewTime] = [ago("240h"), ago(renewed)].map((time) => time.replace("Z", ".000000Z"));
  return {
    apiVersion: "coordination.k8s.io/v1",
    kind: "Lease",
    metadata: { name, namespace, uid: key, creationTimestamp: ago("240h") },
    spec: { holderIdentity, leaseDurationSeconds: 15, acquireTime, renewTime },
  };
}

/** A Deployment and its Lease. */
export function program(name: string, leaseName: string, renewed = "2s"): readonly object[] {
  return [deployment(name), lease(`ops/${leaseName}`, podOf(name), renewed)];
}

export const widgetOperator = (renewed?: string): readonly object[] =>
  program("widget-operator", "86f835c3.example.com", renewed);

/** Takes the name of a controller of Flux. */
export const flux = (name: string, renewed?: string): readonly object[] =>
  program(name, `${name}-leader-election`, renewed);

export const certManager = (): readonly object[] => program("cert-manager", "cert-manager-controller");

export async function reportOf(
  items: readonly object[],
  profiles: readonly Profile[] = [],
): Promise<ControllersReport> {
  const stdin = Readable.from([Buffer.from(JSON.stringify({ apiVersion: "v1", kind: "List", items }))]);
  const report = await controllersInFiles({ paths: ["-"], stdin, now: NOW, at: NOW, profiles, limit: 10 });
  // A report that lacks required data has no right to be quiet.
  expect(report.unread.filter(({ required }) => required)).toEqual([]);
  return report;
}

export function widgetRow({ controllers }: ControllersReport): ControllerView | undefined {
  return controllers.find(({ resources }) => resources.includes(WIDGETS));
}

export const QUIET = "quiet";

/** Returns the severity that a row's waits get: that of its finding, or that of the objects if they're the ones to alert. */
export function severityIn({ failingObjects }: ControllersReport, row: ControllerView | undefined): string | undefined {
  const isOwn = ({ name }: { readonly name: string }): boolean =>
    row?.waitingObjects.some((one) => one.name === name) === true;
  return (row?.status === "info" && failingObjects.find(isOwn)?.state) || row?.status;
}

/** All findings, each as `SEVERITY REASON` or `SEVERITY REASON (CAUSE)`. diagnoses/blame.test.ts covers who is told. */
export function verdictIn(report: ControllersReport): string {
  const texts = report.controllers.flatMap((row) => {
    const { severity, reason, cause } = row.finding ?? {};
    return reason
      ? `${severity === "info" ? severityIn(report, row) : severity} ${reason}${cause ? ` (${cause})` : ""}`
      : [];
  });
  return texts.join(", ") || QUIET;
}

export async function verdictOf(items: readonly object[]): Promise<string> {
  return verdictIn(await reportOf(items));
}
