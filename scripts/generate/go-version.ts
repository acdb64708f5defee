import { readFileSync } from "node:fs";

/** Returns go/stalewatch/version.go, by which a copy of the package knows its release. */
export function goVersionFile(): string {
  const { version } = JSON.parse(readFileSync("package.json", "utf8")) as { version: string };
  return `// SPDX-License-Identifier: Apache-2.0

package stalewatch

// Version is the release of Stalewatch that this package belongs to. The metric stalewatch_go_package_info has it too.
const Version = "${version}"
`;
}
