// Recognizes the values of a run's Secrets in other objects, to which a program may copy them under any name.
import { fieldsAt } from "../../cluster/api.ts";
import type { Mirror } from "../../cluster/mirror.ts";
import { typeName } from "../../cluster/paths.ts";

/** A shorter value is part of too many other texts, so it counts only as a whole. */
const MIN_PART_LENGTH = 4;

/** Returns a test for texts that have a value which a Secret has or once had, plain or in base64. */
export function secretValueTest(mirror: Mirror): (text: string) => boolean {
  const secrets = [...mirror.entries.values()].filter(({ type }) => typeName(type) === "secrets");
  const versions = secrets.flatMap((secret) => secret.versions);
  const encoded = versions.flatMap((version) => Object.values(fieldsAt(version, "data")).map(String));
  const decoded = encoded.map((value) => Buffer.from(value, "base64").toString().trim());
  // Only a real API server moves these into `data`.
  const plain = versions.flatMap((version) => Object.values(fieldsAt(version, "stringData")).map(String));
  const values = [...new Set([...encoded, ...decoded, ...plain])];
  return (text) => values.some((value) => (value.length < MIN_PART_LENGTH ? text === value : text.includes(value)));
}
