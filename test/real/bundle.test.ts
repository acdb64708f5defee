import { copyFile, mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { read } from "../docs/markdown.ts";
import { InstalledPackage, run } from "./installed-package.ts";

/** Prints its reconcile, and the paths that its own collector receives. */
const program = `
  import { once } from "node:events";
  import http from "node:http";
  import http2 from "node:http2";
  import { Controller, Manager, resources } from "stalewatch";
  import { EmbeddedCluster } from "stalewatch/testing";
  async function main(protocol) {
    const collector = (protocol === "grpc" ? http2 : http).createServer((request, response) => (console.log(request.url), response.end()));
    await once(collector.listen(0, "127.0.0.1"), "listening");
    process.env.OTEL_EXPORTER_OTLP_ENDPOINT = "http://127.0.0.1:" + collector.address().port;
    process.env.OTEL_EXPORTER_OTLP_PROTOCOL = protocol;
    process.env.OTEL_METRICS_EXPORTER = "otlp";
    const cluster = await EmbeddedCluster.start();
    cluster.objects.create(resources.configMaps, { metadata: { name: "one" } });
    const stop = new AbortController();
    const reconcile = () => { console.log("reconciled"); setImmediate(() => stop.abort()); };
    const controllers = [new Controller("one", { for: resources.configMaps, reconcile })];
    await new Manager({ controllers, cluster: cluster.connect(), metricsBindAddress: "127.0.0.1:0" }).run(stop);
    process.exit();
  }
  main(process.argv[2]);`;

let installed: InstalledPackage;
/** A folder without node_modules. */
let alone: string;

beforeAll(async () => {
  alone = await mkdtemp(join(tmpdir(), "stalewatch-bundle-"));
  installed = await InstalledPackage.copy();
  await installed.install("esbuild@0.28.2");
  await installed.write("main.ts", program);
});
afterAll(async () => {
  await installed?.[Symbol.asyncDispose]();
  await rm(alone, { recursive: true });
});

describe.each(["main.cjs", "main.mjs"])("the guide's bundle %s", (file) => {
  beforeAll(async () => {
    const command = read("docs/how-to.md")
      .split("\n")
      .find((line) => line.includes(`--outfile=${file}`));
    await run("sh", ["-c", command ?? "false"], installed.folder);
    await copyFile(join(installed.folder, file), join(alone, file));
  });

  test.each(["http/protobuf", "http/json"])("exports with %s", async (protocol) => {
    const { stdout } = await run(process.execPath, [file, protocol], alone);
    expect(stdout.trim().split("\n").toSorted()).toEqual(["/v1/metrics", "/v1/traces", "reconciled"]);
  });

  test("warns and reconciles if its exporter cannot be loaded", async () => {
    const { stdout, stderr } = await run(process.execPath, [file, "grpc"], alone);
    expect(stdout).toBe("reconciled\n");
    expect(stderr).toContain("keep stalewatch out of your bundle");
  });
});
