import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";

export const SERVICE_ACCOUNT = "/var/run/secrets/kubernetes.io/serviceaccount";

/** Returns the namespace in which this process runs, or undefined without a service account. */
export function podNamespace(folder: string = SERVICE_ACCOUNT): string | undefined {
  const file = join(folder, "namespace");
  return existsSync(file) ? readFileSync(file, "utf8") : undefined;
}
