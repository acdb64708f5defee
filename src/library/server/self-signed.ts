// Creates the self-signed certificate of a listener. `node:crypto` can generate keys and parse certificates, but can't
// write one.
import { generateKeyPairSync, randomBytes, sign } from "node:crypto";

/** In PEM format. */
export interface KeyPair {
  readonly cert: string;
  readonly key: string;
}

/** Longer than any process runs. */
const VALIDITY_MS = 10 * 365 * 86_400_000;
/** Clients may have a slow clock. */
const MAX_SKEW_MS = 86_400_000;

/**
 * Creates a certificate for localhost and `otherNames`, because Node has no API for that, and libraries for it bring many packages. Only a client
 * that is given the certificate can verify it.
 */
export function selfSignedPair(now: number, otherNames: readonly string[] = []): KeyPair {
  return certify(now, NAME, subjectAltName(["localhost", ...otherNames]));
}

/** Signs certificates for the users of an API server. Only a server that is given `cert` accepts them. */
export class ClientAuthority {
  readonly cert: string;
  readonly #key: string;
  readonly #now: number;

  constructor(now: number) {
    const { cert, key } = certify(now, NAME, IS_AUTHORITY);
    this.cert = cert;
    this.#key = key;
    this.#now = now;
  }

  issue(user: string, groups: readonly string[]): KeyPair {
    const subject = der(
      TAG.sequence,
      ...groups.map((group) => namePart(ORGANIZATION, group)),
      namePart(COMMON_NAME, user),
    );
    return certify(this.#now, subject, FOR_CLIENTS, this.#key);
  }
}

/** Creates a key, and a certificate for it whose issuer is `NAME`. Without an `issuerKey`, it signs itself. */
function certify(now: number, subject: Buffer, extension: Buffer, issuerKey?: string): KeyPair {
  const { publicKey, privateKey } = generateKeyPairSync("ec", { namedCurve: "P-256" });
  const certificate = der(
    TAG.sequence,
    der(TAG.explicit0, der(TAG.integer, Buffer.of(2))), // version 3
    der(TAG.integer, serialNumber()),
    ECDSA_WITH_SHA256,
    NAME, // issuer
    der(TAG.sequence, time(now - MAX_SKEW_MS), time(now + VALIDITY_MS)),
    subject,
    publicKey.export({ type: "spki", format: "der" }),
    der(TAG.explicit3, der(TAG.sequence, extension)),
  );
  const signature = der(TAG.bitString, Buffer.of(0), sign("sha256", certificate, issuerKey ?? privateKey));
  const base64 = der(TAG.sequence, certificate, ECDSA_WITH_SHA256, signature).toString("base64");
  const lines = base64.match(/.{1,64}/g) ?? [];
  return {
    cert: ["-----BEGIN CERTIFICATE-----", ...lines, "-----END CERTIFICATE-----", ""].join("\n"),
    key: privateKey.export({ type: "pkcs8", format: "pem" }),
  };
}

/** Tags of DER, the encoding of certificates (ITU-T X.690). */
const TAG = {
  boolean: 0x01,
  integer: 0x02,
  bitString: 0x03,
  octetString: 0x04,
  objectId: 0x06,
  utf8String: 0x0c,
  utcTime: 0x17,
  generalizedTime: 0x18,
  sequence: 0x30,
  set: 0x31,
  explicit0: 0xa0,
  explicit3: 0xa3,
  dnsName: 0x82,
  ipAddress: 0x87,
};

function der(tag: number, ...parts: readonly Buffer[]): Buffer {
  const content = Buffer.concat(parts);
  const { length } = content;
  const long = length < 256 ? [0x81, length] : [0x82, length >> 8, length & 255];
  return Buffer.concat([Buffer.of(tag, ...(length < 128 ? [length] : long)), content]);
}

function objectId(hex: string): Buffer {
  return der(TAG.objectId, Buffer.from(hex, "hex"));
}

/** Browsers reject two certificates with the same issuer and serial number. */
function serialNumber(): Buffer {
  const number = randomBytes(16);
  number[0] = ((number[0] ?? 0) & 0x3f) | 0x40; // positive, without leading zeros
  return number;
}

/** RFC 5280 requires the short form, which has no century, up to 2049. */
function time(ms: number): Buffer {
  const text = new Date(ms).toISOString().replace(/[-:T]|\.\d+/g, "");
  return text < "2050" ? der(TAG.utcTime, Buffer.from(text.slice(2))) : der(TAG.generalizedTime, Buffer.from(text));
}

const ECDSA_WITH_SHA256 = der(TAG.sequence, objectId("2a8648ce3d040302"));

const COMMON_NAME = "550403";
const ORGANIZATION = "55040a";
const NAME = der(TAG.sequence, namePart(COMMON_NAME, "stalewatch"));

/** The basic constraints of an authority, and the extended key usage of a client. */
const IS_AUTHORITY = extensionOf("551d13", der(TAG.sequence, der(TAG.boolean, Buffer.of(0xff))));
const FOR_CLIENTS = extensionOf("551d25", der(TAG.sequence, objectId("2b06010505070302")));

function namePart(type: string, text: string): Buffer {
  return der(TAG.set, der(TAG.sequence, objectId(type), der(TAG.utf8String, Buffer.from(text))));
}

function extensionOf(type: string, value: Buffer): Buffer {
  return der(TAG.sequence, objectId(type), der(TAG.octetString, value));
}

function subjectAltName(hosts: readonly string[]): Buffer {
  const names = der(
    TAG.sequence,
    ...hosts.map((host) => der(TAG.dnsName, Buffer.from(host))),
    der(TAG.ipAddress, Buffer.of(127, 0, 0, 1)),
    der(TAG.ipAddress, Buffer.alloc(16).fill(1, 15)), // ::1
  );
  return extensionOf("551d11", names);
}
