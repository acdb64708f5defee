import type { Clock } from "../../library/base/index.ts";
import { StatusError } from "../errors.ts";
import type { ServedResource } from "../storage/served-resource.ts";
import type { Codec } from "./codec.ts";
import { jsonCodec, jsonMetadataCodec, TableCodec } from "./json-codec.ts";
import { protobufCodec, protobufMetadataCodec } from "./protobuf-codec.ts";

const JSON_TYPE = "application/json";
const PROTOBUF_TYPE = "application/vnd.kubernetes.protobuf";
const METADATA_FORMS = new Set(["PartialObjectMetadata", "PartialObjectMetadataList"]);

interface MediaRange {
  readonly type: string;
  readonly parameters: Readonly<Record<string, string>>;
}

function parseRange(range: string): MediaRange {
  const [type = "", ...parameters] = range.split(";").map((part) => part.trim());
  return { type, parameters: Object.fromEntries(parameters.map((parameter) => parameter.split("=", 2))) };
}

/** Returns a codec for the first media type that the client accepts and the resource type supports. Throws 406 if there is none. */
export function negotiate(
  accept: string | undefined,
  resource: ServedResource,
  clock: Clock,
  query?: URLSearchParams,
): Codec {
  if (!accept) return jsonCodec;
  for (const range of accept.split(",").map(parseRange)) {
    const codec = codecFor(range, resource, clock, query);
    if (codec) return codec;
  }
  const offered = [JSON_TYPE, ...(resource.shape ? [PROTOBUF_TYPE] : [])].join(", ");
  throw new StatusError(406, "NotAcceptable", `only the following media types are accepted: ${offered}`);
}

function codecFor(
  { type, parameters }: MediaRange,
  resource: ServedResource,
  clock: Clock,
  query: URLSearchParams | undefined,
): Codec | undefined {
  const { as, g, v } = parameters;
  const isProtobuf = type === PROTOBUF_TYPE;
  if (!isProtobuf && type !== JSON_TYPE && type !== "application/*" && type !== "*/*") return undefined;
  if (as === undefined) {
    if (isProtobuf) return resource.shape && protobufCodec;
    return jsonCodec;
  }
  if (g !== "meta.k8s.io" || v !== "v1") return undefined;
  if (METADATA_FORMS.has(as)) return isProtobuf ? protobufMetadataCodec : jsonMetadataCodec;
  return as === "Table" && !isProtobuf ? new TableCodec(clock, query?.get("includeObject") !== "None") : undefined;
}
