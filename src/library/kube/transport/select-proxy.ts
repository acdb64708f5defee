// Chooses a proxy as Go does: https://pkg.go.dev/golang.org/x/net/http/httpproxy#Config
import { BlockList, isIP } from "node:net";
import { StalewatchError } from "../../base/index.ts";

type Variables = Readonly<Record<string, string | undefined>>;

const SCHEMES: ReadonlySet<string> = new Set(["http:", "https:", "socks5:", "socks5h:"]);

/** Returns undefined if the text is not the URL of a supported proxy. */
export function parseProxy(text: string): URL | undefined {
  const url = URL.parse(text);
  if (!url?.hostname || !SCHEMES.has(url.protocol)) return undefined;
  // After a password with an unescaped "/", "?" or "#", its start would be treated as the address, and appear in errors.
  return `${url.pathname}${url.search}${url.hash}`.includes("@") ? undefined : url;
}

/** Returns the proxy in HTTPS_PROXY or HTTP_PROXY for a valid URL, unless NO_PROXY exempts it. Throws `BAD_PROXY`. */
export function proxyFromEnvironment(address: string, variables: Variables): URL | undefined {
  const { protocol, port } = new URL(address);
  const isTls = protocol === "https:";
  const [name, text] = variable(isTls ? "HTTPS_PROXY" : "HTTP_PROXY", variables);
  if (!text) return undefined;
  // `URL` would turn other spellings of an address into the usual one, which Go does not.
  const [host] = splitPort(/\/\/(?:[^/?#]*@)?([^/?#]*)/.exec(address)?.[1] ?? "");
  const rules = ["127.0.0.0/8", "::1", ...variable("NO_PROXY", variables)[1].toLowerCase().split(",")];
  const exempts = (rule: string): boolean => matches(rule.trim(), host.toLowerCase(), port || (isTls ? "443" : "80"));
  if (host === "localhost" || rules.some(exempts)) return undefined;
  const proxy = parseProxy(text.includes("://") ? text : `http://${text}`);
  if (proxy) return proxy;
  const remedy = "write it as http://host:port, and percent-encode special characters in a password";
  throw new StalewatchError("BAD_PROXY", `${name} is not an http, https or socks5 URL`, remedy);
}

/** The name in capitals wins. */
function variable(name: string, variables: Variables): readonly [name: string, value: string] {
  const used = variables[name] ? name : name.toLowerCase();
  return [used, variables[used] ?? ""];
}

function splitPort(text: string): readonly [host: string, port: string | undefined] {
  const [, inBrackets, name, port] = /^(?:\[(.*)\]|([^:]*))(?::(\d*))?$/.exec(text) ?? [];
  return [inBrackets ?? name ?? text, port];
}

function matches(rule: string, host: string, port: string): boolean {
  if (rule === "*") return true;
  const [, network, bits] = /^(.+)\/(\d+)$/.exec(rule) ?? [];
  if (network) return isInNetwork(host, network, Number(bits));
  const [name, onlyPort] = splitPort(rule);
  if (name === "" || (onlyPort && onlyPort !== port)) return false;
  if (isIP(name) || isIP(host)) return isInNetwork(host, name);
  const domain = name.replace(/^\*(?=\.)/, "");
  return domain.startsWith(".") ? host.endsWith(domain) : host === domain || host.endsWith(`.${domain}`);
}

function isInNetwork(host: string, network: string, bits?: number): boolean {
  const allBits = isIP(network) === 4 ? 32 : 128;
  if (!isIP(host) || !isIP(network) || (bits ?? 0) > allBits) return false;
  const list = new BlockList();
  list.addSubnet(network, bits ?? allBits, familyOf(network));
  return list.check(host, familyOf(host));
}

function familyOf(address: string): "ipv4" | "ipv6" {
  return isIP(address) === 4 ? "ipv4" : "ipv6";
}
