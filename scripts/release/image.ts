// Builds the image of the Dockerfile without Docker: npm run image -- FILE.tar writes an archive, and npm run image -- REGISTRY/NAME[:TAG]
// pushes it with crane. It is for the architecture of this machine, whose C and C++ libraries it contains.
import { spawnSync } from "node:child_process";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { gzipSync } from "node:zlib";
import { configOf } from "./dockerfile.ts";
import { fail, root, run, sha256, thisPlatform, typedPath, version, workFolder } from "./files.ts";

interface Descriptor {
  readonly mediaType: string;
  readonly digest: string;
  readonly size: number;
}

const OCI = "application/vnd.oci.image";
/** The registry is required, so that a mistyped file name is not sent to a default one. */
const REFERENCE = /^(?:localhost|[\w-]+(?:\.[\w-]+)+|[\w.-]+:\d+)(?:\/[a-z\d][a-z\d._-]*)+(:\w[\w.-]*)?$/;
/** The same files give the same digest. */
const TAR_FLAGS: readonly string[] = ["--sort=name", "--mtime=@0", "--owner=0", "--group=0", "--numeric-owner"];

const [target = "", ...others] = process.argv.slice(2);
const isArchive = target.endsWith(".tar");
const reference = REFERENCE.exec(target);
if (others.length > 0 || !(isArchive || reference))
  fail("no destination: use npm run image -- FILE.tar, or npm run image -- REGISTRY/NAME[:TAG]", 2);
if (process.platform !== "linux")
  fail("the image needs the libraries of Linux: run this on Linux, or use docker build");
if (!isArchive && spawnSync("crane", ["version"]).error)
  fail("crane is not in PATH: install it from conda-forge or go-containerregistry, or write a FILE.tar");

const work = workFolder();
const layout = join(work, "layout");
run(process.execPath, "scripts/build.ts");
run("scripts/image-root.sh", join(work, "root"));
run("tar", ...TAR_FLAGS, "-cf", join(work, "layer"), "-C", join(work, "root"), ".");
writeLayout(readFileSync(join(work, "layer")));
if (isArchive) {
  const file = typedPath(target);
  mkdirSync(dirname(file), { recursive: true });
  run("tar", ...TAR_FLAGS, "-cf", file, "-C", layout, "manifest.json", "blobs");
  console.log(`Created ${file} with the image stalewatch:${version}`);
} else {
  const tagged = reference?.[1] ? target : `${target}:${version}`;
  run("crane", "push", layout, tagged);
  console.log(`Pushed ${tagged}`);
}

/** Writes an OCI image layout for crane, and the manifest.json of an archive as `docker save` writes it. */
function writeLayout(files: Buffer): void {
  mkdirSync(join(layout, "blobs/sha256"), { recursive: true });
  const layer = addBlob("layer.v1.tar+gzip", gzipSync(files));
  const settings = {
    architecture: thisPlatform.arch,
    os: thisPlatform.os,
    config: {
      ...configOf(readFileSync(join(root, "Dockerfile"), "utf8")),
      Labels: { "org.opencontainers.image.revision": readFileSync(join(root, "dist/commit"), "utf8").trim() },
    },
    rootfs: { type: "layers", diff_ids: [`sha256:${sha256(files)}`] },
  };
  const config = addBlob("config.v1+json", JSON.stringify(settings));
  const image = { schemaVersion: 2, mediaType: `${OCI}.manifest.v1+json`, config, layers: [layer] };
  const manifest = addBlob("manifest.v1+json", JSON.stringify(image));
  const contents = {
    "oci-layout": { imageLayoutVersion: "1.0.0" },
    "index.json": { schemaVersion: 2, manifests: [manifest] },
    "manifest.json": [{ Config: pathOf(config), RepoTags: [`stalewatch:${version}`], Layers: [pathOf(layer)] }],
  };
  for (const [name, json] of Object.entries(contents)) writeFileSync(join(layout, name), JSON.stringify(json));
}

function addBlob(type: string, data: Buffer | string): Descriptor {
  const descriptor = { mediaType: `${OCI}.${type}`, digest: `sha256:${sha256(data)}`, size: Buffer.byteLength(data) };
  writeFileSync(join(layout, pathOf(descriptor)), data);
  return descriptor;
}

function pathOf({ digest }: Descriptor): string {
  return `blobs/${digest.replace(":", "/")}`;
}
