import { type CronJobsReport, cronJobTypes } from "../../jobs/cronjobs/index.ts";
import type { Command, Context } from "./definition.ts";
import { cronJobsListing } from "../tables/cronjobs.ts";
import { clusterFlags, cronFlags, type CronSettings, namespacesOf, scopeFlags, sidecarFlags } from "../flags/common.ts";
import { toggle } from "../flags/definition.ts";
import { cronJobsEvidence } from "../../reports/index.ts";
import { selectorFlags, watchFlags } from "../flags/selection.ts";
import { listingFlags } from "../listing.ts";
import { cronJobNameOf, notFound } from "../named-job.ts";
import { unreadBySidecar } from "../unread.ts";
import { fileFlags } from "../flags/files.ts";
import type { Question, QuestionSettings } from "../question.ts";
import { runQuestion } from "../run-question.ts";
import { isInNamespaces, pluralOf, type Unread } from "../../cluster/sources/index.ts";
import { resources } from "../../library/kube/index.ts";

type CronJobsSettings = QuestionSettings & CronSettings;
type SentReport = CronJobsReport & { readonly conclusion: string };

export const command: Command<CronJobsSettings> = {
  flags: {
    ...scopeFlags,
    ...selectorFlags,
    ...fileFlags,
    ...listingFlags,
    ...watchFlags,
    exitCode: toggle(
      "--exit-code",
      "exit with 10 if stalewatch jobs reports a problem with a CronJob or one of its Jobs. Otherwise exit " +
        "with 1 if the result is incomplete",
    ),
    ...cronFlags,
    ...clusterFlags,
    ...sidecarFlags(["filename", "at", "cron-time-zone", "kubeconfig", "context"]),
  },
  argument: ["[NAME]", "show only the CronJob with this name; cronjob/NAME works too"],
  examples: [
    "stalewatch cronjobs -n shop",
    "stalewatch cronjobs nightly-export",
    "stalewatch cronjobs -l team=billing -o wide --watch",
    "stalewatch cronjobs --sidecar http://127.0.0.1:8083 -o json",
  ],
  async run(settings, context) {
    const { cronTimeZone, selector } = settings;
    const name = context.argument === undefined ? undefined : cronJobNameOf(context.argument);
    const question: Question<CronJobsReport> = {
      feature: "cronJobs",
      types: cronJobTypes,
      isAboutOneObject: name !== undefined,
      options: { cronTimeZone },
      ask: (reports, namespaces) => reports.cronJobs({ namespaces, selector }),
      askSidecar: () => fromSidecar(settings, context),
      select: (report) => ({
        ...report,
        cronJobs: report.cronJobs.filter((one) => name === undefined || one.name === name),
      }),
      check({ cronJobs, unread }, namespaces) {
        if (name === undefined || cronJobs.some((one) => one.name === name)) return;
        throw notFound("CronJob", name, namespaces, unread);
      },
      evidence: cronJobsEvidence,
      listing: (report, view) => cronJobsListing(report, view, context.terminal),
    };
    return await runQuestion(question, settings, context);
  },
};

async function fromSidecar(settings: CronJobsSettings, { signal }: Context): Promise<CronJobsReport> {
  const { selector } = settings;
  const namespaces = namespacesOf(settings);
  const path = selector === undefined ? "cronjobs" : `cronjobs?selector=${encodeURIComponent(selector)}`;
  const { querySidecar } = await import("../clients/sidecar.ts"); // a dump needs no HTTP client
  const sent = await querySidecar<SentReport>(path, "cronJobs", settings, signal);
  const cronJobs = sent.cronJobs.filter(({ namespace }) => isInNamespaces(namespaces, namespace));
  return { ...sent, cronJobs, unread: [...unreadBySidecar(sent, namespaces), ...unattributed(sent)] };
}

/** A problem that no CronJob is marked with may belong to one that the user asked about. */
function unattributed({ conclusion, cronJobs }: SentReport): readonly Unread[] {
  if (conclusion !== "problem" || cronJobs.some(({ problem }) => problem)) return [];
  const message = "the sidecar reports a problem, but doesn't say which CronJob has it: upgrade the sidecar";
  return [{ what: pluralOf(resources.cronJobs), namespace: null, required: true, message }];
}
