import { createWidgets, deleteWidgets } from "./changes.ts";
import type { Fault } from "./fault-bed.ts";

const HOUR = 3_600;

export const faults: readonly Fault[] = [
  {
    name: "API server frozen for 70 s",
    seconds: 70,
    begin: ({ cluster }) => cluster.freezeApiServer(),
    end: ({ cluster }) => cluster.thawApiServer(),
  },
  {
    name: "API server killed",
    begin: ({ cluster }) => cluster.killApiServer(),
    end: ({ cluster }) => cluster.startApiServer(),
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
    begin: ({ connections }) => connections.halfOpen(),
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

function unavailable(status: number): Fault {
  return {
    name: `${status} with Retry-After: ${HOUR}`,
    connect: "http",
    begin: ({ responses }) => responses.refuse(status, { "retry-after": String(HOUR) }),
    end: ({ responses }) => responses.accept(),
  };
}
