import { test } from "vitest";
import { codeBlocks, read } from "../../docs/markdown.ts";
import { startProgram } from "../../real/documented-program.ts";
import { clusterTools, describeReal, eventually, Jaeger, sharedCluster } from "../../real/harness/index.ts";
import { InstalledPackage } from "../../real/installed-package.ts";

describeReal("the controller in README.md", [...clusterTools, "jaeger"], () => {
  test("a trace reaches an OTLP receiver", async () => {
    const access = sharedCluster();
    const namespace = await access.namespace("readme");
    await using installed = await InstalledPackage.create();
    await using jaeger = await Jaeger.start();
    const example = codeBlocks(read("README.md")).find(({ file }) => file === "controller.mts");
    const { program } = await startProgram({
      folder: installed.folder,
      file: "controller.mts",
      text: example?.text ?? "",
      options: "registries: []",
      env: { KUBECONFIG: access.kubeconfig(), OTEL_EXPORTER_OTLP_ENDPOINT: jaeger.endpoint },
    });
    await using _controller = program;
    const metadata = { name: "hello", labels: { run: "once" } };
    await access.raw.post(`/api/v1/namespaces/${namespace}/configmaps`, { metadata, data: { image: "busybox" } });
    await eventually("a span in Jaeger", async () =>
      (await jaeger.spans("runner")).some(({ operationName }) => operationName === "runner reconcile"),
    );
  });
});
