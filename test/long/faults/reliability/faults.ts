import { eventually } from "../../../real/harness/index.ts";
import { createWidgets, deleteWidgets } from "./changes.ts";
import type { Fault } from "./fault-bed.ts";
import { outage } from "./outage.ts";

const HOUR = 3_600;

const faults: readonly Fault[] = [
  {
    name: "API server frozen for 70 s",
    seconds: 70,
    begin: ({ cluster }) => cluster.freezeApiServer(),
    end: ({ cluster }) => cluster.thawApiServer(),
  },
  {
    name: "etcd killed",
    begin: ({ cluster }) => cluster.killEtcd(),
    end: ({ cluster }) => cluster.startEtcd(),
  },
  {
    name: "history compacted while the API server is frozen",
    async begin({ cluster }) {
      cluster.freezeApiServer();
      await cluster.compactEtcd();
    },
    end: ({ cluster }) => cluster.thawApiServer(),
  },
  {
    name: "all connections half-open, new ones work",
    seconds: 0,
    async begin({ connections, jobs }) {
      // A read uses another connection than the watch.
      await jobs.readVersion(AbortSignal.timeout(60_000));
      connections.halfOpen();
    },
    end: () => {},
  },
  unavailable(429),
  unavailable(500),
  unavailable(503),
  {
    name: "clock of the sidecar one hour ahead",
    begin: ({ sidecar }) => sidecar.setClockAhead(HOUR * 1_000),
    end: ({ sidecar }) => sidecar.setClockAhead(0),
  },
  {
    name: "token expired",
    async begin(bed) {
      await bed.issueToken(-HOUR);
      bed.connections.cut();
    },
    end: (bed) => bed.issueToken(HOUR),
  },
  {
    name: "client certificate expired",
    connect: "certificate",
    begin(bed) {
      bed.expireCertificate();
      bed.connections.cut();
    },
    end: (bed) => bed.renewCertificate(),
  },
  {
    name: "permissions removed",
    async begin(bed) {
      await bed.removePermissions();
      bed.connections.cut();
    },
    end: (bed) => bed.addPermissions(),
  },
  {
    name: "CustomResourceDefinition deleted",
    begin: ({ cluster }) => deleteWidgets(cluster),
    end: ({ cluster }) => createWidgets(cluster),
  },
  {
    name: "kube-controller-manager killed",
    begin: ({ cluster }) => cluster.killControllerManager(),
    end: ({ cluster }) => cluster.startControllerManager(),
  },
  {
    name: "sidecar killed",
    begin: (bed) => bed.killSidecar(),
    end: (bed) => bed.startSidecar(),
  },
];

const outageBehindProxy: Fault = {
  name: "the same behind a proxy, which resets connections",
  begin: () => {},
  end: ({ cluster }) =>
    eventually("the API server is back", () => cluster.apiServers[0]?.isReady, { timeoutMs: 300_000 }),
};

/** A sidecar with a target reopens about 60 watches after a fault. Several such sidecars in one round would delay each other. */
export const rounds: readonly (readonly Fault[])[] = [[outage, outageBehindProxy], ...faults.map((fault) => [fault])];

function unavailable(status: number): Fault {
  return {
    name: `${status} with Retry-After: ${HOUR}`,
    connect: "http",
    begin: ({ responses }) => responses.refuse(status, { "retry-after": String(HOUR) }),
    end: ({ responses }) => responses.accept(),
  };
}
