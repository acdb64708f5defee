import { randomUUID } from "node:crypto";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { kubectl, run } from "../../chart/tools.ts";
import { requireTool } from "../../harness/index.ts";
import type { NodeAccess } from "../../harness/node/index.ts";

export async function apply(node: NodeAccess, items: readonly object[]): Promise<void> {
  const file = join(node.directory, `${randomUUID()}.json`);
  writeFileSync(file, JSON.stringify({ apiVersion: "v1", kind: "List", items }));
  await kubectl(node, "apply", "--server-side", "--force-conflicts", "--validate=false", "-f", file);
}

export async function whenEstablished(node: NodeAccess, ...crds: readonly string[]): Promise<void> {
  await kubectl(node, "wait", "--for=condition=Established", "--timeout=90s", "crd", ...crds);
}

export function base64(text: string): string {
  return Buffer.from(text).toString("base64");
}

/** Returns a self-signed RSA certificate for this DNS name, and a Secret that has it and its key. */
export async function selfSigned(
  node: NodeAccess,
  host: string,
  metadata: object,
): Promise<{ certificate: string; secret: object }> {
  const certificateFile = join(node.directory, `${host}.crt`);
  const keyFile = join(node.directory, `${host}.key`);
  const request = ["req", "-x509", "-newkey=rsa:2048", "-nodes", "-days=30"];
  const names = [`-subj=/CN=${host}`, `-addext=subjectAltName=DNS:${host}`];
  await run(requireTool("openssl"), ...request, ...names, `-keyout=${keyFile}`, `-out=${certificateFile}`);
  const certificate = readFileSync(certificateFile, "utf8");
  const data = { "tls.crt": base64(certificate), "tls.key": base64(readFileSync(keyFile, "utf8")) };
  return { certificate, secret: { apiVersion: "v1", kind: "Secret", type: "kubernetes.io/tls", metadata, data } };
}
