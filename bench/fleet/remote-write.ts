// Encodes series for Prometheus's remote write protocol, which loads hours of history far faster than any text format.
import type { FleetSeries } from "./series.ts";

/** The wire types of protobuf. */
const VARINT = 0;
const DOUBLE = 1;
const BYTES = 2;

/** The NaN with which Prometheus marks the end of a series. */
const STALE_MARKER = 0x7f_f0_00_00_00_00_00_02n;

function varint(number: number): number[] {
  return number < 128 ? [number] : [(number % 128) + 128, ...varint(Math.floor(number / 128))];
}

function tag(field: number, wireType: number): number {
  return field * 8 + wireType;
}

function nested(field: number, ...parts: readonly Uint8Array[]): Buffer {
  const length = parts.reduce((sum, part) => sum + part.length, 0);
  return Buffer.concat([Buffer.from([tag(field, BYTES), ...varint(length)]), ...parts]);
}

/** A Snappy block that consists of one literal, so it isn't compressed at all. */
function uncompressed(bytes: Buffer): Buffer<ArrayBuffer> {
  const literal = Buffer.from([63 << 2, 0, 0, 0, 0]);
  literal.writeUInt32LE(bytes.length - 1, 1);
  return Buffer.concat([Buffer.from(varint(bytes.length)), literal, bytes]);
}

/** Sends the values that series have at fixed times. */
export class RemoteWriter {
  readonly #url: string;
  /** For each time, its distance from the end in seconds, and an encoded sample whose value is still to be filled in. */
  readonly #samples: readonly (readonly [number, Buffer])[];

  /** `offsets` are seconds from `endSeconds`, in ascending order. */
  constructor(url: string, endSeconds: number, offsets: readonly number[]) {
    this.#url = url;
    this.#samples = offsets.map((offset) => {
      const time = Buffer.from([tag(2, VARINT), ...varint((endSeconds + offset) * 1_000)]);
      return [offset, nested(2, Buffer.from([tag(1, DOUBLE)]), Buffer.alloc(8), time)];
    });
  }

  async write(all: readonly FleetSeries[]): Promise<void> {
    if (all.length === 0) return;
    const request = Buffer.concat(all.map((series) => this.#encode(series)));
    const headers = { "content-encoding": "snappy", "content-type": "application/x-protobuf" };
    const response = await fetch(`${this.#url}/api/v1/write`, { method: "POST", headers, body: uncompressed(request) });
    if (!response.ok) throw new Error(`Prometheus rejected the fleet's series: ${await response.text()}`);
  }

  #encode({ labels, at }: FleetSeries): Buffer {
    const names = Object.keys(labels).toSorted();
    const parts = names.map((name) =>
      nested(1, nested(1, Buffer.from(name)), nested(2, Buffer.from(labels[name] ?? ""))),
    );
    const valueOffset = 3;
    let wasPresent = false;
    for (const [offset, sample] of this.#samples) {
      const value = at(offset);
      if (value === undefined && !wasPresent) continue;
      if (value === undefined) sample.writeBigUInt64LE(STALE_MARKER, valueOffset);
      else sample.writeDoubleLE(value, valueOffset);
      wasPresent = value !== undefined;
      parts.push(sample);
    }
    return nested(1, ...parts);
  }
}
