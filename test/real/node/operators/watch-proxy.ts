// Runs in the network of a node, and passes requests to its API server with the token of the client. SIGUSR2 freezes the open watches:
// they stay connected, but receive nothing, not even their end. Later requests work.
// Usage: node watch-proxy.ts ADDRESS PORT SERVER CA CERTIFICATE KEY
import { readFileSync } from "node:fs";
import { createServer, request } from "node:https";

const [address, port, server = "", caFile = "", certificateFile = "", keyFile = ""] = process.argv.slice(2);
const ca = readFileSync(caFile);
const freezers = new Set<() => void>();

const proxy = createServer(
  { cert: readFileSync(certificateFile), key: readFileSync(keyFile) },
  (incoming, outgoing) => {
    const { method, headers, url: path = "/" } = incoming;
    const upstream = request(server, { method, headers, path, ca, agent: false });
    const fail = (): void => void outgoing.destroy();
    incoming.pipe(upstream);
    upstream.on("error", fail);
    outgoing.on("close", () => upstream.destroy());
    upstream.on("response", (response) => {
      const { connection: _, ...passed } = response.headers;
      outgoing.writeHead(response.statusCode ?? 502, passed).flushHeaders();
      response.on("error", fail).pipe(outgoing);
      if (new URL(path, server).searchParams.get("watch") !== "true") return;
      const freeze = (): void => void response.unpipe(outgoing).resume();
      freezers.add(freeze);
      outgoing.on("close", () => freezers.delete(freeze));
    });
  },
);
proxy.keepAliveTimeout = 0; // a write fails if its connection is closed at the same moment
proxy.listen(Number(port), address, () => console.log("listening"));

process.on("SIGUSR2", () => {
  for (const freeze of freezers) freeze();
  console.log(`froze ${freezers.size} watches at ${new Date().toISOString()}`);
});
