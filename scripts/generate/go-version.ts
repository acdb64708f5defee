import { readFileSync } from "node:fs";

/** Returns the Go file by which a copy of the module knows its release. */
export function goVersionFile(): string {
  const { version } = JSON.parse(readFileSync("package.json", "utf8")) as { version: string };
  return `// SPDX-License-Identifier: Apache-2.0

package telemetry

// Version is the release of Stalewatch that this module belongs to.
const Version = "${version}"
`;
}
