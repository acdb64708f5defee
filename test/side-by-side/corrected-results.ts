import type { CorrectedResult } from "./differences.ts";

/** The tag or commit with which the checkout is compared: 0.3.0. */
export const LAST_RELEASE = "1e85d10314a9a8983101cd835e2e44bfd2900a6c";

/** What that release got wrong. An entry should match as little as it can, and must match something. */
export const CORRECTED_RESULTS: readonly CorrectedResult[] = [
  {
    reason: "jobs pod/NAME left out the Jobs that the pod owns, which 0.2.0 had shown",
    line: /^jobs (po|pods?)(\.v1)?\/\S+ -f jobs-owned-by-Pod\//i,
    difference:
      /^exit code 0 became 10$|^changed \.(counts\.\w+|healthy|objects\.jobs): 0 |^changed \.objects\.pods: 1 /,
  },
  {
    reason: "Jobs and pods without a status were dropped, so the answer said that the dump had none",
    line: /^jobs -f (Job|Pod)-without-status\//,
    difference:
      /^changed \.(objects\.\w+|counts\.unknown): 0 |^lost \.remarks$|^lost \.unread\[\]: (pods|jobs\.batch)$/,
  },
  {
    reason: "A Job without a status counted as gone, so its CronJob had a false finding",
    line: /^jobs -f Job-without-status\/\S+\/(vault-sidecar|cni-no-ip)\//,
    difference:
      /^changed \.findings\[\]\.\w+: "(stale-active-jobs|JobNotFound|critical)" |^lost \.findings\[\](: stale-active-jobs|\.cause|\.next\[\]: .*kube-controller-manager.*)$|^lost \.groups\[\]: CronJob controller$/,
  },
  {
    reason: "A Job without a status counted as gone, so the CronJob controller was blamed",
    line: /^controllers -f Job-without-status\/\S+\/(vault-sidecar|cni-no-ip)\//,
    difference:
      /^exit code 10 became 1$|^changed \.controllers\[\]\.(status: "\w+" became "idle"|waiting: \d became 0)$|^lost \.controllers\[\]\.(finding|waitingObjects\[\]: CronJob)$/,
  },
  {
    reason: "The blocked deletion of a custom resource without a status had no finding, unlike in 0.2.0",
    line: /^controllers -f (NodeClaim|MachineDeployment)-without-status\//,
    difference:
      /^exit code [01] became 10$|^new warning: NodeClaim .* it has no status|^changed \.unchecked\[\]\.reason: "unreadable" became "no-convention"$/,
  },
  {
    reason: "wait -- NAME ran the program with the name of a failed Job, for which 0.2.0 had waited",
    line: /^wait .* -- sync$/,
    difference: /^exit code 0 became 10$/,
  },
  {
    reason: "wait --timeout -- NAME did not wait for a Job that does not exist yet, as 0.2.0 had",
    line: /^wait .* -- [a-z-]+$/,
    difference: /^exit code 127 became 1$/,
  },
  {
    reason: "The alerts about a stale cache fired too late, after up to 22 minutes",
    line: /^explain Stalewatch(CacheLagging|StaleSkips|StaleReads) /,
    difference: /^changed \.rules\[\]\.for: "\d+m" became "6m"$/,
  },
  {
    reason: "A restart was advised without the log, and pods were to be checked that run, so there are fewer steps",
    line: /(^| )controllers /,
    difference:
      /^lost \.controllers\[\]\.finding\.next\[\]: (If the log shows no other cause, restart it|If it runs but does nothing, restart it)\./,
  },
  {
    reason: "A pod with a volume claim counted as paused, although the scheduler had answered it",
    line: /^controllers -f test\/field\/reports\/(rook-prepare-no-pv|volumes-in-two-zones)\//,
    difference:
      /^changed \.controllers\[\]\.(objects\.paused: \d became 0|lastAnswerAt: .*|status: "idle" became "ok"|why: .* became "")$/,
  },
  {
    reason: "A type that cannot be decoded left the row of its program idle",
    line: /^controllers -f HelmChart-without-status\//,
    difference: /^changed \.controllers\[\]\.status: "idle" became "unknown"$/,
  },
  {
    reason: "A Job that had used most of its backoff limit was reported only after 30 minutes",
    line: /^replay field\/recordings\/restarts-without-failing\./,
    difference: /^changed \.transitions\[\]\.(at|finding\.ageSeconds): /,
  },
];
