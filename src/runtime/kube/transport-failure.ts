import { codesOf, messageOf } from "../base/index.ts";

export type TransportReason =
  | "Unreachable"
  | "ConnectionLost"
  | "Timeout"
  | "TlsUntrusted"
  | "TlsClientCertificate"
  | "NotTls"
  | "CredentialsUnavailable";

/** Thrown if there is no complete response. Callers outside kube/ get an `ApiError` with the same reason. */
export class TransportFailure extends Error {
  override readonly name: string = "TransportFailure";
  readonly reason: TransportReason;
  readonly remedy: string;

  constructor(reason: TransportReason, message: string, remedy: string, cause?: unknown) {
    super(message, { cause });
    this.reason = reason;
    this.remedy = remedy;
  }
}

/** Converts an error of Node or undici. `server` is `https://host:port`. */
export function describeFailure(thrown: unknown, server: string): TransportFailure {
  if (thrown instanceof TransportFailure) return thrown;
  const known = codesOf(thrown)
    .map((code) => FAILURES[code] ?? (/^ERR_(?:OSSL|SSL|CRYPTO)_/.test(code) ? CLIENT_CERTIFICATE : undefined))
    .find((failure) => failure !== undefined);
  if (!known) {
    return new TransportFailure("ConnectionLost", `request to ${server} failed: ${messageOf(thrown)}`, "", thrown);
  }
  const [reason, problem, remedy = ""] = known;
  return new TransportFailure(reason, `${server}: ${problem}`, remedy, thrown);
}

type Failure = readonly [reason: TransportReason, problem: string, remedy?: string];

const CHECK_NETWORK = "check the network and firewalls";
const SET_CA = "set certificate-authority in the kubeconfig";
const USE_HTTP = "use http:// in the address, or the port that uses TLS";

const CLIENT_CERTIFICATE: Failure = [
  "TlsClientCertificate",
  "client certificate is invalid or was rejected",
  "renew it in the kubeconfig",
];

/** By codes of Node (https://nodejs.org/api/errors.html, https://nodejs.org/api/tls.html#x509-certificate-error-codes) and undici. */
const FAILURES: Readonly<Record<string, Failure>> = {
  ECONNREFUSED: ["Unreachable", "connection refused", "check that the API server is running and the address is right"],
  ENOTFOUND: ["Unreachable", "unknown host name", "check the address of the API server in the kubeconfig"],
  EAI_AGAIN: ["Unreachable", "DNS lookup failed", "check the DNS of this machine"],
  EHOSTUNREACH: ["Unreachable", "no route to host", CHECK_NETWORK],
  ENETUNREACH: ["Unreachable", "no route to host", CHECK_NETWORK],
  ETIMEDOUT: ["Unreachable", "connection timed out", CHECK_NETWORK],
  UND_ERR_CONNECT_TIMEOUT: ["Unreachable", "connection timed out", CHECK_NETWORK],
  ECONNRESET: ["ConnectionLost", "connection was reset"],
  EPIPE: ["ConnectionLost", "connection was closed"],
  UND_ERR_SOCKET: ["ConnectionLost", "connection was closed"],
  UND_ERR_DESTROYED: ["ConnectionLost", "client is closed"],
  UND_ERR_CLOSED: ["ConnectionLost", "client is closed"],
  UND_ERR_HEADERS_TIMEOUT: ["Timeout", "no response in time"],
  UND_ERR_BODY_TIMEOUT: ["Timeout", "response stopped before its end"],
  DEPTH_ZERO_SELF_SIGNED_CERT: ["TlsUntrusted", "certificate is self-signed and not trusted", SET_CA],
  SELF_SIGNED_CERT_IN_CHAIN: ["TlsUntrusted", "certificate is from an untrusted CA", SET_CA],
  UNABLE_TO_VERIFY_LEAF_SIGNATURE: ["TlsUntrusted", "certificate is from an untrusted CA", SET_CA],
  UNABLE_TO_GET_ISSUER_CERT: ["TlsUntrusted", "certificate is from an untrusted CA", SET_CA],
  UNABLE_TO_GET_ISSUER_CERT_LOCALLY: ["TlsUntrusted", "certificate is from an untrusted CA", SET_CA],
  CERT_SIGNATURE_FAILURE: ["TlsUntrusted", "certificate is not signed by the trusted CA", SET_CA],
  CERT_HAS_EXPIRED: ["TlsUntrusted", "certificate has expired", "renew it, or check the clock of this machine"],
  CERT_NOT_YET_VALID: ["TlsUntrusted", "certificate is not valid yet", "check the clock of this machine"],
  ERR_TLS_CERT_ALTNAME_INVALID: [
    "TlsUntrusted",
    "certificate is for another host name",
    "use that name, or set tls-server-name",
  ],
  ERR_SSL_WRONG_VERSION_NUMBER: ["NotTls", "server does not use TLS", USE_HTTP],
  ERR_SSL_PACKET_LENGTH_TOO_LONG: ["NotTls", "server does not use TLS", USE_HTTP],
  ERR_OSSL_X509_KEY_VALUES_MISMATCH: [
    "TlsClientCertificate",
    "client certificate and key do not match",
    "renew both in the kubeconfig",
  ],
};
