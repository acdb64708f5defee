// Splits a watch stream into frames, one per event, and defines the errors that decoding can throw.
//
// Network chunks don't line up with events: one may hold three events and the first half of a fourth. The three are
// returned as views into the chunk, without copying. The half is copied, and kept until the rest arrives. A
// `DecodeError` costs one object, whereas a `StreamError` ends the watch.

/** A range of bytes in a larger buffer. Do not change the buffer or keep a reference to it. */
export interface Span {
  readonly bytes: Buffer;
  readonly start: number;
  readonly end: number;
}

/**
 * Thrown, also by `Resource.read`, for a complete object that can't be decoded. Callers outside kube/ get an
 * `UndecodableObject`.
 */
export class DecodeError extends Error {
  override readonly name: string = "DecodeError";
}

/** Returns why an object cannot be decoded. Rethrows all other errors. */
export function whyUndecodable(thrown: unknown): string {
  if (!(thrown instanceof DecodeError)) throw thrown;
  return thrown.message;
}

/** Returns undefined if `decode` throws `DecodeError`. */
export function tryDecode<R>(decode: () => R): R | undefined {
  try {
    return decode();
  } catch (thrown) {
    if (thrown instanceof DecodeError) return undefined;
    throw thrown;
  }
}

/** Thrown if the rest of a watch stream is unusable. Callers outside kube/ get an `ApiError` with the same reason. */
export class StreamError extends Error {
  override readonly name: string = "StreamError";
  readonly reason: "BrokenFrame" | "FrameTooLarge";

  constructor(reason: "BrokenFrame" | "FrameTooLarge", message: string) {
    super(message);
    this.reason = reason;
  }
}

/** Far above the size of any object: etcd accepts 1.5 MiB by default. */
export const FRAME_LIMIT: number = 64 * 2 ** 20;

/** Splits a watch stream into frames: one per event. Frames are valid until the next call of `push`. */
interface Frames {
  /** Returns the frames that end in this chunk. Throws `StreamError`; the stream is unusable after that. */
  push(chunk: Uint8Array): Span[];
  /** Number of bytes of the incomplete last frame. */
  readonly pending: number;
}

const HEADER_SIZE = 4;

/** Frames of a protobuf stream: a 32-bit big-endian length, then the event. */
export class LengthFrames implements Frames {
  readonly #partial: PartialFrame = new PartialFrame();
  /** Size of the partial frame, or of its header until that is complete. */
  #expectedSize = HEADER_SIZE;

  get pending(): number {
    return this.#partial.size;
  }

  push(chunk: Uint8Array): Span[] {
    const frames: Span[] = [];
    const bytes = bufferOf(chunk);
    let at = 0;
    while (this.#partial.size > 0 && at < bytes.length) {
      at = this.#partial.add(bytes, at, this.#expectedSize);
      if (this.#partial.size === this.#expectedSize) this.#complete(frames);
    }
    while (bytes.length - at >= HEADER_SIZE) {
      const size = frameSizeAt(bytes, at);
      if (bytes.length - at < size) break;
      frames.push({ bytes, start: at + HEADER_SIZE, end: at + size });
      at += size;
    }
    if (at < bytes.length) {
      this.#expectedSize = bytes.length - at < HEADER_SIZE ? HEADER_SIZE : frameSizeAt(bytes, at);
      this.#partial.add(bytes, at, this.#expectedSize);
    }
    return frames;
  }

  /**
   * Call this when the partial frame reaches its expected size, which completes either its header or the whole frame.
   */
  #complete(frames: Span[]): void {
    const bytes = this.#partial.bytes();
    this.#expectedSize = frameSizeAt(bytes, 0);
    if (bytes.length < this.#expectedSize) return;
    frames.push({ bytes, start: HEADER_SIZE, end: bytes.length });
    this.#partial.clear();
  }
}

const NEWLINE = 10;

/** Frames of a JSON stream: one per line. Skips empty lines. */
export class LineFrames implements Frames {
  readonly #partial: PartialFrame = new PartialFrame();

  get pending(): number {
    return this.#partial.size;
  }

  push(chunk: Uint8Array): Span[] {
    const frames: Span[] = [];
    const fresh = bufferOf(chunk);
    let at = 0;
    for (let end = fresh.indexOf(NEWLINE); end >= 0; end = fresh.indexOf(NEWLINE, at)) {
      if (this.#partial.size > 0) {
        this.#partial.add(fresh, at, this.#partial.size + end - at);
        const bytes = this.#partial.bytes();
        frames.push({ bytes, start: 0, end: bytes.length });
        this.#partial.clear();
      } else if (end > at) {
        frames.push({ bytes: fresh, start: at, end });
      }
      at = end + 1;
    }
    if (at < fresh.length) {
      this.#partial.add(fresh, at, Number.POSITIVE_INFINITY);
      checkSize(this.#partial.size);
    }
    return frames;
  }
}

/** Collects a frame that spans several chunks. Copies its bytes, because the next chunk may overwrite them. */
export class PartialFrame {
  #parts: Buffer[] = [];
  size = 0;

  /** Adds bytes from `at` until the frame has `expectedSize` bytes. Returns the position after the last one. */
  add(bytes: Buffer, at: number, expectedSize: number): number {
    const end = Math.min(bytes.length, at + expectedSize - this.size);
    if (end > at) this.#parts.push(Buffer.copyBytesFrom(bytes, at, end - at));
    this.size += end - at;
    return end;
  }

  bytes(): Buffer {
    if (this.#parts.length !== 1) this.#parts = [Buffer.concat(this.#parts, this.size)];
    return this.#parts[0] as Buffer;
  }

  clear(): void {
    this.#parts = [];
    this.size = 0;
  }
}

function frameSizeAt(bytes: Buffer, at: number): number {
  const size = HEADER_SIZE + bytes.readUInt32BE(at);
  checkSize(size);
  return size;
}

function checkSize(size: number): void {
  if (size <= FRAME_LIMIT) return;
  throw new StreamError("FrameTooLarge", `event has ${size} bytes or more, but the limit is ${FRAME_LIMIT}`);
}

export function bufferOf(chunk: Uint8Array): Buffer {
  return Buffer.from(chunk.buffer, chunk.byteOffset, chunk.byteLength);
}
