// Tells apart what Jobs work on. A chart that backs up three sites may name the site only in an environment variable, so
// neither the names nor the labels of its Jobs differ. Their pod templates do, but those are large and may hold passwords,
// so caches keep only two short hashes, in one number.
import { createHash } from "node:crypto";
import { compareText, isRecord, type Json } from "../../base/index.ts";
import { type FieldSpec, map, message, messages, shape, type Shape, string, strings } from "../shape.ts";

/** One in 4,096 wrong guesses has the same hash, so it can't confirm a secret. */
const HASHES = 4_096;

const untyped = (fields: Readonly<Record<string, FieldSpec>>): Shape<unknown> => shape<Json>(fields);

/** JSON has the fields of this message in its parent. */
const INLINED = "localObjectReference";

// Field numbers: k8s.io/api core/v1 generated.proto.
const named = { [INLINED]: message(1, untyped({ name: string(1) })) };
const keyShape = untyped({ ...named, key: string(2) });
const valueFrom = message(3, untyped({ configMapKeyRef: message(3, keyShape), secretKeyRef: message(4, keyShape) }));
const containerReferences = {
  env: messages(7, untyped({ valueFrom })),
  envFrom: messages(19, untyped({ configMapRef: message(2, untyped(named)), secretRef: message(3, untyped(named)) })),
  volumeMounts: messages(9, untyped({ subPath: string(4) })),
};
const containerShape = untyped({
  ...containerReferences,
  command: strings(3),
  args: strings(4),
  env: messages(7, untyped({ name: string(1), value: string(2), valueFrom })),
});
const volumeShape = untyped({
  hostPath: message(1, untyped({ path: string(1) })),
  secret: message(6, untyped({ secretName: string(1) })),
  nfs: message(7, untyped({ server: string(1), path: string(2) })),
  persistentVolumeClaim: message(10, untyped({ claimName: string(1) })),
  configMap: message(19, untyped(named)),
});
const valuesShape = untyped({ values: strings(3) });
const termShape = untyped({ matchExpressions: messages(1, valuesShape), matchFields: messages(2, valuesShape) });
const nodeAffinityShape = untyped({
  requiredDuringSchedulingIgnoredDuringExecution: message(1, untyped({ nodeSelectorTerms: messages(1, termShape) })),
});
const setup = {
  containers: messages(2, untyped(containerReferences)),
  initContainers: messages(20, containerShape),
  volumes: { ...messages(1, volumeShape), inlined: 2 },
  serviceAccountName: string(8),
  affinity: message(18, untyped({ nodeAffinity: message(1, nodeAffinityShape) })),
};
const setupShape = untyped(setup);
const templateShape = untyped({
  spec: message(
    2,
    untyped({ ...setup, containers: messages(2, containerShape), nodeSelector: map(7), nodeName: string(10) }),
  ),
});

/** The two halves of an `inputHash`. They are separate because either one may be new in each run, while the other names the subject. */
export interface InputHashes {
  /** The containers' commands, arguments and literal environment, and the pod's node selector and node. */
  readonly command: number | undefined;
  /** The objects and paths that the pod refers to, its node affinity, and its init containers. */
  readonly setup: number | undefined;
}

export function splitInputHash(both: number = 0): InputHashes {
  return { command: both % HASHES || undefined, setup: Math.floor(both / HASHES) || undefined };
}

/** The field that replaces the pod template with this number. */
export function inputHash(number: number): FieldSpec {
  return { ...message(number, templateShape), summary: { from: "template", of: hashInput } };
}

/** The protobuf reader returns the same object for equal templates, such as those of a CronJob's runs. */
const hashes: WeakMap<object, number | undefined> = new WeakMap();

function hashInput(template: unknown): number | undefined {
  if (!isRecord(template)) return undefined;
  if (!hashes.has(template)) hashes.set(template, hashSpec(template["spec"]));
  return hashes.get(template);
}

/** Returns undefined for a pod without any input. The image is left out, because a fix changes it. */
function hashSpec(spec: unknown): number | undefined {
  const { containers, nodeSelector, nodeName } = fieldsOf(spec);
  const command = [
    ...itemsOf(containers).flatMap(commandOf),
    ...Object.entries(fieldsOf(nodeSelector)).toSorted(([a], [b]) => compareText(a, b)),
    ...(nodeName ? [nodeName] : []),
  ];
  return shortHash(command) + HASHES * shortHash(textsOf(setupShape, spec)) || undefined;
}

/** Returns 0 only if there are no parts. */
function shortHash(parts: readonly unknown[]): number {
  if (parts.length === 0) return 0;
  // Importing `hash` instead would keep Node 20 from getting as far as the check of its version.
  return Number.parseInt(createHash("sha256").update(JSON.stringify(parts)).digest("hex").slice(0, 3), 16) || 1;
}

/** Returns the values of the shape's fields that aren't empty, in the order of the shape. */
function textsOf({ fields }: Shape<unknown>, parent: unknown): readonly unknown[] {
  if (!isRecord(parent)) return [];
  return fields.flatMap(({ name, repeated, shape: nested }) => {
    const value = parent[name] ?? (name === INLINED ? parent : undefined);
    if (!value) return [];
    const items = repeated ? itemsOf(value) : [value];
    return nested ? items.flatMap((item) => textsOf(nested, item)) : items;
  });
}

function commandOf(container: unknown): readonly unknown[] {
  const { command, args, env } = fieldsOf(container);
  const literals = itemsOf(env)
    .map(fieldsOf)
    .flatMap(({ name, value }) => (value ? [[name, value]] : []));
  return [...itemsOf(command), ...itemsOf(args), ...literals];
}

/** A template from a file may have any form, and that must not make its Job unreadable. */
function fieldsOf(value: unknown): Json {
  return isRecord(value) ? value : {};
}

function itemsOf(value: unknown): readonly unknown[] {
  return Array.isArray(value) ? value : [];
}
