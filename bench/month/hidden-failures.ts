// Lasting faults that successes, deletions or a new sidecar pod could hide, each beside healthy work of the same kind.
import { DAY, HOUR, MINUTE, type Scenario } from "./scenario.ts";

const hiddenFailures: Scenario = {
  /** Eight tenants are backed up in turn every hour, and only a variable names each. It takes a second failure to single one out. */
  tenants({ job, every, incident, epochMs, random }) {
    const isBroken = incident("tenant-3", 10 * DAY, 13 * DAY, HOUR + 35 * MINUTE);
    for (let index = 0; index < 8; index++) {
      every(HOUR, (1 + index * 5) * MINUTE, () => {
        const work = `tenant-${index}`;
        const tries = [!(index === 3 && isBroken()) && random() > 0.01];
        job({ work, name: `erp-backup-${epochMs()}`, env: { TENANT: work }, ttl: 600, tries });
      });
    }
  },

  /** Six in ten runs fail, so it takes about 17 runs until ten have. */
  "mostly-failing"({ cronJob, incident, random }) {
    const isBroken = incident("sync", 17 * DAY, 19 * DAY, 2 * HOUR);
    cronJob({ name: "sync", minutes: 5 }, () => ({ ms: 20_000, tries: [random() > (isBroken() ? 0.6 : 0.02)] }));
  },

  /** A program deletes each Job 45 seconds after its end. */
  "cleaned-up"({ job, remove, every, after, incident, random }) {
    const isBroken = incident("", 25 * DAY + 6 * HOUR, 25 * DAY + 18 * HOUR);
    every(10 * MINUTE, MINUTE, () => {
      job({ generateName: "export-", tries: [!isBroken() && random() > 0.02] }, (run) =>
        after(45_000, () => remove(run)),
      );
    });
  },

  /** Helm deletes a failed hook, and the fix takes a working day, during which the sidecar's pod is replaced. */
  "deleted-hook"({ job, remove, at, after, incident }) {
    const isBroken = incident("", 4 * DAY + 9 * HOUR, 4 * DAY + 17 * HOUR);
    const hook = { name: "migrate", annotations: { "helm.sh/hook": "pre-upgrade" } };
    for (const time of [DAY, 4 * DAY + 9 * HOUR, 4 * DAY + 17 * HOUR])
      at(time, () => job({ ...hook, tries: [!isBroken()] }, (run) => after(1_000, () => remove(run))));
  },
};

export default hiddenFailures;
