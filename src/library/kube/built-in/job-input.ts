// Tells apart what Jobs work on. A chart that backs up three sites may name the site only in an environment variable, so
// neither the names nor the labels of its Jobs differ. Their pod templates do, but those are large and may hold passwords,
// so caches keep only a short hash.
import { hash } from "node:crypto";
import { compareText, isRecord, type Json } from "../../base/index.ts";
import { type FieldSpec, map, message, messages, shape, type Shape, string, strings } from "../shape.ts";

/** Three hexadecimal digits. One in 4,096 wrong guesses has the same hash, so it can't confirm a secret. */
const DIGITS = 3;

const untyped = (fields: Readonly<Record<string, FieldSpec>>): Shape<unknown> => shape<Json>(fields);

/** Field numbers: k8s.io/api core/v1 generated.proto. */
const templateShape: Shape<unknown> = untyped({
  spec: message(
    2,
    untyped({
      containers: messages(
        2,
        untyped({
          command: strings(3),
          args: strings(4),
          env: messages(7, untyped({ name: string(1), value: string(2) })),
        }),
      ),
      nodeSelector: map(7),
      nodeName: string(10),
    }),
  ),
});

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
  const input = [
    ...itemsOf(containers).flatMap(inputOf),
    ...Object.entries(fieldsOf(nodeSelector)).toSorted(([a], [b]) => compareText(a, b)),
    ...(nodeName ? [nodeName] : []),
  ];
  return input.length > 0 ? Number.parseInt(hash("sha256", JSON.stringify(input)).slice(0, DIGITS), 16) : undefined;
}

function inputOf(container: unknown): readonly unknown[] {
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
