import { once } from "node:events";
import type { IncomingMessage } from "node:http";
import { get } from "node:https";
import { text } from "node:stream/consumers";
import { describe, expect, it } from "vitest";
import { ApiProxy } from "../../../src/race/local/proxy.ts";
import { bodyOf } from "../../../src/race/trial/index.ts";
import { selfSignedPair } from "../../../src/library/server/index.ts";

const WATCH = "/api/v1/pods?allowWatchBookmarks=true&resourceVersion=4&timeoutSeconds=600&watch=true";
const EVENT = '{"type":"BOOKMARK"}\n';
const TOKEN = { authorization: "Bearer right" };
const WEBSOCKET = {
  connection: "Upgrade",
  upgrade: "websocket",
  "sec-websocket-key": Buffer.alloc(16).toString("base64"),
  "sec-websocket-version": "13",
};

/** Returns the whole response, and the paths that have reached the API server. */
async function ask(path: string, headers: Record<string, string>): Promise<object> {
  const identity = selfSignedPair(Date.now());
  const passed: string[] = [];
  await using proxy = await ApiProxy.start({
    identity,
    isAuthorized: (authorization) => authorization === TOKEN.authorization,
    upstream: {
      exchange: (request) => {
        passed.push(request.path);
        return Promise.resolve({ status: 200, headers: {}, body: bodyOf(Buffer.from(EVENT)) });
      },
    },
  });
  const request = get(proxy.url + path, { headers, ca: identity.cert, agent: false });
  const [response] = (await once(request, "response")) as [IncomingMessage];
  return { status: response.statusCode, body: await text(response), passed };
}

describe("a request for a WebSocket", () => {
  it("gets a watch that has ended, after which fabric8 watches with plain HTTP", async () => {
    expect(await ask(WATCH, { ...TOKEN, ...WEBSOCKET })).toEqual({ status: 200, body: "", passed: [] });
    expect(await ask(WATCH, TOKEN)).toEqual({ status: 200, body: EVENT, passed: [WATCH] });
  });

  it("needs the token", async () => {
    expect(await ask(WATCH, WEBSOCKET)).toMatchObject({ status: 401, passed: [] });
  });

  it("is refused for a command in a pod", async () => {
    const path = "/api/v1/namespaces/default/pods/a/exec?command=true";
    expect(await ask(path, { ...TOKEN, ...WEBSOCKET })).toMatchObject({ status: 405, passed: [] });
  });
});
