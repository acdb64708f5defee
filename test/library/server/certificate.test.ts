import { X509Certificate } from "node:crypto";
import { once } from "node:events";
import { lstatSync, mkdtempSync, renameSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { connect } from "node:tls";
import { beforeEach, describe, expect, it } from "vitest";
import { type KeyPair, selfSignedPair } from "../../../src/library/server/self-signed.ts";
import { SAVED_FORMS } from "../../file-forms.ts";
import { folderOf } from "../../cluster/sources/files.ts";
import { type TestEnv, testEnv } from "./env.ts";
import { openForTest } from "./open-listeners.ts";

const app = (): void => {};

let folder: string;
let env: TestEnv;

beforeEach(() => {
  folder = folderOf({});
  env = testEnv();
});

async function listen(metricsCertDir?: string): Promise<URL> {
  const off = { address: "0", setBy: "--test", app };
  const listeners = { metrics: { address: ":0", setBy: "--metrics", app }, health: off, status: off };
  const urls = await openForTest(listeners, { security: metricsCertDir === undefined ? {} : { metricsCertDir }, env });
  return new URL(urls.metrics ?? "");
}

/** Returns the certificate that a new connection gets. */
async function served(url: URL, ca?: string): Promise<X509Certificate> {
  const trust = ca === undefined ? { rejectUnauthorized: false } : { ca };
  const socket = connect({ host: "127.0.0.1", port: Number(url.port), ...trust });
  await once(socket, "secureConnect");
  const certificate = new X509Certificate(socket.getPeerCertificate().raw);
  socket.destroy();
  return certificate;
}

/** Replaces the files like the kubelet: it changes a link to their folder. */
function write({ cert, key }: Partial<KeyPair>): void {
  const version = mkdtempSync(join(folder, "..version-"));
  if (cert !== undefined) writeFileSync(join(version, "tls.crt"), cert);
  if (key !== undefined) writeFileSync(join(version, "tls.key"), key);
  symlinkSync(version, join(folder, "..new"));
  renameSync(join(folder, "..new"), join(folder, "..data"));
  for (const name of ["tls.crt", "tls.key"]) {
    if (!lstatSync(join(folder, name), { throwIfNoEntry: false }))
      symlinkSync(join("..data", name), join(folder, name));
  }
}

/** Lets the listener read its files again, and waits until it has set the next timer. */
async function reload(): Promise<void> {
  env.clock.advance(10_000);
  while (env.clock.pending === 0) await new Promise(setImmediate);
}

const fingerprint = (cert: string): string => new X509Certificate(cert).fingerprint256;

describe("without a folder, the certificate", () => {
  it("is self-signed, and valid for localhost", async () => {
    const url = await listen();
    const certificate = await served(url);
    expect(certificate.verify(certificate.publicKey)).toBe(true);
    expect(certificate.subjectAltName).toBe("DNS:localhost, IP Address:127.0.0.1, IP Address:0:0:0:0:0:0:0:1");
    expect(certificate.validFromDate.getTime()).toBeLessThan(env.clock.now());
    expect(certificate.validToDate.getTime()).toBeGreaterThan(env.clock.now() + 9 * 365 * 86_400_000);
    expect((await served(url, certificate.toString())).fingerprint256).toBe(certificate.fingerprint256);
  });

  it("is valid beyond 2049, when its times get another format", () => {
    const certificate = new X509Certificate(selfSignedPair(Date.UTC(2045, 5, 1)).cert);
    expect(certificate.validToDate.toISOString()).toBe("2055-05-30T00:00:00.000Z");
  });
});

describe("with a folder, the certificate", () => {
  const first = selfSignedPair(Date.now());
  const second = selfSignedPair(Date.now());

  it.each(SAVED_FORMS)("can be saved with %s", async (_, save) => {
    writeFileSync(join(folder, "tls.crt"), save(first.cert));
    writeFileSync(join(folder, "tls.key"), save(first.key));
    expect((await served(await listen(folder))).fingerprint256).toBe(fingerprint(first.cert));
  });

  it("is reloaded when the kubelet replaces it", async () => {
    write(first);
    const url = await listen(folder);
    expect((await served(url)).fingerprint256).toBe(fingerprint(first.cert));
    write(second);
    await reload();
    expect((await served(url)).fingerprint256).toBe(fingerprint(second.cert));
  });

  it("stays while the new files are invalid, with one line in the log", async () => {
    write(first);
    const url = await listen(folder);
    write({ cert: second.cert, key: first.key });
    for (let times = 0; times < 4; times++) await reload();
    expect((await served(url)).fingerprint256).toBe(fingerprint(first.cert));
    expect(env.lines.filter(({ message }) => message !== "Listening")).toEqual([
      { message: "Keeping old certificate", fields: { error: expect.stringContaining("is not the key of tls.crt") } },
    ]);
    write(second);
    await reload();
    expect((await served(url)).fingerprint256).toBe(fingerprint(second.cert));
  });

  it.each([
    ["a missing certificate", { key: first.key }, "cannot use FOLDER/tls.crt: ENOENT: no such file or directory"],
    ["a missing key", { cert: first.cert }, "cannot use FOLDER/tls.key: ENOENT: no such file or directory"],
    ["an invalid certificate", { ...first, cert: "x" }, "cannot use FOLDER/tls.crt: "],
    ["an invalid key", { ...first, key: "x" }, "cannot use FOLDER/tls.key: "],
    ["the key of another certificate", { ...first, key: second.key }, "FOLDER/tls.key is not the key of tls.crt"],
  ])("must be valid at the start: %s", async (_, files, problem) => {
    write(files);
    await expect(listen(folder)).rejects.toMatchObject({
      code: "BAD_CERTIFICATE",
      message: expect.stringContaining(`--metrics-cert-dir: ${problem.replace("FOLDER", folder)}`) as string,
    });
  });
});
