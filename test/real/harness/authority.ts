import { execFileSync } from "node:child_process";
import { createPrivateKey, generateKeyPairSync, sign } from "node:crypto";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { requireTool } from "./suites.ts";

/** A key and a certificate in PEM format, and their files. */
export interface Certificate {
  cert: string;
  key: string;
  certFile: string;
  keyFile: string;
}

const newCertificate = ["req", "-x509", "-newkey=ec", "-pkeyopt=ec_paramgen_curve:prime256v1", "-nodes", "-days=30"];

/** A certificate authority in a folder, and the key that signs service account tokens. */
export class Authority {
  readonly #directory: string;
  readonly ca: Certificate;

  /** Opens the authority in this folder or creates it. */
  constructor(directory: string, name = "ca") {
    this.#directory = directory;
    this.ca = this.#files(name);
    if (existsSync(this.ca.certFile)) return;
    // Python only trusts an authority that states its key usage, as that of kubeadm does.
    const usage = "-addext=keyUsage=critical,digitalSignature,keyCertSign";
    openssl(...newCertificate, `-subj=/CN=${name}`, usage, ...outputs(this.ca));
  }

  /** Issues a certificate for clients and servers. `organization` is the Kubernetes group of a client, and `addresses` are those of a server besides loopback. */
  issue(commonName: string, organization = "stalewatch", addresses: readonly string[] = []): Certificate {
    const made = this.#files(commonName.replaceAll(/[^a-z0-9-]/g, "-"));
    openssl(
      ...newCertificate,
      `-CA=${this.ca.certFile}`,
      `-CAkey=${this.ca.keyFile}`,
      `-subj=/O=${organization}/CN=${commonName}`,
      `-addext=subjectAltName=DNS:localhost,IP:${["127.0.0.1", ...addresses].join(",IP:")}`,
      "-addext=extendedKeyUsage=clientAuth,serverAuth",
      "-addext=basicConstraints=critical,CA:FALSE",
      ...outputs(made),
    );
    return made;
  }

  /** Replaces a certificate by one that has expired. */
  expire({ certFile, keyFile }: Certificate): void {
    const request = `${certFile}.csr`;
    const { certFile: ca, keyFile: caKey } = this.ca;
    openssl("x509", "-x509toreq", `-in=${certFile}`, `-signkey=${keyFile}`, `-out=${request}`);
    openssl(
      "x509",
      "-req",
      `-in=${request}`,
      `-CA=${ca}`,
      `-CAkey=${caKey}`,
      "-set_serial=1",
      "-days=-1",
      `-out=${certFile}`,
    );
  }

  /** Returns the file of the private key that signs service account tokens. */
  tokenKeyFile(): string {
    const keyFile = join(this.#directory, "service-account.key");
    if (!existsSync(keyFile)) {
      const { privateKey } = generateKeyPairSync("ec", { namedCurve: "P-256" });
      writeFileSync(keyFile, privateKey.export({ type: "sec1", format: "pem" }), { mode: 0o600 });
    }
    return keyFile;
  }

  /** Signs a service account token with any claims, for example an expired one. */
  signToken(claims: object): string {
    const key = createPrivateKey(readFileSync(this.tokenKeyFile()));
    const signed = `${tokenPart({ alg: "ES256", typ: "JWT" })}.${tokenPart(claims)}`;
    const signature = sign("sha256", Buffer.from(signed), { key, dsaEncoding: "ieee-p1363" });
    return `${signed}.${signature.toString("base64url")}`;
  }

  #files(name: string): Certificate {
    const certFile = join(this.#directory, `${name}.crt`);
    const keyFile = join(this.#directory, `${name}.key`);
    return {
      certFile,
      keyFile,
      get cert() {
        return readFileSync(certFile, "utf8");
      },
      get key() {
        return readFileSync(keyFile, "utf8");
      },
    };
  }
}

function openssl(...args: readonly string[]): void {
  execFileSync(requireTool("openssl"), args, { stdio: ["ignore", "ignore", "pipe"] });
}

function tokenPart(value: object): string {
  return Buffer.from(JSON.stringify(value)).toString("base64url");
}

function outputs(certificate: Certificate): string[] {
  return [`-keyout=${certificate.keyFile}`, `-out=${certificate.certFile}`];
}
