import type { TestProject } from "vitest/node";

/** Starts the shared node, with the image stalewatch:test. Several projects have this setup, and the first one starts the node for all. */
export async function setup({ vitest }: TestProject): Promise<(() => Promise<void>) | undefined> {
  if ("node" in vitest.getProvidedContext()) return undefined;
  // Vitest loads every global setup before the first one has installed the package, which this module needs.
  const { pushStalewatch, RealNode } = await import("../../real/harness/node/index.ts");
  await using started = new AsyncDisposableStack();
  const node = started.use(await RealNode.start());
  node.reportFailure();
  const { server, directory, registry } = node;
  await pushStalewatch(`${registry}/stalewatch:test`);
  started.move();
  vitest.provide("node", { server, directory, registry });
  return async () => {
    const hasFailed = vitest.state.getFiles().some(({ result }) => result?.state === "fail");
    if (hasFailed) console.warn(`logs of the shared node: ${directory}`);
    await node.stop({ keepLogs: hasFailed });
  };
}
