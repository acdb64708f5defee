// How kubectl connects. test/cli/open-cluster.test.ts runs these cases with Stalewatch, and test/long/control-plane/connect.test.ts also with kubectl.
import { readFileSync } from "node:fs";
import { delimiter, dirname, join } from "node:path";
import { stringify } from "yaml";
import { type Arrival, idToken, type LoopbackNetwork, REFRESHED_ID_TOKEN, tlsFile } from "./loopback-network.ts";
import { type KubeconfigParts, kubeconfigText, type TemporaryFiles } from "./temporary-files.ts";

interface Setup extends Partial<KubeconfigParts> {
  readonly flags?: readonly string[];
  readonly env?: Readonly<Record<string, string>>;
  /** Changes the YAML of the kubeconfig. */
  readonly edit?: (yaml: string) => string | Buffer;
}

type Prepare = (network: LoopbackNetwork, files: TemporaryFiles) => Setup;

/** Without an arrival, the client must fail before it sends a request. */
export type ConnectionCase = readonly [name: string, setup: Setup | Prepare, arrival?: Arrival];

const base64 = (file: string): string => readFileSync(file).toString("base64");
const bearer = (token: string): Arrival => ({ authorization: `Bearer ${token}` });
const OWN = bearer("own-token");
const NO_CA = { "certificate-authority-data": undefined };
const WRONG_CA = { "certificate-authority-data": base64(tlsFile("server.crt")) };
const CERTIFICATE = { "client-certificate": tlsFile("issued.crt"), "client-key": tlsFile("server.key") };
const LOGIN = "ann:s3cret%40%2F@127.0.0.1";
/** Reaches the listeners on loopback, but is not exempt from proxies. */
const REMOTE = "0.0.0.0";
const VALID_ID_TOKEN = idToken("valid", Date.UTC(2200, 0));

/** Writes the kubeconfig of a case. Returns the flags and the variables of the client. */
export function prepare(
  [, given]: ConnectionCase,
  network: LoopbackNetwork,
  files: TemporaryFiles,
): { flags: readonly string[]; env: Record<string, string> } {
  const setup = typeof given === "function" ? given(network, files) : given;
  const { flags = [], env, edit = (yaml) => yaml, server = network.url("api"), user = { token: "own-token" } } = setup;
  const cluster = { "certificate-authority-data": base64(tlsFile("root.crt")), ...setup.cluster };
  const yaml = stringify(JSON.parse(kubeconfigText({ ...setup, server, cluster, user })));
  return { flags, env: { HOME: files.directory, KUBECONFIG: files.write("config", edit(yaml)), ...env } };
}

export function oidcUser(network: LoopbackNetwork, config: object = {}): object {
  const defaults = {
    "idp-issuer-url": network.url("issuer"),
    "idp-certificate-authority": tlsFile("root.crt"),
    "client-id": "app",
    "client-secret": "s3cret/+",
    "id-token": idToken("expired", 0),
    "refresh-token": "refresh-0",
  };
  return { "auth-provider": { name: "oidc", config: { ...defaults, ...config } } };
}

function plugin(script: string, more: object = {}): object {
  const apiVersion = "client.authentication.k8s.io/v1beta1";
  const print = `printf '{"apiVersion":"${apiVersion}","kind":"ExecCredential","status":{"token":"%s"}}' "${script}"`;
  return { exec: { apiVersion, command: "sh", args: ["-c", print], env: null, ...more } };
}

const add = (list: string, entry: string) => (yaml: string) => yaml.replace(`${list}:\n`, `${list}:\n  - ${entry}\n`);

const kubeconfigs: readonly ConnectionCase[] = [
  ["a kubeconfig in UTF-16", { edit: (yaml) => Buffer.from(`\uFEFF${yaml.replaceAll("\n", "\r\n")}`, "utf16le") }, OWN],
  [
    "a duplicate key, a merge key and a final ---",
    { edit: (yaml) => `current-context: old\n${yaml.replace("token: own-token", "<<: {token: own-token}")}---\n` },
    OWN,
  ],
  [
    "unused entries that are incomplete",
    {
      edit: (yaml) =>
        add(
          "contexts",
          "{name: a, context: {user: u}}",
        )(add("clusters", "{name: a, cluster: {}}")(add("users", "{name: a}")(yaml))),
    },
    OWN,
  ],
  [
    "an empty file, a missing one and an earlier user in KUBECONFIG",
    (_, files) => {
      const first = files.write("first", "users: [{name: u, user: {token: first}}]");
      const others = ["missing", "config"].map((name) => join(files.directory, name));
      return { env: { KUBECONFIG: [files.write("empty", ""), first, ...others].join(delimiter) } };
    },
    bearer("first"),
  ],
  ["a server without a scheme", (network) => ({ server: network.url("plainApi").replace("http://", "") }), {}],
];

const proxies: readonly ConnectionCase[] = [
  ...(["http", "https", "socks5"] as const).map((kind): ConnectionCase => [
    `proxy-url with ${kind} and a login`,
    (network) => ({ cluster: { "proxy-url": network.url(kind, LOGIN) } }),
    { ...OWN, proxy: `${kind} ann:s3cret@/` },
  ]),
  [
    "proxy-url in spite of the variables",
    (network) => ({
      server: network.url("api", REMOTE),
      cluster: { "proxy-url": network.url("socks5") },
      env: { HTTPS_PROXY: network.url("http"), NO_PROXY: "*" },
    }),
    { ...OWN, proxy: "socks5" },
  ],
  [
    "HTTPS_PROXY, which wins over https_proxy",
    (network) => ({
      server: network.url("api", REMOTE),
      env: { HTTPS_PROXY: network.url("http"), https_proxy: network.url("socks5"), NO_PROXY: "10.0.0.0/8" },
    }),
    { ...OWN, proxy: "http" },
  ],
  [
    "NO_PROXY with a network",
    (network) => ({
      server: network.url("api", REMOTE),
      env: { HTTPS_PROXY: network.url("http"), NO_PROXY: "example.test, 0.0.0.0/8" },
    }),
    OWN,
  ],
  ["HTTPS_PROXY and a server on loopback", (network) => ({ env: { HTTPS_PROXY: network.url("http") } }), OWN],
  [
    "http_proxy without a scheme",
    (network) => ({
      server: network.url("plainApi", REMOTE),
      user: {},
      env: { http_proxy: network.url("http", LOGIN).replace("http://", "") },
    }),
    { proxy: "http ann:s3cret@/" },
  ],
];

const trust: readonly ConnectionCase[] = [
  ["an intermediate CA", { cluster: { "certificate-authority-data": base64(tlsFile("intermediate.crt")) } }, OWN],
  ["no CA", { cluster: NO_CA }],
  ["SSL_CERT_FILE", { cluster: NO_CA, env: { SSL_CERT_FILE: tlsFile("root.crt") } }, OWN],
  [
    "a list in SSL_CERT_DIR",
    { cluster: NO_CA, env: { SSL_CERT_DIR: ["/does/not/exist", dirname(tlsFile("root.crt"))].join(delimiter) } },
    OWN,
  ],
  [
    "SSL_CERT_FILE and another CA in the kubeconfig",
    { cluster: WRONG_CA, env: { SSL_CERT_FILE: tlsFile("root.crt") } },
  ],
  [
    "a wrong tls-server-name behind a proxy",
    (network) => ({ cluster: { "tls-server-name": "other.test", "proxy-url": network.url("socks5") } }),
  ],
  ["insecure-skip-tls-verify: yes", { cluster: { ...NO_CA, "insecure-skip-tls-verify": "yes" } }, OWN],
];

const credentials: readonly ConnectionCase[] = [
  [
    "a token file next to a token, a certificate and impersonation",
    (_, files) => {
      files.write("token", "from-file\n");
      const extra = { "example.test/scopes": ["read", "list"] };
      const as = { as: "zoë", "as-uid": "7", "as-groups": ["a,b", "c"], "as-user-extra": extra };
      return { user: { token: "old", tokenFile: "token", ...CERTIFICATE, ...as } };
    },
    {
      ...bearer("from-file"),
      certificate: "issued",
      as: { user: ["zoë"], uid: ["7"], group: ["a,b", "c"], "extra-example.test/scopes": ["read", "list"] },
    },
  ],
  ["a token next to a missing token file", { user: { token: "own-token", tokenFile: "missing" } }, OWN],
  ["as-groups without as", { user: { token: "own-token", "as-groups": ["a"] } }],
  [
    "a plugin that reads the settings of the cluster",
    {
      cluster: { extensions: [{ name: "client.authentication.k8s.io/exec", extension: { audience: "shop" } }] },
      user: plugin(String.raw`$(echo "$KUBERNETES_EXEC_INFO" | sed 's/.*"config":{"audience":"\([a-z]*\)".*/\1/')`, {
        provideClusterInfo: true,
      }),
    },
    bearer("shop"),
  ],
  ["a token next to a missing plugin", { user: { token: "own-token", ...plugin("", { command: "./gone" }) } }, OWN],
  ["a certificate next to a plugin", { user: { ...CERTIFICATE, ...plugin("unused") } }, { certificate: "issued" }],
  [
    "a valid ID token",
    (network) => ({ user: oidcUser(network, { "id-token": VALID_ID_TOKEN }) }),
    bearer(VALID_ID_TOKEN),
  ],
  ["an expired ID token", (network) => ({ user: oidcUser(network) }), bearer(REFRESHED_ID_TOKEN)],
  [
    "no ID token, and a provider that has moved, is behind a proxy and wants the secret in the form",
    (network) => {
      network.clientLogin = "form";
      const user = oidcUser(network, {
        "id-token": undefined,
        "idp-issuer-url": `${network.url("issuer", REMOTE)}/moved/`,
        "idp-certificate-authority": undefined,
        "idp-certificate-authority-data": base64(tlsFile("root.crt")),
      });
      return { user, env: { HTTPS_PROXY: network.url("http") } };
    },
    bearer(REFRESHED_ID_TOKEN),
  ],
  ["a used refresh token", (network) => ({ user: oidcUser(network, { "refresh-token": "s3cret-used" }) })],
];

const flags: readonly ConnectionCase[] = [
  [
    "--as, --as-group and --as-uid",
    {
      user: { token: "own-token", as: "old", "as-groups": ["old"] },
      flags: ["--as", "ann", "--as-group", "CN=a,OU=b", "--as-group=c", "--as-uid=7"],
    },
    { ...OWN, as: { user: ["ann"], group: ["CN=a,OU=b", "c"], uid: ["7"] } },
  ],
  [
    "--user and --cluster without a current context",
    { edit: (yaml) => yaml.replace("current-context: main", ""), flags: ["--user=u", "--cluster=c"] },
    OWN,
  ],
  ["--user", { edit: add("users", "{name: other, user: {token: other}}"), flags: ["--user=other"] }, bearer("other")],
  ["an unknown --user", { flags: ["--user=other"] }],
  ["an unknown --cluster", { flags: ["--cluster=other"] }],
  [
    "--server, which drops tls-server-name",
    (network) => ({
      server: network.url("issuer"),
      cluster: { "tls-server-name": "other.test" },
      flags: ["--server", network.url("api")],
    }),
    OWN,
  ],
  ["--server with plain HTTP", (network) => ({ flags: ["-s", network.url("plainApi")] }), {}],
  [
    "--server, --token and --certificate-authority without a kubeconfig",
    (network) => ({
      env: { KUBECONFIG: "" },
      flags: [`--server=${network.url("api")}`, "--token=s3cret", `--certificate-authority=${tlsFile("root.crt")}`],
    }),
    bearer("s3cret"),
  ],
  ["--token in place of a plugin", { user: plugin("unused"), flags: ["--token=s3cret"] }, bearer("s3cret")],
  ["--insecure-skip-tls-verify", { cluster: WRONG_CA, flags: ["--insecure-skip-tls-verify"] }, OWN],
  [
    "--client-certificate, --client-key and --tls-server-name",
    {
      cluster: { "tls-server-name": "other.test" },
      user: { "client-certificate-data": base64(tlsFile("server.crt")), "client-key-data": "b2xk" },
      flags: [...Object.entries(CERTIFICATE).map(([name, file]) => `--${name}=${file}`), "--tls-server-name=api.test"],
    },
    { certificate: "issued" },
  ],
  ["--request-timeout=0 and empty values", { flags: ["--request-timeout=0", "--token=", "--as", ""] }, OWN],
  ["--request-timeout=60 and -v=9", { flags: ["--request-timeout=60", "-v=9"] }, OWN],
];

export const connectionCases: readonly ConnectionCase[] = [
  ...kubeconfigs,
  ...proxies,
  ...trust,
  ...credentials,
  ...flags,
];

/** The different ways in which the requests of a client have arrived. */
export function distinctArrivals({ arrivals }: LoopbackNetwork): Arrival[] {
  return [...new Map(arrivals.map((arrival) => [JSON.stringify(arrival), arrival])).values()];
}
