import { resources } from "../../src/library/kube/index.ts";
import type { EmbeddedCluster } from "../../src/testing/index.ts";

/** The defaults of client-go. */
const RENEWAL_MS = 2_000;
const DURATION_SECONDS = 15;

/** Creates Leases and renews each in turn, as leaders do. Disposing deletes them, because an expired Lease would be a problem. */
export function holdLeases(objects: EmbeddedCluster["objects"], count: number): Disposable {
  const refs = Array.from({ length: count }, (_, index) => ({ namespace: `operator-${index}`, name: "leader" }));
  for (const metadata of refs) {
    const spec = {
      holderIdentity: `${metadata.namespace}-6d8f7c9b54-x7k2p_${crypto.randomUUID()}`,
      leaseDurationSeconds: DURATION_SECONDS,
      acquireTime: microTime(),
      renewTime: microTime(),
      leaseTransitions: 0,
    };
    objects.create(resources.leases, { metadata, spec });
  }
  let renewals = 0;
  const timer = setInterval(() => {
    const ref = refs[renewals % count] as (typeof refs)[number];
    objects.patch(resources.leases, ref, { spec: { renewTime: microTime() } });
    renewals += 1;
  }, RENEWAL_MS / count);
  return {
    [Symbol.dispose]() {
      clearInterval(timer);
      for (const ref of refs) objects.delete(resources.leases, ref);
    },
  };
}

function microTime(): string {
  return new Date().toISOString().replace("Z", "000Z");
}
