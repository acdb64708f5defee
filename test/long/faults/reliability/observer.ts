// Loaded into `stalewatch run` with --import: serves the names and versions in its caches and its memory usage, and can change its clock.
// See observed-sidecar.ts.
import { createServer } from "node:http";
import { registerHooks } from "node:module";
import { setImmediate } from "node:timers/promises";
import type { Informer } from "../../../../src/library/cache/index.ts";

/** Weak, so that a stopped informer does not count as memory in use. */
const informers: WeakRef<Informer>[] = [];

// The bundle does not export the class, so it gets a field that announces each instance. If none does, the tests find no caches and fail.
Object.assign(globalThis, { announce: (informer: Informer) => informers.push(new WeakRef(informer)) });
registerHooks({
  load(url, context, next) {
    const loaded = next(url, context);
    if (typeof loaded.source !== "string") return loaded;
    const definition = /^(?:var Informer = class|class Informer) \{/m;
    return { ...loaded, source: loaded.source.replace(definition, "$& #announced = announce(this);") };
  },
});

const { now } = Date;
const server = createServer((request, response) => {
  const { pathname, searchParams } = new URL(request.url ?? "", "http://localhost");
  if (pathname === "/memory") {
    void memoryInUse().then((usage) => response.end(JSON.stringify(usage)));
    return;
  }
  if (pathname === "/clock") {
    const aheadMs = Number(searchParams.get("ahead"));
    Date.now = () => now() + aheadMs;
  }
  response.end(
    JSON.stringify(
      informers
        .flatMap((ref) => ref.deref() ?? [])
        .filter(isRunning)
        .map(contents),
    ),
  );
});
server.listen(Number(process.env["STALEWATCH_TEST_OBSERVER"]), "127.0.0.1").unref();

async function memoryInUse(): Promise<NodeJS.MemoryUsage> {
  globalThis.gc?.();
  await setImmediate(); // Buffers are freed after the collection.
  globalThis.gc?.();
  return process.memoryUsage();
}

function isRunning(informer: Informer): boolean {
  return !["starting", "stopped"].includes(informer.status().state);
}

function contents({ resource: { group, version, resource }, scope, lister }: Informer): object {
  const versions = lister
    .list()
    .map(({ metadata }) => [`${metadata.namespace}/${metadata.name}`, metadata.resourceVersion]);
  const base = group === "" ? "/api" : `/apis/${group}`;
  const within = scope.namespace === undefined ? "" : `/namespaces/${scope.namespace}`;
  const { labelSelector = "", fieldSelector = "" } = scope;
  const query = new URLSearchParams({ labelSelector, fieldSelector }).toString();
  return { list: `${base}/${version}${within}/${resource}?${query}`, versions: Object.fromEntries(versions) };
}
