import { existsSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { stringify } from "yaml";
import { archiveName, type Platform, sha256, version } from "./files.ts";

/** Node does not support single executables for macOS on x64. */
const PLATFORMS: readonly Platform[] = [
  { os: "linux", arch: "amd64" },
  { os: "linux", arch: "arm64" },
  { os: "darwin", arch: "arm64" },
];
const CHECKSUMS = "checksums.txt";

/**
 * Adds the krew manifest and the checksums to the files of a release. Returns the archives that are missing, because a platform that
 * fails to build must not block the release.
 */
export function writeManifests(folder: string, homepage: string): readonly string[] {
  const built = PLATFORMS.filter((platform) => existsSync(join(folder, archiveName(platform))));
  const checksumOf = (name: string): string => sha256(readFileSync(join(folder, name)));
  const plugin = {
    apiVersion: "krew.googlecontainertools.github.com/v1alpha2",
    kind: "Plugin",
    metadata: { name: "stalewatch" },
    spec: {
      version: `v${version}`,
      homepage,
      shortDescription: "Find stuck Jobs and stopped controllers",
      description:
        "Lists Jobs and CronJobs that are stuck or have failed, and controllers\nthat have stopped, with the cause and the next step.\nIt changes nothing in the cluster and never reads Secrets.\n",
      platforms: built.map((platform) => ({
        selector: { matchLabels: platform },
        uri: `${homepage}/releases/download/v${version}/${archiveName(platform)}`,
        sha256: checksumOf(archiveName(platform)),
        bin: "stalewatch",
      })),
    },
  };
  writeFileSync(join(folder, "krew.yaml"), stringify(plugin));
  const names = readdirSync(folder).filter((name) => name !== CHECKSUMS);
  writeFileSync(join(folder, CHECKSUMS), names.map((name) => `${checksumOf(name)}  ${name}\n`).join(""));
  return PLATFORMS.filter((platform) => !built.includes(platform)).map(archiveName);
}
