// Tells apart what Jobs work on, and shows what has changed between two runs. A chart that backs up three sites may name
// the site only in an environment variable, so neither the names nor the labels of its Jobs differ. Their pod templates
// do, but those are large and may hold passwords, so caches keep only the images and a few short hashes.
// Node 20 lacks these functions, and importing them by name would keep it from getting as far as the check of its version.
import crypto from "node:crypto";
import zlib from "node:zlib";
import { compareText, isRecord, type Json } from "../../base/index.ts";
import { type FieldSpec, map, message, messages, quantities, shape, type Shape, string, strings } from "../shape.ts";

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
const containerInput = {
  ...containerReferences,
  command: strings(3),
  args: strings(4),
  env: messages(7, untyped({ name: string(1), value: string(2), valueFrom })),
};
const containerShape = untyped({
  ...containerInput,
  image: string(2),
  resources: message(8, untyped({ limits: quantities(1), requests: quantities(2) })),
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
  initContainers: messages(20, untyped(containerInput)),
  volumes: { ...messages(1, volumeShape), inlined: 2 },
  serviceAccountName: string(8),
  affinity: message(18, untyped({ nodeAffinity: message(1, nodeAffinityShape) })),
};
const setupShape = untyped(setup);
const referencesShape = untyped({
  containers: setup.containers,
  initContainers: setup.containers,
  volumes: setup.volumes,
  serviceAccountName: setup.serviceAccountName,
});
const affinityShape = untyped({ affinity: setup.affinity });
const templateShape = untyped({
  spec: message(
    2,
    untyped({
      ...setup,
      containers: messages(2, containerShape),
      initContainers: messages(20, containerShape),
      nodeSelector: map(7),
      nodeName: string(10),
    }),
  ),
});

/** The one rule for words that a program may have made up: they have a digit, or no vowel, or only the letters of a hash. */
export function isMadeUp(word: string): boolean {
  return /\d|^[a-f]*$|^[^aeiouy]*$/i.test(word);
}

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

export function joinInputHashes({ command = 0, setup = 0 }: InputHashes): number {
  return command + HASHES * setup;
}

/** A pod template's images, and a hash of each other part, which is 0 if the part is empty. All include the init containers. */
export interface TemplateParts {
  readonly images: readonly string[];
  /** The commands and arguments, and the literal environment. Both lack passwords, and the dates and IDs that each run may have. */
  readonly command: number;
  readonly environment: number;
  /** The Secrets, ConfigMaps, volumes and service account. */
  readonly references: number;
  readonly resources: number;
  /** The node selector, the node and the required node affinity. */
  readonly node: number;
}

export function splitTemplateDigest(digest: string): TemplateParts {
  const words = digest.split(" ");
  const at = (index: number): number => Number(words[index]) || 0;
  return {
    images: words.slice(5),
    command: at(0),
    environment: at(1),
    references: at(2),
    resources: at(3),
    node: at(4),
  };
}

/** The two fields that replace the pod template with this number. Saved alerts refer to an `inputHash`, so its value must not change. */
export function inputHash(number: number): FieldSpec {
  return summaryField(number, "int", "input");
}

export function templateDigest(number: number): FieldSpec {
  return summaryField(number, "string", "digest");
}

function summaryField(number: number, type: "int" | "string", part: keyof TemplateSummary): FieldSpec {
  return {
    ...message(number, templateShape),
    summary: { from: "template", type, of: (template) => summarize(template)?.[part] },
  };
}

interface TemplateSummary {
  /** Undefined for a pod without any input. The image is left out, because a fix changes it. */
  readonly input: number | undefined;
  /** Undefined without an image. */
  readonly digest: string | undefined;
}

/** The protobuf reader returns the same object for equal templates, such as those of a CronJob's runs. */
const summaries: WeakMap<object, TemplateSummary> = new WeakMap();

function summarize(template: unknown): TemplateSummary | undefined {
  if (!isRecord(template)) return undefined;
  if (!summaries.has(template)) summaries.set(template, summarizeSpec(fieldsOf(template["spec"])));
  return summaries.get(template);
}

function summarizeSpec(spec: Json): TemplateSummary {
  const { containers, initContainers, nodeSelector, nodeName } = spec;
  const main = itemsOf(containers).map(fieldsOf);
  const all = [...main, ...itemsOf(initContainers).map(fieldsOf)];
  const node = [...entriesOf(nodeSelector), ...(nodeName ? [nodeName] : [])];
  const command = [...main.flatMap((container) => [...argumentsOf(container), ...variablesOf(container)]), ...node];
  const images = all.map(({ image }) => image).filter((image) => typeof image === "string" && image !== "");
  const parts = [
    lastingWordsOf(all.flatMap(argumentsOf).join(" ")),
    all.flatMap(variablesOf).map(([name, value]) => lastingWordsOf(`${String(name)}=${String(value)}`)),
    textsOf(referencesShape, spec),
    all.flatMap(({ resources }) => amountsOf(fieldsOf(resources))),
    [...node, ...textsOf(affinityShape, spec)],
  ];
  const hashes = parts.map((part) => (part.length === 0 ? 0 : zlib.crc32(String(part)) % HASHES || 1));
  return {
    input: joinInputHashes({ command: shortHash(command), setup: shortHash(textsOf(setupShape, spec)) }) || undefined,
    digest: images.length > 0 ? [...hashes, ...images].join(" ") : undefined,
  };
}

/** Returns 0 only if there are no parts. */
function shortHash(parts: readonly unknown[]): number {
  if (parts.length === 0) return 0;
  return Number.parseInt(crypto.hash("sha256", JSON.stringify(parts)).slice(0, 3), 16) || 1;
}

/** A value whose name says that it's secret, and the login in a URL. A second hash of those would help to confirm a guess. */
const SECRET = /((?:pass|pwd|secret|token|key)\w{0,20}[ =:])\S+|(:\/\/)[^\s/@]+@/gi;

/** A value with four digits or a suffix from Kubernetes has a date or an ID. Shorter numbers alone name shards and sites. */
const HAS_ID = /^(?:\D*\d){4}|-[b-df-hj-np-tv-xz24-9]{5}\b/;

function lastingWordsOf(text: string): string {
  return text.replaceAll(SECRET, "$1$2").replaceAll(/[^\s=,"]{4,}/g, (value) => {
    if (!HAS_ID.test(value)) return value;
    return String(value.split(/[^a-z\d]+/i).filter((word) => !isMadeUp(word)));
  });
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

function argumentsOf({ command, args }: Json): readonly unknown[] {
  return [...itemsOf(command), ...itemsOf(args)];
}

function variablesOf({ env }: Json): readonly (readonly [name: unknown, value: unknown])[] {
  return itemsOf(env)
    .map(fieldsOf)
    .flatMap(({ name, value }) => (value ? [[name, value] as const] : []));
}

function amountsOf({ limits, requests }: Json): readonly unknown[] {
  const amounts = [entriesOf(limits), entriesOf(requests)];
  return amounts.some(({ length }) => length > 0) ? amounts : [];
}

function entriesOf(value: unknown): readonly unknown[] {
  return isRecord(value) ? Object.entries(value).sort(([a], [b]) => compareText(a, b)) : [];
}

/** A template from a file may have any form, and that must not make its Job unreadable. */
function fieldsOf(value: unknown): Json {
  return isRecord(value) ? value : {};
}

function itemsOf(value: unknown): readonly unknown[] {
  return Array.isArray(value) ? value : [];
}
