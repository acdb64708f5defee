// The script through which `go test -exec` starts each test binary. `go test` buffers the output of several packages, so the script copies
// it to a file as it is printed. It also tells the stand-in which package starts an API server.
import { chmodSync, closeSync, openSync, readdirSync, readSync } from "node:fs";
import { join } from "node:path";
import { StringDecoder } from "node:string_decoder";
import type { Scratch } from "../local/index.ts";

/** Begins the output of a wrapped binary in that of the command, so that it is not read twice. */
export const WRAPPER_NOTICE = "stalewatch race reads the output of this package";

/** `go run` also takes -exec. The script becomes the binary, which so keeps its signals and its exit code. A copy begins with the folder. */
const SCRIPT = `#!/bin/sh
case "$1" in *.test) ;; *) exec "$@" ;; esac
case "$*" in *" -test.list"*) exec "$@" ;; esac
[ -z "$RACE_TEST_FOLDER" ] && copy=$(mktemp "$(dirname "$0")/output.XXXXXX") && mkfifo "$copy.pipe" || exec "$@"
RACE_TEST_FOLDER=$(pwd -P)
export RACE_TEST_FOLDER
pwd -P >"$copy"
echo '${WRAPPER_NOTICE}'
tee -a "$copy" <"$copy.pipe" &
exec "$@" >"$copy.pipe" 2>&1
`;
const COPY_NAME = /^output\.\w+$/;
const CHUNK_BYTES = 64 * 1_024;

type LineListener = (line: string, at: number) => void;

interface OutputCopy {
  readonly file: number;
  readonly decoder: StringDecoder;
  /** The last line, until its end arrives. */
  rest: string;
  listener?: LineListener;
}

export class TestWrapper implements Disposable {
  readonly path: string;
  readonly #folder: string;
  readonly #onBinary: (folder: string) => LineListener;
  readonly #copies: Map<string, OutputCopy> = new Map();
  readonly #chunk: Buffer = Buffer.alloc(CHUNK_BYTES);

  constructor(scratch: Scratch, onBinary: (folder: string) => LineListener) {
    this.#folder = scratch.path;
    this.#onBinary = onBinary;
    this.path = scratch.write("run-test", SCRIPT);
    chmodSync(this.path, 0o700);
  }

  /** Passes on the lines that were printed since the last call. */
  read(now: () => number): void {
    for (const name of readdirSync(this.#folder).filter((one) => COPY_NAME.test(one))) {
      const copy = this.#copies.getOrInsertComputed(name, () => ({
        file: openSync(join(this.#folder, name), "r"),
        decoder: new StringDecoder(),
        rest: "",
      }));
      for (let bytes = CHUNK_BYTES; bytes === CHUNK_BYTES;) {
        bytes = readSync(copy.file, this.#chunk);
        this.#add(copy, copy.decoder.write(this.#chunk.subarray(0, bytes)), now());
      }
    }
  }

  [Symbol.dispose](): void {
    for (const { file } of this.#copies.values()) closeSync(file);
  }

  #add(copy: OutputCopy, text: string, at: number): void {
    const lines = (copy.rest + text).split("\n");
    copy.rest = (lines.pop() ?? "").slice(0, CHUNK_BYTES);
    for (const line of lines) {
      if (copy.listener) copy.listener(line, at);
      else copy.listener = this.#onBinary(line);
    }
  }
}
