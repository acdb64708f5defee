import { afterAll, afterEach, beforeAll } from "vitest";
import { RealNode, type RealNodeOptions } from "./real-node.ts";

/** Runs a node during the current suite, and returns a function that gets it. A machine that cannot run one fails the suite. */
export function useNode(options: RealNodeOptions = {}): () => RealNode {
  let node: RealNode | undefined;
  let hasFailed = false;
  beforeAll(async () => {
    node = await RealNode.start(options);
    node.reportFailure();
  }, 600_000);
  afterEach(({ task }) => {
    hasFailed ||= task.result?.state === "fail";
  });
  afterAll(async () => {
    if (hasFailed) console.warn(`logs of the node: ${node?.directory}`);
    await node?.stop({ keepLogs: hasFailed });
  });
  return () => {
    if (!node) throw new Error("the node has not started: get it in a hook or a test");
    return node;
  };
}
