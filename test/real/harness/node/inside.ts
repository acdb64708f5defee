// Runs inside the namespaces of a node, until real-node.ts disconnects or a component exits. The whole node ends with this process.
import { on } from "node:events";
import { connect, type Server } from "node:net";
import { basename } from "node:path";
import { ClusterAccess } from "../cluster-access.ts";
import { onDaemonExit } from "../daemon.ts";
import { startComponents } from "./components.ts";
import { startFaultyRegistries } from "./faulty-registries.ts";
import { portOf, REGISTRIES } from "./network.ts";

process.on("disconnect", () => process.exit(0));
onDaemonExit((daemon) =>
  fail(`${basename(daemon.log, ".log")} has exited. The end of ${daemon.log}:\n${daemon.tail()}`),
);

try {
  const messages = on(process, "message") as AsyncIterator<[string, Server], never>;
  const [server, apiListener] = (await messages.next()).value;
  const [, registryListener] = (await messages.next()).value;
  forward(apiListener, portOf(server));
  forward(registryListener, portOf(REGISTRIES.working));
  await startFaultyRegistries();
  await startComponents(new ClusterAccess({ server, directory: process.argv[2] as string }));
  process.send?.("ready");
} catch (thrown) {
  fail((thrown as Error).message);
}

/** The listener stays in the network of the machine, in which it was created. So connections lead in, and none leads out. */
function forward(listener: Server, port: number): void {
  listener.on("connection", (outer) => {
    const inner = connect({ host: "127.0.0.1", port, noDelay: true });
    outer.setNoDelay().pipe(inner).pipe(outer);
    outer.on("error", () => inner.destroy());
    inner.on("error", () => outer.destroy());
  });
}

function fail(message: string): never {
  console.error(message);
  process.exit(1);
}
