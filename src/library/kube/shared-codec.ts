import type { Transport } from "../base/index.ts";
import { Codec } from "./wire/codec.ts";

const codecs: WeakMap<Transport, Codec> = new WeakMap();

/** The tables of a codec take a megabyte, so all clients of a transport use the same one. */
export function codecOf(transport: Transport): Codec {
  return codecs.getOrInsertComputed(transport, () => new Codec());
}
