import type { ConnectionOverrides } from "../../library/kube/index.ts";
import { flag, type Flag, type Flags, inGroup, integer, list, toggle, type ValueType } from "./definition.ts";

export interface ConnectionSettings extends ConnectionOverrides {
  readonly verbosity?: number;
}

/** As in kubectl, they have no variables. */
const OPTIONS = { only: "flag", conflicts: ["sidecar"] } as const;

/** Scripts pass empty values, which kubectl ignores. */
const anyText: ValueType<string> = { parse: (value) => value };

function textFlag(usage: string, help: string): Flag<string> {
  return flag(usage, help, anyText, OPTIONS);
}

/** The flags with which kubectl overrides a kubeconfig. */
export const connectionFlags: Flags<ConnectionSettings> = inGroup("Connection", {
  clusterName: textFlag("--cluster NAME", "kubeconfig cluster to use instead of the context's cluster"),
  userName: textFlag("--user NAME", "kubeconfig user to use instead of the context's user"),
  server: textFlag("-s, --server URL", "address of the API server"),
  token: textFlag("--token TOKEN", "bearer token for the API server"),
  as: textFlag("--as USER", "user to impersonate"),
  // The name of a group may contain commas.
  asGroups: {
    ...list("--as-group GROUP", "group to impersonate; repeatable", anyText, OPTIONS),
    split: (name) => [name],
  },
  asUid: textFlag("--as-uid UID", "UID to impersonate"),
  certificateAuthority: textFlag("--certificate-authority FILE", "CA certificate of the API server"),
  clientCertificate: textFlag("--client-certificate FILE", "client certificate for the API server"),
  clientKey: textFlag("--client-key FILE", "private key for the client certificate"),
  tlsServerName: textFlag("--tls-server-name NAME", "host name to expect in the API server's certificate"),
  insecureSkipTlsVerify: toggle("--insecure-skip-tls-verify", "accept any certificate from the API server", OPTIONS),
  verbosity: flag("-v, --v LEVEL", "verbosity; 6 or higher prints each request to the API server", integer(0, 99), {
    only: "flag",
  }),
});
