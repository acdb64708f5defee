// Runs a cluster with one real node until Ctrl-C, with the image of this checkout in its registry: npm run node.
// npm run node -- --clean removes what is left of nodes whose process was killed.
import { pushStalewatch } from "../test/real/harness/node/images.ts";
import { BUSYBOX, REGISTRIES } from "../test/real/harness/node/network.ts";
import { RealNode, removeAbandonedNodes } from "../test/real/harness/node/real-node.ts";

const args = process.argv.slice(2).join(" ");
try {
  if (args === "") await run();
  else if (args === "--clean") for (const name of await removeAbandonedNodes()) console.log(`Removed ${name}`);
  else throw new Error(`unknown arguments ${args}: use --clean or none`);
} catch (thrown) {
  console.error(`error: ${(thrown as Error).message}`);
  process.exitCode = 1;
}

async function run(): Promise<void> {
  // npm passes Ctrl-C on, so the signal arrives twice. The handlers stay, and the second one does not interrupt the clean-up.
  const stopped = new Promise<undefined>((resolve) => {
    for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"]) process.on(signal, () => resolve(undefined));
  });
  await using node = await RealNode.start();
  console.log("The node is ready. Building the image of Stalewatch.");
  await pushStalewatch(`${node.registry}/stalewatch:dev`);
  console.log(instructions(node));
  const failure = await Promise.race([stopped, node.ended]);
  if (failure !== undefined) throw new Error(`the node has ended: ${failure}`);
}

function instructions(node: RealNode): string {
  return `
In another terminal, as root:

  export KUBECONFIG=${node.kubeconfig()}
  kubectl create job hello --image ${BUSYBOX} -- echo hello
  helm install stalewatch charts/stalewatch -n stalewatch --create-namespace \\
    --set image.repository=${REGISTRIES.working}/stalewatch,image.tag=dev

Push other images to ${node.registry}, and name them ${REGISTRIES.working} in pods. The node reaches no other registry.
Its logs are in ${node.directory}. Ctrl-C stops and removes it.`;
}
