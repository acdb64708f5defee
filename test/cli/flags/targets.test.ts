import { Command } from "commander";
import { describe, expect, it } from "vitest";
import { declareFlags } from "../../../src/cli/flags/definition.ts";
import { runFlags, type RunSettings } from "../../../src/cli/flags/run.ts";
import { readSettings } from "../../../src/cli/flags/settings.ts";
import { targetSpecs } from "../../../src/cli/flags/targets.ts";
import { fileOf } from "../../cluster/sources/files.ts";

async function specs(argv: readonly string[], yaml = "", env: Record<string, string> = {}) {
  const path = fileOf(yaml, "config.yaml");
  const command = new Command("run").exitOverride().configureOutput({ writeErr() {} });
  declareFlags(command, runFlags);
  command.parse([...argv, "--config", path], { from: "user" });
  const settings = await readSettings<RunSettings>(runFlags, { options: command.opts(), env });
  return targetSpecs(settings).map(({ url, ...spec }) => ({ ...spec, url: url.href }));
}

describe("targets", () => {
  it("come from flags, a variable and the file, with the default path /metrics", async () => {
    const argv = [
      "--target",
      "kcm=https://10.0.0.1:10257",
      "--target",
      "mine=http://127.0.0.1:8080/a/metrics?only=b#c",
    ];
    expect((await specs(argv)).map(({ name, url }) => [name, url])).toEqual([
      ["kcm", "https://10.0.0.1:10257/metrics"],
      ["mine", "http://127.0.0.1:8080/a/metrics?only=b"],
    ]);
    const variable = { STALEWATCH_TARGET: "a=http://a:1,b=http://b:2", STALEWATCH_TARGETS: "[]" };
    expect((await specs([], "", variable)).map(({ name }) => name)).toEqual(["a", "b"]);
    expect((await specs([], "target:\n  a: http://a:1\n")).map(({ name }) => name)).toEqual(["a"]);
  });

  it("take a scope after the name, in a flag, a variable and both forms of the file", async () => {
    const found = await Promise.all([
      specs(["--target", "a:all=http://a:1", "--target", "b=http://b:2"]),
      specs([], "", { STALEWATCH_TARGET: "a:all=http://a:1,b=http://b:2" }),
      specs([], "target:\n  - a:all=http://a:1\n  - b=http://b:2\n"),
      specs([], "target:\n  a:all: http://a:1\n  b: http://b:2\n"),
    ]);
    for (const targets of found) {
      expect(targets.map(({ name, url, scope }) => [name, url, scope])).toEqual([
        ["a", "http://a:1/metrics", "all"],
        ["b", "http://b:2/metrics", undefined],
      ]);
    }
    expect(await specs(["--target", "a:unknown=pods/shop/app=a:80"])).toMatchObject([
      { name: "a", scope: "unknown", host: { match: "app=a" } },
    ]);
  });

  it.each(["a:shop", "a:", "a:all:all", ":all", "self:all"])("reject the name and scope %s", async (name) => {
    await expect(specs(["--target", `${name}=http://a:1`])).rejects.toThrow("invalid target");
  });

  it("share the credentials of the flags, unless the file describes them", async () => {
    const argv = ["--target", "kcm=https://10.0.0.1:10257", "--target-token-file=/t", "--target-ca-file=/ca"];
    const yaml = `
targets:
  - { name: scheduler, url: "https://10.0.0.1:10259", cert-file: /c, key-file: /k, scope: unknown }
  - name: mine
    url: http://mine.shop:8080
    insecure-skip-tls-verify: true
    scope: all
`;
    expect(await specs(argv, yaml)).toEqual([
      {
        name: "kcm",
        url: "https://10.0.0.1:10257/metrics",
        tokenFile: "/t",
        caFile: "/ca",
        insecureSkipTlsVerify: false,
      },
      { name: "scheduler", url: "https://10.0.0.1:10259/metrics", certFile: "/c", keyFile: "/k", scope: "unknown" },
      { name: "mine", url: "http://mine.shop:8080/metrics", insecureSkipTlsVerify: true, scope: "all" },
    ]);
  });

  it("send tokens without TLS only to this machine", async () => {
    const argv = ["--target-token-file=/t", "--target"];
    for (const host of ["127.0.0.1", "localhost", "[::1]"]) {
      expect(await specs([...argv, `a=http://${host}:1`])).toHaveLength(1);
    }
    await expect(specs([...argv, "a=http://10.0.0.1:1"])).rejects.toThrow(
      "use an https:// URL, which protects the token",
    );
  });
});

describe("an invalid target is an error without secrets", () => {
  it.each([
    [["--target", "http://user:s3cret@h"], "invalid --target: use NAME=URL"],
    [["--target", "=http://h"], "invalid --target: use NAME=URL"],
    [["--target", "a b=http://h"], "invalid target a b: use up to 63 letters"],
    [["--target", "self=http://h"], "invalid target self: the name is reserved"],
    [["--target", "a=s3cret"], "invalid target a: use a URL such as"],
    [["--target", "a=ftp://h/s3cret"], "invalid target a: use a URL such as"],
    [["--target", "a=https://user:s3cret@h"], "invalid target a: use --target-token-file instead"],
    [["--target", "a=https://s3cret@h"], "--target-token-file"],
    [["--target", "a=http://h", "--target", "a=http://i"], "invalid target a: the name is used twice"],
    [["--target", "a=http://h", "--target-cert-file=/c"], "invalid target a: set both the certificate and its key"],
    ...[
      "/api/v1/namespaces/shop/secrets/metrics",
      "/api/v1/namespaces/shop/pods/a/proxy/metrics",
      "/apis/../api/v1/nodes/metrics",
      "/apis/%2e%2e/api/v1/nodes/metrics",
      "/apis/a/v1/clusters/b/proxy/metrics",
      "/apis/batch/v1/jobs?s3cret=/metrics",
      "//h/metrics",
    ].map((path): [string[], string] => [[`--target=a=${path}`], "use /metrics, or a path below /apis"]),
    [["--target=a=https:pods/app=a:1"], "invalid target a: use a URL such as"],
    [["--target=a=service/shop/a/../../secrets/b:1"], "invalid target a: use a URL such as"],
    [["--target=a=pods/shop/app=a:1", "--target-token-file=/t"], "only sent to verified pods"],
    [
      ["--target=a=https:service/shop/a:1", "--target-token-file=/t", "--target-insecure-skip-tls-verify"],
      "only sent to verified pods",
    ],
    [["--target-interval", "0"], 'invalid --target-interval "0": use a duration above 0'],
  ])("%j", async (argv, words) => {
    const failure = await specs(argv).catch((thrown: unknown) => thrown);
    expect(failure).toMatchObject({ code: "USAGE", message: expect.stringContaining(words) });
    expect((failure as Error).message).not.toContain("s3cret");
  });

  it.each([
    ["targets: kcm", "targets is not a map"],
    ["targets: [null]", "targets is not a map"],
    ["targets: [{ url: 'http://h' }]", "targets: name is required"],
    ["targets: [{ name: a, url: 5 }]", "invalid target a: use a URL such as"],
    [
      "targets: [{ name: a, url: 'http://h', token_file: /t }]",
      "targets: unknown key token_file: did you mean token-file?",
    ],
    ["targets: [{ name: a, url: 'http://h', scope: some }]", "targets: invalid scope: use all or unknown"],
    ["targets: [{ name: a, url: 'https://u:s3cret@h' }]", "invalid target a: use --target-token-file"],
    ["targets: [{ name: a, url: 'https://h', key-file: /k }]", "invalid target a: set both"],
    [
      "targets: [{ name: a, url: 'http://h' }, { name: a, url: 'http://h' }]",
      "invalid target a: the name is used twice",
    ],
  ])("%s", async (yaml, words) => {
    const failure = await specs([], yaml).catch((thrown: unknown) => thrown);
    expect(failure).toMatchObject({ code: "USAGE", message: expect.stringContaining(words) });
    expect((failure as Error).message).not.toContain("s3cret");
  });

  it("are not accepted as a flag if only the file can describe them", async () => {
    await expect(specs(["--targets", "[]"])).rejects.toThrow("unknown option");
  });
});
