import { messageOf, type NetworkErrorKind, networkErrorsOf } from "../../base/index.ts";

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
  for (const { kind, problem } of networkErrorsOf(thrown)) {
    const [reason, remedy = ""] = FAILURES[kind] ?? [];
    if (reason && problem) return new TransportFailure(reason, `${server}: ${problem}`, remedy, thrown);
  }
  return new TransportFailure("ConnectionLost", `request to ${server} failed: ${messageOf(thrown)}`, "", thrown);
}

const FAILURES: { readonly [kind in NetworkErrorKind]?: readonly [reason: TransportReason, remedy?: string] } = {
  refused: ["Unreachable", "check that the API server is running and the address is right"],
  unknown_host: ["Unreachable", "check the address of the API server in the kubeconfig"],
  dns: ["Unreachable", "check this machine's DNS settings"],
  unreachable: ["Unreachable", "check the network and firewalls"],
  lost: ["ConnectionLost"],
  timeout: ["Timeout"],
  untrusted: ["TlsUntrusted", "set certificate-authority in the kubeconfig"],
  expired: ["TlsUntrusted", "renew it, or check this machine's clock"],
  not_yet_valid: ["TlsUntrusted", "check this machine's clock"],
  wrong_name: ["TlsUntrusted", "use that name, or set tls-server-name"],
  not_tls: ["NotTls", "use http:// in the address, or the port that uses TLS"],
  key_mismatch: ["TlsClientCertificate", "renew both in the kubeconfig"],
  client_certificate: ["TlsClientCertificate", "renew it in the kubeconfig"],
};
