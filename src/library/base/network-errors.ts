import { codesOf } from "./errors.ts";

export type NetworkErrorKind = (typeof NETWORK_ERRORS)[number][1];

/** What went wrong. Callers add the remedy, which depends on how the user configures the connection. */
interface NetworkError {
  readonly kind: NetworkErrorKind;
  /** Undefined for rare codes. */
  readonly problem: string | undefined;
}

/**
 * By codes of Node (https://nodejs.org/api/errors.html, https://nodejs.org/api/tls.html#x509-certificate-error-codes) and undici. The first
 * match counts.
 */
const NETWORK_ERRORS = [
  ["^ECONNREFUSED$", "refused", "connection refused"],
  ["^ENOTFOUND$", "unknown_host", "unknown host name"],
  ["^EAI_AGAIN$", "dns", "DNS lookup failed"],
  ["^EAI_", "dns"],
  ["^E(HOST|NET)UNREACH$", "unreachable", "no route to host"],
  ["^(ETIMEDOUT|UND_ERR_CONNECT_TIMEOUT)$", "unreachable", "connection timed out"],
  ["^EADDRNOTAVAIL$", "unreachable"],
  ["^ECONNRESET$", "lost", "connection was reset"],
  ["^(EPIPE|UND_ERR_SOCKET)$", "lost", "connection was closed"],
  ["^UND_ERR_(DESTROYED|CLOSED)$", "lost", "client is closed"],
  ["^UND_ERR_HEADERS_TIMEOUT$", "timeout", "no response in time"],
  ["^UND_ERR_BODY_TIMEOUT$", "timeout", "response was cut short"],
  ["^DEPTH_ZERO_SELF_SIGNED_CERT$", "untrusted", "certificate is self-signed and not trusted"],
  ["^(SELF_SIGNED_|UNABLE_TO_VERIFY_LEAF_|UNABLE_TO_GET_ISSUER_)", "untrusted", "certificate is from an untrusted CA"],
  ["^CERT_SIGNATURE_FAILURE$", "untrusted", "certificate is not signed by the trusted CA"],
  ["^CERT_HAS_EXPIRED$", "expired", "certificate has expired"],
  ["^CERT_NOT_YET_VALID$", "not_yet_valid", "certificate is not valid yet"],
  ["^(CERT_|UNABLE_TO_|HOSTNAME_MISMATCH|INVALID_CA)", "untrusted"],
  ["^ERR_TLS_CERT_ALTNAME_INVALID$", "wrong_name", "certificate is for another host name"],
  ["^ERR_SSL_(WRONG_VERSION_NUMBER|PACKET_LENGTH_TOO_LONG)$", "not_tls", "server does not use TLS"],
  ["^EPROTO$", "not_tls"],
  ["^ERR_OSSL_X509_KEY_VALUES_MISMATCH$", "key_mismatch", "client certificate and key do not match"],
  ["^ERR_(OSSL|SSL|CRYPTO)_", "client_certificate", "client certificate is invalid or was rejected"],
  ["^Z_", "bad_gzip"],
  ["^HPE_", "not_http"],
] as const;

/** Classifies an error of Node or undici, and its causes. Leaves out unknown codes. */
export function networkErrorsOf(thrown: unknown): readonly NetworkError[] {
  return codesOf(thrown).flatMap((code) => {
    const [, kind, problem] = NETWORK_ERRORS.find(([codes]) => code.match(codes)) ?? [];
    return kind ? { kind, problem } : [];
  });
}
