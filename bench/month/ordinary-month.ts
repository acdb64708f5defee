// A busy cluster's month, with six incidents among its routine failures. The names follow the real tools, but the failure rates are assumed.
import { DAY, HOUR, MINUTE, type Owner, type Run, type Scenario, type Tools } from "./scenario.ts";

const LETTERS_AND_DIGITS = "abcdefghijklmnopqrstuvwxyz0123456789";

/** Five services deploy twice a day. 5% of their migrations fail, and someone deploys a fix within an hour. */
function deployments(tools: Tools, isHelm: boolean, nameOf: (service: string, revision: number) => string): void {
  const { job, remove, after, inOfficeHours, random } = tools;
  for (const service of ["api", "billing", "search", "web", "auth"]) {
    const ofHelm = {
      labels: { app: service, "app.kubernetes.io/managed-by": "Helm" },
      annotations: {
        "helm.sh/hook": "pre-upgrade",
        "helm.sh/hook-delete-policy": "before-hook-creation,hook-succeeded",
      },
    };
    let revision = 10;
    let last: Run | undefined;
    let isBusy = false;
    const deploy = (isFix: boolean): void => {
      if (isBusy && !isFix) return;
      isBusy = true;
      const name = nameOf(service, revision++);
      if (last?.name === name) remove(last);
      const metadata = isHelm ? ofHelm : { labels: { app: service }, ttl: 3_600 };
      last = job({ work: service, name, ...metadata, ms: 40_000, tries: [isFix || random() > 0.05] }, (run) => {
        isBusy = !run.ok;
        if (!run.ok) after(random.between(10, 60) * MINUTE, () => deploy(true));
        else if (isHelm) after(1_000, () => remove(run));
      });
    };
    inOfficeHours(2, () => deploy(false));
  }
}

function fourTries(succeeds: () => boolean): readonly boolean[] {
  return Array.from({ length: 4 }, succeeds);
}

const ordinaryMonth: Scenario = {
  /** One Job for each build, named as by Buildkite's stack. */
  "ci-uuid"({ job, incident, inOfficeHours, random }) {
    const isBroken = incident("", 15 * DAY + 10 * HOUR, 15 * DAY + 13 * HOUR);
    inOfficeHours(100, () => {
      const id = random.uuid();
      const metadata = { name: `buildkite-${id}`, labels: { "buildkite.com/job-uuid": id } };
      job({ ...metadata, ttl: 600, ms: random.between(1, 8) * MINUTE, tries: [!isBroken() && random() > 0.1] });
    });
  },

  "ci-generate"({ job, incident, inOfficeHours, random }) {
    const isBroken = incident("", 15 * DAY + 10 * HOUR, 15 * DAY + 13 * HOUR);
    const metadata = { generateName: "build-", labels: { app: "build" } };
    inOfficeHours(100, () => {
      job({ ...metadata, ttl: 600, ms: random.between(1, 8) * MINUTE, tries: [!isBroken() && random() > 0.1] });
    });
  },

  /** The name ends with the pipeline's number. */
  "ci-numbered"({ job, inOfficeHours, random }) {
    let number = 48_210;
    inOfficeHours(30, () => {
      job({ name: `e2e-${number++}`, ttl: 600, ms: random.between(1, 8) * MINUTE, tries: [random() > 0.1] });
    });
  },

  /** GitLab's runner, Tekton and Argo Workflows create pods instead of Jobs, so there is nothing to play. */
  "bare-pods"() {},

  /** KubernetesJobOperator adds a random suffix, labels only the pod, and retries after five minutes. */
  airflow({ job, every, after, epochMs, random }) {
    for (const [index, task] of ["extract", "transform", "load"].entries()) {
      const attempt = (runId: string, number: number): void => {
        const name = `job-${task}-${random.word(8, LETTERS_AND_DIGITS)}`;
        job({ work: task, name, args: [task, runId], ttl: 3_600, ms: 3 * MINUTE, tries: [random() > 0.1] }, (run) => {
          if (!run.ok && number < 4) after(5 * MINUTE, () => attempt(runId, number + 1));
        });
      };
      every(HOUR, (5 + index * 15) * MINUTE, () => attempt(`scheduled-${epochMs()}`, 1));
    }
  },

  /** A ScaledJob works off a queue, which delivers a failed message again. */
  keda({ job, owner, history, incident, at, after, random, END }) {
    const metadata = { generateName: "thumbnails-", owner: owner("keda.sh", "ScaledJob", "thumbnails") };
    const keep = history(5);
    const isBroken = incident("", 20 * DAY + 9 * HOUR, 20 * DAY + 12 * HOUR);
    const attempt = (number: number): void => {
      job({ ...metadata, ms: random.between(0.5, 3) * MINUTE, tries: [!isBroken() && random() > 0.1] }, (run) => {
        after(30_000, () => keep(run));
        if (!run.ok && number < 3) after(5 * MINUTE, () => attempt(number + 1));
      });
    };
    for (let time = 0; time < END; time += -Math.log(1 - random()) * 15 * MINUTE) at(time, () => attempt(1));
  },

  "hook-fixed": (tools) => deployments(tools, true, (service) => `${service}-migrate`),
  "hook-revision": (tools) => deployments(tools, true, (service, revision) => `${service}-migrate-${revision}`),
  "hook-sha": (tools) => deployments(tools, false, (service) => `${service}-migrate-${tools.random.hex(7)}`),

  flaky({ cronJob, incident, random }) {
    const isBroken = incident("sync", 9 * DAY + 14 * HOUR, 9 * DAY + 16 * HOUR);
    cronJob({ name: "sync", minutes: 5 }, () => ({ ms: 20_000, tries: [!isBroken() && random() > 0.02] }));
  },

  /** Each repository is maintained hourly, a failure is retried after five minutes, and only three Jobs are kept. */
  velero({ job, remove, incident, at, after, epochMs, random }) {
    const isBroken = incident("repo-2", 11 * DAY + 3 * HOUR, 12 * DAY + 3 * HOUR);
    for (let index = 0; index < 5; index++) {
      const repository = `repo-${index}-default-kopia`;
      const kept: Run[] = [];
      const maintain = (): void => {
        const metadata = {
          name: `${repository}-maintain-job-${epochMs()}`,
          labels: { "velero.io/repo-name": repository },
        };
        const tries = [!(index === 2 && isBroken()) && random() > 0.005];
        job({ work: `repo-${index}`, ...metadata, ms: 10_000, tries }, (run) => {
          kept.push(run);
          for (const old of kept.splice(0, kept.length - 3)) remove(old);
          after(run.ok ? HOUR : 5 * MINUTE, maintain);
        });
      };
      at((index + 1) * MINUTE, maintain);
    }
  },

  longhorn({ cronJob, incident, random }) {
    const isBroken = incident("backup", 17 * DAY, 20 * DAY - HOUR);
    cronJob({ name: "snapshot", minutes: 60 }, () => ({ backoffLimit: 3, tries: fourTries(() => random() > 0.05) }));
    cronJob({ name: "backup", minutes: 1_440 }, () => {
      return { ms: 10 * MINUTE, backoffLimit: 3, tries: fourTries(() => !isBroken() && random() > 0.05) };
    });
  },

  /** Operators replace Jobs that have fixed names. The first pod often fails. */
  "rook-k3s"({ job, remove, owner, every, random }) {
    const rerun = (name: string, ownedBy: Owner, intervalMs: number): void => {
      let last: Run | undefined;
      every(intervalMs, HOUR, () => {
        if (last) remove(last);
        const tries = [random() > 0.3, random() > 0.3, true];
        last = job({ name, owner: ownedBy, work: name, backoffLimit: 6, ms: 20_000, tries });
      });
    };
    const ceph = owner("ceph.rook.io", "CephCluster", "rook-ceph");
    for (const node of ["a", "b", "c"]) rerun(`rook-ceph-osd-prepare-node-${node}`, ceph, DAY);
    rerun("helm-install-traefik", owner("helm.cattle.io", "HelmChart", "traefik"), 7 * DAY);
  },

  /** Each run waits for a node, and 3% of the pods lose theirs. */
  spot({ cronJob, random }) {
    for (const [name, backoffLimit] of [
      ["with-retries", 6],
      ["without-retries", 0],
    ] as const) {
      cronJob({ name, minutes: 60 }, () => ({
        ms: 20 * MINUTE,
        waitMs: random.between(1, 4) * MINUTE,
        backoffLimit,
        tries: [random() > 0.03 || "spot", random() > 0.03 || "spot", true],
      }));
    }
  },
};

export default ordinaryMonth;
