import { once } from "node:events";
import { checkServerIdentity, connect } from "node:tls";
import { messageOf } from "../../../library/base/index.ts";
import { LOOPBACK } from "../service-router.ts";

const HANDSHAKE_MS = 5_000;

export interface Handshake {
  /** Why the API server could not call the port. */
  readonly problem?: string | undefined;
  /** The certificate that the port serves, whether it is trusted or not. */
  readonly certificate?: string | undefined;
}

/** Tries a TLS handshake with the program as the API server would, trusting any certificate in `ca`, not just roots. */
export async function shakeHands(port: number, host: string, ca: string | undefined): Promise<Handshake> {
  // Accept any certificate, so that we can report what's wrong with it below. We don't send any data.
  const trust = { ca: ca ?? [], allowPartialTrustChain: true, rejectUnauthorized: false };
  const socket = connect({ host: LOOPBACK, port, servername: host, ...trust });
  try {
    await once(socket, "secureConnect", { signal: AbortSignal.timeout(HANDSHAKE_MS) });
    const wrongName = checkServerIdentity(host, socket.getPeerCertificate())?.message;
    const certificate = socket.getPeerX509Certificate()?.toString();
    if (ca === undefined) return { certificate, problem: "it has no caBundle" };
    const distrust = `its certificate does not match the caBundle: ${String(socket.authorizationError)}`;
    return { certificate, problem: socket.authorized ? undefined : (wrongName ?? distrust) };
  } catch (error) {
    return { problem: messageOf(error) };
  } finally {
    socket.on("error", () => {}).destroySoon();
  }
}
