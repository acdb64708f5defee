import type { Transport } from "../../../library/base/index.ts";
import type { Api } from "../cluster/api.ts";
import { parsePath, typeName } from "../cluster/paths.ts";

/** Returns a transport that creates the namespace of a Lease before the Lease. Only the operator's installation would create it. */
export function withLeaseNamespaces(api: Api): Transport {
  return {
    async exchange(request) {
      const path = parsePath(request.path);
      if (request.method === "POST" && path?.namespace && typeName(path) === "leases.coordination.k8s.io")
        await api.send("POST", "/api/v1/namespaces", { metadata: { name: path.namespace } });
      return await api.transport.exchange(request);
    },
    close: () => api.transport.close(),
  };
}
