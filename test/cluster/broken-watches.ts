import type { Transport } from "../../src/library/base/index.ts";

interface WireEvent {
  readonly type: string;
  readonly object: { readonly metadata?: { readonly labels?: Readonly<Record<string, string>> } };
}

/** Makes watches send JSON, in which each changed object with the label `broken=yes` has a number as its `spec`. */
export function breakLabelledObjects(transport: Transport): Transport {
  return {
    exchange: async (request) => {
      const isCache = request.path.includes("watch=true") && !(request.headers["accept"] ?? "").includes("Partial");
      if (!isCache) return await transport.exchange(request);
      const headers = { ...request.headers, accept: "application/json" };
      const response = await transport.exchange({ ...request, headers });
      return response.status === 200 ? { ...response, body: brokenEvents(response.body) } : response;
    },
    close: () => transport.close(),
  };
}

async function* brokenEvents(body: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  const decoder = new TextDecoder();
  let rest = "";
  for await (const chunk of body) {
    const lines = (rest + decoder.decode(chunk, { stream: true })).split("\n");
    rest = lines.pop() ?? "";
    for (const line of lines) {
      const { type, object } = JSON.parse(line) as WireEvent;
      const isBroken = type === "MODIFIED" && object.metadata?.labels?.["broken"] === "yes";
      yield Buffer.from(`${JSON.stringify({ type, object: isBroken ? { ...object, spec: 7 } : object })}\n`);
    }
  }
}
