import { StalewatchError } from "../../../library/base/index.ts";
import type { Bytes } from "./bytes.ts";

/** Any file may unpack to this much. */
const FREE_BYTES = 512 * 2 ** 20;
/** gzip can reach about 1,000, but only for one byte that repeats. */
const MAX_RATIO = 500;

/** Counts what one file unpacks to, with all the files in it, so that a small file can't keep a command busy for hours. */
export class UnpackedSize {
  readonly #packedBytes: () => number;
  #bytes = 0;

  /** `packedBytes` returns the size of the file, or how much of a pipe has been read. */
  constructor(packedBytes: () => number) {
    this.#packedBytes = packedBytes;
  }

  /** Passes the bytes on until they exceed the limit. */
  async *counted(bytes: Bytes): Bytes {
    for await (const chunk of bytes) {
      this.#bytes += chunk.length;
      this.check();
      yield chunk;
    }
  }

  /** Throws `FILE_UNREADABLE` if the limit has been exceeded. */
  check(): void {
    if (this.#bytes <= Math.max(FREE_BYTES, MAX_RATIO * this.#packedBytes())) return;
    const message = `unpacks to more than ${MAX_RATIO} times its size`;
    throw new StalewatchError("FILE_UNREADABLE", message, "if you trust it, unpack it first");
  }
}
