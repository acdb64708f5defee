import { unescape } from "node:querystring";
import { type HttpGetRequest, readCredentials } from "../../lag/targets/index.ts";
import { fileProblem, oneLine, readText } from "../../library/base/index.ts";
import { UsageError } from "../errors.ts";
import type { PrometheusSettings } from "../flags/prometheus.ts";
import { parseAddress } from "./query.ts";

/** Prometheus's address, and how to authenticate to it. */
interface Login extends PrometheusSettings {
  readonly url: URL;
  /** For basic authentication, from the flag or the URL. */
  readonly username: string | undefined;
  /** The kind of secret that goes into the Authorization header. */
  readonly secret: "token" | "password" | undefined;
}

/** Checks that the flags fit together. Reads no file. Throws `USAGE`. */
export function loginOf(address: string, settings: PrometheusSettings): Login {
  const { prometheusUsername, prometheusPasswordFile, prometheusTokenFile, prometheusHeaders = [] } = settings;
  const url = parseAddress(address, { flag: "--prometheus", port: 9090, allowsUser: true });
  const hasUser = url.username + url.password !== "";
  const ways = Object.entries({
    "--prometheus-token-file": prometheusTokenFile !== undefined,
    "--prometheus-username": prometheusUsername !== undefined,
    "the user in --prometheus": hasUser,
    "--prometheus-header Authorization": prometheusHeaders.some(([name]) => name === "authorization"),
  }).flatMap(([way, isSet]) => (isSet ? way : []));
  if (ways.length > 1) throw new UsageError(`cannot combine ${ways.join(" and ")}`, "use only one of them");
  const username = hasUser ? unescape(url.username) : prometheusUsername;
  if (prometheusPasswordFile !== undefined && (username === undefined || url.password !== "")) {
    throw new UsageError(
      "--prometheus-password-file requires a username, and no password in the URL",
      "set --prometheus-username",
    );
  }
  if ((settings.prometheusCertFile === undefined) !== (settings.prometheusKeyFile === undefined)) {
    throw new UsageError("incomplete client certificate", "set both --prometheus-cert-file and --prometheus-key-file");
  }
  const token = ways.length > 0 ? "token" : undefined;
  return { ...settings, url, username, secret: username === undefined ? token : "password" };
}

interface Proof extends Required<Pick<HttpGetRequest, "credentials" | "headers">> {
  /** Shortens a message from the server, and removes any of our secrets that it echoes. */
  readonly quote: (text: string) => string;
}

const MAX_QUOTE_LENGTH = 300;
/** In a header or a query string, a shorter word is probably a tenant or a switch, so we don't mask it as a key. */
const MIN_KEY_LENGTH = 8;

/** Reads the files again for each connection, because they may be rotated. Rejects with `USAGE`. */
export async function readLogin(login: Login): Promise<Proof> {
  const { url, username, prometheusPasswordFile: passwordFile, prometheusHeaders = [] } = login;
  const files = {
    tokenFile: login.prometheusTokenFile,
    caFile: login.prometheusCaFile,
    certFile: login.prometheusCertFile,
    keyFile: login.prometheusKeyFile,
  };
  const credentials = await readCredentials(files, (what, remedy) => new UsageError(what, remedy));
  const password = passwordFile === undefined ? unescape(url.password) : await readPassword(passwordFile);
  const basic = username === undefined ? "" : Buffer.from(`${username}:${password}`).toString("base64");
  const headers = { ...Object.fromEntries(prometheusHeaders), ...(basic && { authorization: `Basic ${basic}` }) };
  const words = [...Object.values(headers), ...url.searchParams.values()].flatMap((value) => value.split(" "));
  // A username without a password is really an API key.
  const secrets = [
    credentials.token,
    basic,
    password || username,
    ...words.filter(({ length }) => length >= MIN_KEY_LENGTH),
  ];
  const quote = (text: string): string => {
    const safe = secrets.reduce<string>((rest, secret) => (secret ? rest.replaceAll(secret, "***") : rest), text);
    return oneLine(safe.slice(0, MAX_QUOTE_LENGTH));
  };
  return { credentials, headers, quote };
}

async function readPassword(path: string): Promise<string> {
  try {
    return (await readText(path, 64 * 1_024)).trim();
  } catch (error) {
    throw new UsageError(`cannot read --prometheus-password-file ${oneLine(path)}: ${fileProblem(error)}`);
  }
}
