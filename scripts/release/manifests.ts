// Adds the manifest for krew and the checksums to the files of a release: node scripts/release/manifests.ts DIR REPOSITORY_URL.
import { existsSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { stringify } from "yaml";
import { archiveName, fail, type Platform, sha256, version } from "./files.ts";

/** Node does not support single executables for macOS on x64. */
const PLATFORMS: readonly Platform[] = [
  { os: "linux", arch: "amd64" },
  { os: "linux", arch: "arm64" },
  { os: "darwin", arch: "arm64" },
];
const CHECKSUMS = "checksums.txt";

const [folder = "", homepage = "", ...others] = process.argv.slice(2);
if (!URL.canParse(homepage) || others.length > 0) fail("invalid arguments: pass DIR REPOSITORY_URL", 2);
const missing = PLATFORMS.map(archiveName).filter((name) => !existsSync(join(folder, name)));
if (missing.length > 0) fail(`${folder} lacks ${missing.join(", ")}: run npm run executable on each platform`);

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
    platforms: PLATFORMS.map((platform) => ({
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
