import { type ExchangeResponse, isRecord, oneLine } from "../base/index.ts";
import { type ApiError, invalidResponse, statusError, type Subject } from "./errors.ts";
import type { Codec, Raw } from "./wire/codec.ts";
import { FRAME_LIMIT } from "./wire/frames.ts";
import { openUnknown, PROTOBUF } from "./wire/protobuf-envelope.ts";

/** Longer error bodies are pages of a proxy. */
const MAX_ERROR_BODY = 1 << 20;
/** What the API server says if it serves no type of a group: in a Status since 1.38, and in plain text before. We use client-go's words. */
const NO_GROUP = "404 page not found";
const CHECK_ADDRESS = "check the address of the API server and any proxy in front of it";

/** Converts a response with a status other than 2xx into an error. */
export async function responseError(response: ExchangeResponse, subject: Subject, codec: Codec): Promise<ApiError> {
  const bytes = await readBody(response.body, MAX_ERROR_BODY);
  const raw = statusIn(response, bytes);
  const status = raw ? codec.status(raw) : { message: describePage(bytes) };
  const reworded = status.message === NO_GROUP && { message: "the server could not find the requested resource" };
  return statusError({ ...status, ...reworded }, subject, {
    code: response.status,
    retryAfterMs: retryAfterOf(response),
  });
}

/** Finds the Status object in JSON or protobuf. Returns undefined for a proxy's page. */
function statusIn(response: ExchangeResponse, bytes: Buffer): Raw | undefined {
  try {
    if (isProtobuf(response)) return openUnknown({ bytes, start: 0, end: bytes.length });
    const json: unknown = isJson(response) ? JSON.parse(bytes.toString()) : undefined;
    return isRecord(json) && json["kind"] === "Status" ? { json } : undefined;
  } catch {
    return undefined; // The error quotes the response instead.
  }
}

/** Parses the body of a 2xx response. Throws an `InvalidResponse` error if it is not complete JSON. */
export async function readJson(response: ExchangeResponse, subject: Subject): Promise<unknown> {
  await requireJson(response, subject);
  const bytes = await readBody(response.body, FRAME_LIMIT + 1);
  if (bytes.length > FRAME_LIMIT) {
    throw invalidResponse(subject, `more than ${FRAME_LIMIT >> 20} MiB`, CHECK_ADDRESS);
  }
  try {
    return JSON.parse(bytes.toString());
  } catch {
    // The parser's error is not the cause, because it quotes the body, which may contain a token.
    throw invalidResponse(subject, `incomplete or invalid JSON (${bytes.length} bytes)`);
  }
}

/** Throws an `InvalidResponse` error if the response is not JSON, for example because a proxy sent it. */
export async function requireJson(response: ExchangeResponse, subject: Subject): Promise<void> {
  if (isJson(response)) return;
  const type = oneLine(response.headers["content-type"] ?? "no Content-Type");
  const start = startOf(await readBody(response.body, MAX_ERROR_BODY));
  throw invalidResponse(subject, `expected JSON, but got ${type} (${start})`, CHECK_ADDRESS);
}

/** Reads a body, or at least its first `limit` bytes. */
export async function readBody(body: AsyncIterable<Uint8Array>, limit: number): Promise<Buffer> {
  const parts: Uint8Array[] = [];
  let size = 0;
  for await (const part of body) {
    parts.push(Buffer.from(part)); // see `readIntervalMs`
    size += part.length;
    if (size >= limit) break;
  }
  return Buffer.concat(parts);
}

export function isProtobuf(response: ExchangeResponse): boolean {
  return response.headers["content-type"]?.startsWith(PROTOBUF) ?? false;
}

function isJson(response: ExchangeResponse): boolean {
  return /^application\/(?:[^;]*\+)?json\b/i.test(response.headers["content-type"] ?? "");
}

function describePage(bytes: Buffer): string {
  const text = bytes.toString().trim();
  return text === "" || text === NO_GROUP ? text : startOf(bytes);
}

function startOf(bytes: Buffer): string {
  return `"${oneLine(bytes.toString("utf8", 0, 80)).trim()}"`;
}

/** The API server sends seconds, never a date. */
function retryAfterOf(response: ExchangeResponse): number | undefined {
  const header = response.headers["retry-after"];
  return header !== undefined && /^\d{1,6}$/.test(header) ? Number(header) * 1_000 : undefined;
}
