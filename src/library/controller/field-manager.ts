import { StalewatchError } from "../base/index.ts";
import type { Patch } from "../kube/index.ts";

/** The limit of the API server. */
const MAX_BYTES = 128;

function isFieldManager(name: unknown): name is string {
  return typeof name === "string" && /^(?:[^\p{C}\p{Z}]| )+$/u.test(name) && Buffer.byteLength(name) <= MAX_BYTES;
}

/** Throws `BAD_MANAGER`. */
export function requireFieldManager(name: unknown): void {
  if (name === undefined || isFieldManager(name)) return;
  throw new StalewatchError(
    "BAD_MANAGER",
    `the Manager's fieldManager option is invalid: ${JSON.stringify(name)}`,
    `pass 1 to ${MAX_BYTES} printable characters, such as the name of your Deployment`,
  );
}

/** What the field manager of a write is chosen from. */
export interface FieldManagerNames {
  readonly controller: string;
  /** The option of the Manager. */
  readonly fieldManager?: string | undefined;
}

/**
 * The field manager of a write that names none. Undefined leaves it to the client. A raw apply patch must keep the client's: under another
 * name, it would conflict with the fields that the client's name already owns in the cluster, and could not remove them.
 */
export function defaultFieldManager(names: FieldManagerNames, patch?: Patch): string | undefined {
  const { controller, fieldManager } = names;
  if (fieldManager !== undefined) return fieldManager;
  return patch?.type !== "apply" && isFieldManager(controller) ? controller : undefined;
}
