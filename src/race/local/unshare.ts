import { spawnSync } from "node:child_process";
import { tmpdir } from "node:os";
import type { EnvVars } from "./variables.ts";

/** Tried in this order. Root doesn't need a user namespace, and would lose access to other users' files in one. */
const WAYS_TO_UNSHARE: readonly (readonly string[])[] = [
  ["unshare", "--mount"],
  ["unshare", "--mount", "--map-root-user"],
];

/** Returns the words that run a command in a mount namespace of its own, or undefined if the system does not allow that. */
export function findUnshare(env: EnvVars): readonly string[] | undefined {
  const probe = ["sh", "-c", 'mount --no-mtab --rbind "$0" "$0" && unshare --root=/ --wd=/ true', tmpdir()];
  return WAYS_TO_UNSHARE.find(([name = "", ...flags]) => spawnSync(name, [...flags, ...probe], { env }).status === 0);
}
