import { buffer } from "node:stream/consumers";
import { pack } from "tar-stream";
import { ZipFile } from "yazl";

export type Files = Readonly<Record<string, string | Uint8Array>>;

/** `links` has the target of each symbolic link. */
export async function tar(files: Files, links: Readonly<Record<string, string>> = {}): Promise<Buffer> {
  const archive = pack();
  for (const [name, content] of Object.entries(files)) archive.entry({ name }, Buffer.from(content));
  for (const [name, linkname] of Object.entries(links)) archive.entry({ name, type: "symlink", linkname });
  archive.finalize();
  return await buffer(archive as AsyncIterable<Uint8Array>);
}

export async function zip(files: Files, compress = true): Promise<Buffer> {
  const archive = new ZipFile();
  for (const [name, content] of Object.entries(files)) archive.addBuffer(Buffer.from(content), name, { compress });
  archive.end();
  return await buffer(archive.outputStream);
}
