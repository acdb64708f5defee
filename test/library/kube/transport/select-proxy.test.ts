import { expect, test } from "vitest";
import { proxyFromEnvironment } from "../../../../src/library/kube/transport/select-proxy.ts";

const HTTPS_PROXY = "http://proxy.test:3128";

test.each([
  ["example.test", "example.test", "otherexample.test"],
  ["EXAMPLE.test", "api.Example.test", "example.test.other"],
  [".example.test", "api.example.test", "example.test"],
  ["*.example.test", "api.example.test", "example.test"],
  ["example.test:443", "example.test", "example.test:6443"],
  ["a.test, b.test,", "b.test", "c.test"],
  ["192.0.2.1", "192.0.2.1:6443", "192.0.2.10:6443"],
  ["192.0.2.0/25", "192.0.2.127", "192.0.2.128"],
  ["2001:db8::/32", "[2001:db8::1]:6443", "[2001:db9::1]:6443"],
  ["[2001:db8::1]:6443", "[2001:db8:0::1]:6443", "[2001:db8::1]"],
  ["192.0.2.0/99,.2.1", "localhost", "192.0.2.1"],
  ["", "127.0.0.2", "127.1"],
  ["", "[::1]:6443", "[::2]:6443"],
])("NO_PROXY=%s exempts %s, but not %s", (NO_PROXY, exempt, other) => {
  expect(proxyFromEnvironment(`https://${exempt}/path`, { HTTPS_PROXY, NO_PROXY })).toBeUndefined();
  expect(proxyFromEnvironment(`https://${other}/path`, { HTTPS_PROXY, NO_PROXY })?.origin).toBe(HTTPS_PROXY);
});

test("each scheme has its own variable, and * exempts all", () => {
  expect(proxyFromEnvironment("http://api.test", { HTTPS_PROXY })).toBeUndefined();
  expect(proxyFromEnvironment("https://api.test", { HTTP_PROXY: HTTPS_PROXY })).toBeUndefined();
  expect(proxyFromEnvironment("https://api.test", { HTTPS_PROXY, no_proxy: "*" })).toBeUndefined();
});

test.each(["ftp://ann:s3cret@proxy.test", "http://ann:s3cret#@proxy.test", "http://s3cret:1/2@proxy.test"])(
  "%s is rejected without its password",
  (url) => {
    const message = expect.stringMatching(/^https_proxy is not an http, https or socks5 URL(?!.*s3cret)/) as unknown;
    expect(() => proxyFromEnvironment("https://api.test", { https_proxy: url })).toThrow(
      expect.objectContaining({ code: "BAD_PROXY", message }),
    );
  },
);
