import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import type { RequestListener } from "node:http";
import { createServer } from "node:https";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { describe, expect, it } from "vitest";
import {
  MetricsEndpoint,
  type MetricsEndpointOptions,
  type ScrapeResult,
  ScrapeError,
} from "../../../../src/lag/targets/index.ts";
import { certificate } from "../../../library/kube/loopback-server.ts";
import { MetricsServer } from "../metrics-server.ts";
import { fileOf, folderOf } from "../../../cluster/sources/files.ts";

const PAGE = 'up{a="b"} 1\ndown 2\n';
/** Self-signed for elsewhere.example, valid for a hundred years. The key is not secret. */
const ELSEWHERE = {
  certFile: join(import.meta.dirname, "tls/elsewhere.crt"),
  keyFile: join(import.meta.dirname, "tls/elsewhere.key"),
};

async function expectDisconnected({ loopback }: MetricsServer): Promise<void> {
  await expect.poll(() => loopback.open).toBe(0);
}

async function read(endpoint: MetricsEndpoint, signal = new AbortController().signal): Promise<ScrapeResult> {
  return await endpoint.read({ wanted: (name) => name === "up", signal });
}

async function readOnce(options: MetricsEndpointOptions, signal?: AbortSignal): Promise<ScrapeResult> {
  const endpoint = new MetricsEndpoint(options);
  try {
    return await read(endpoint, signal);
  } finally {
    await endpoint.close();
  }
}

/** Returns the code and message of the failure. */
async function failureOf(options: MetricsEndpointOptions): Promise<readonly [string, string]> {
  try {
    await readOnce(options);
  } catch (thrown) {
    if (thrown instanceof ScrapeError) return [thrown.code, thrown.message];
    throw thrown;
  }
  throw new Error("expected a failure");
}

const responds =
  (status: number, headers: Record<string, string> = {}, body: string | Buffer = PAGE): RequestListener =>
  (_, response) =>
    void response.writeHead(status, headers).end(body);

describe("a scrape", () => {
  it("reuses the connection, and requests the text format without compression", async () => {
    await using server = await MetricsServer.start(responds(200, { "content-type": "text/plain; version=0.0.4" }));
    const endpoint = new MetricsEndpoint({ url: server.url });
    for (let time = 0; time < 3; time += 1) {
      expect((await read(endpoint)).samples.map(({ name, value }) => [name, value])).toEqual([["up", 1]]);
    }
    expect(server.loopback.connections).toBe(1);
    const headers = server.loopback.requests[0]?.headers;
    expect(headers).toMatchObject({ accept: "text/plain;version=0.0.4", "accept-encoding": "identity" });
    expect(headers).not.toHaveProperty("authorization");
    await endpoint.close();
    await expectDisconnected(server);
  });

  it("uses the path and query of the URL", async () => {
    await using server = await MetricsServer.start(responds(200));
    await readOnce({ url: new URL("/metrics/cadvisor?only=this", server.url) });
    expect(server.loopback.requests.map(({ path }) => path)).toEqual(["/metrics/cadvisor?only=this"]);
  });

  it("accepts gzip from a proxy", async () => {
    await using server = await MetricsServer.start(
      responds(200, { "content-type": "text/plain", "content-encoding": "gzip" }, gzipSync(PAGE)),
    );
    expect((await readOnce({ url: server.url })).samples).toHaveLength(1);
  });

  it("reads the token file every time", async () => {
    await using server = await MetricsServer.start(responds(200));
    const tokenFile = fileOf("first\n");
    const endpoint = new MetricsEndpoint({ url: server.url, tokenFile });
    await read(endpoint);
    writeFileSync(tokenFile, "second");
    await read(endpoint);
    await endpoint.close();
    const tokens = server.loopback.requests.map(({ headers }) => headers.authorization);
    expect(tokens).toEqual(["Bearer first", "Bearer second"]);
  });

  it("reads the CA file every time, and can skip the verification", async () => {
    await using server = await MetricsServer.start(PAGE, { tls: true });
    const caFile = fileOf(certificate);
    const endpoint = new MetricsEndpoint({ url: server.url, caFile });
    await read(endpoint);
    writeFileSync(caFile, readFileSync(ELSEWHERE.certFile));
    await expect(read(endpoint)).rejects.toThrow("not trusted");
    writeFileSync(caFile, certificate);
    await read(endpoint);
    await endpoint.close();
    await readOnce({ url: server.url, insecureSkipTlsVerify: true });
  });
});

const cutsOff: RequestListener = (_, response) => {
  response.write(PAGE);
  setImmediate(() => response.destroy());
};

describe("a failed scrape", () => {
  it.each<[string, RequestListener, string, string]>([
    ["rejects the token", responds(401), "SCRAPE_UNAUTHORIZED", "--target-token-file"],
    ["denies access", responds(403), "SCRAPE_FORBIDDEN", "nonResourceURLs"],
    [
      "redirects",
      responds(302, { location: "https://thief.example/?token=s3cret" }),
      "SCRAPE_REDIRECTED",
      "redirects are not followed",
    ],
    ["does not have the path", responds(404), "SCRAPE_BAD_STATUS", "404"],
    ["fails", responds(500), "SCRAPE_BAD_STATUS", "500"],
    ["is empty", responds(204, {}, ""), "SCRAPE_BAD_STATUS", "204"],
    [
      "returns a login page",
      responds(200, { "content-type": "text/html" }),
      "SCRAPE_NOT_METRICS",
      "Prometheus text format",
    ],
    ["uses another compression", responds(200, { "content-encoding": "br" }), "SCRAPE_NOT_METRICS", "gzip"],
    ["returns invalid gzip data", responds(200, { "content-encoding": "gzip" }), "SCRAPE_NOT_METRICS", "gzip"],
    ["closes the connection", cutsOff, "SCRAPE_CONNECTION_LOST", "connection lost"],
  ])("has a code and a remedy if the target %s", async (_, listener, code, words) => {
    await using server = await MetricsServer.start(listener);
    const [found, message] = await failureOf({ url: server.url, tokenFile: fileOf("s3cret") });
    expect(found).toBe(code);
    expect(message).toContain(words);
    expect(message).not.toContain("s3cret");
  });

  it("advises credentials, and no grant, if the target denies a scrape without any", async () => {
    await using server = await MetricsServer.start(responds(403));
    const remedy = expect.stringMatching(/without credentials \(403\): set --target-token-file/);
    expect(await failureOf({ url: server.url })).toEqual(["SCRAPE_FORBIDDEN", remedy]);
  });

  it("stops at the size limit, before and after decompression", async () => {
    const line = Buffer.from(`${"down 1 ".padEnd(1_000, "1")}\n`.repeat(1_000));
    let sent = 0;
    await using plain = await MetricsServer.start((_, response) => {
      const more = (): void => {
        while (!response.destroyed && response.write(line)) sent += line.length;
        sent += line.length;
      };
      response.on("drain", more);
      more();
    });
    const limits = { maxBytes: 10_000_000 };
    expect((await failureOf({ url: plain.url, limits }))[0]).toBe("SCRAPE_TOO_LARGE");
    await expectDisconnected(plain);
    expect(sent).toBeLessThan(100_000_000);
    const bomb = gzipSync(Buffer.alloc(100_000_000, "down 1\n"));
    await using packed = await MetricsServer.start(responds(200, { "content-encoding": "gzip" }, bomb));
    expect((await failureOf({ url: packed.url, limits }))[0]).toBe("SCRAPE_TOO_LARGE");
    await expectDisconnected(packed);
  });

  it("ends with its signal if the response does not end", async () => {
    await using server = await MetricsServer.start((_, response) => void response.write(PAGE));
    const stop = new AbortController();
    const timeout = new ScrapeError("timeout", "timed out", "wait longer");
    const reading = readOnce({ url: server.url }, stop.signal);
    setImmediate(() => stop.abort(timeout));
    await expect(reading).rejects.toBe(timeout);
    await expectDisconnected(server);
  });

  it("has a code if the target does not exist", async () => {
    const server = await MetricsServer.start(PAGE);
    await server[Symbol.asyncDispose]();
    expect(await failureOf({ url: server.url })).toEqual(["SCRAPE_UNREACHABLE", expect.stringContaining("refused")]);
    expect((await failureOf({ url: new URL("http://no-such-host.invalid/metrics") }))[0]).toBe("SCRAPE_UNREACHABLE");
  });

  it("explains problems with certificates", async () => {
    const { certFile, keyFile } = ELSEWHERE;
    await using elsewhere = createServer({ cert: readFileSync(certFile), key: readFileSync(keyFile) }, responds(200));
    await once(elsewhere.listen(0, "127.0.0.1"), "listening");
    const { port } = elsewhere.address() as AddressInfo;
    const wrongName = await failureOf({ url: new URL(`https://127.0.0.1:${port}/metrics`), caFile: certFile });
    expect(wrongName).toEqual(["SCRAPE_TLS_NAME", expect.stringContaining("another host name")]);
    await using here = await MetricsServer.start(PAGE, { tls: true });
    const unknown = ["SCRAPE_TLS_UNTRUSTED", expect.stringContaining("--target-ca-file")];
    expect(await failureOf({ url: here.url })).toEqual(unknown);
    expect(await failureOf({ url: here.url, caFile: certFile })).toEqual(unknown);
    await using plain = await MetricsServer.start(PAGE);
    const noTls = await failureOf({ url: new URL(plain.url.href.replace("http:", "https:")) });
    expect(noTls).toEqual(["SCRAPE_NOT_TLS", expect.stringContaining("http://")]);
    const unexpectedTls = await failureOf({ url: new URL(here.url.href.replace("https:", "http:")) });
    expect(["SCRAPE_BAD_STATUS", "SCRAPE_CONNECTION_LOST", "SCRAPE_NOT_METRICS"]).toContain(unexpectedTls[0]);
  });

  it("explains missing, empty and invalid files", async () => {
    await using server = await MetricsServer.start(PAGE, { tls: true });
    const { url } = server;
    const credentials = async (options: Partial<MetricsEndpointOptions>): Promise<string> => {
      const [code, message] = await failureOf({ url, ...options });
      expect(code).toBe("SCRAPE_CREDENTIALS");
      return message;
    };
    const missing = join(folderOf({}), "none");
    expect(await credentials({ tokenFile: missing })).toContain(missing);
    expect(await credentials({ tokenFile: fileOf("\n") })).toContain("does not contain a token");
    expect(await credentials({ tokenFile: fileOf("s3cret\r\nX-Evil: 1") })).not.toContain("s3cret");
    const broken = { certFile: fileOf(certificate), keyFile: ELSEWHERE.keyFile };
    expect(await credentials(broken)).toContain("--target-cert-file");
  });
});
