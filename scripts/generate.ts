// Writes what is generated from the sources: `npm run generate`. With --check it writes nothing and fails when a file has drifted.
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import { stringify } from "yaml";
import { renderFlagsPage } from "./generate/flags-doc.ts";
import { alertmanagerFile, alertmanagerNotes, inhibitionsFile, slackMessage } from "../src/alerting/index.ts";
import { dashboardFiles } from "../src/dashboards/index.ts";
import { LAGGING_REASONS, STALLED_REASONS } from "../src/alerting/stale-reasons.ts";
import { pagesWithOutputs, withOutputs } from "../test/docs/outputs.ts";
import { DOCUMENTED, recordingFiles } from "../test/field/recordings.ts";
import { allAlertsDoc } from "./generate/all-alerts-doc.ts";
import { chartFiles } from "./generate/chart.ts";
import { controllersDoc, profilesDoc } from "./generate/controllers-doc.ts";
import { fieldCasesDoc } from "./generate/field-cases-doc.ts";
import { libraryMetricsForGo } from "./generate/go-metrics.ts";
import { recommendedPeriodsForGo } from "./generate/go-periods.ts";
import { goVersionFile } from "./generate/go-version.ts";
import { metricsDoc } from "./generate/metrics-doc.ts";
import { referencePages } from "./generate/reference-doc.ts";
import { MIXIN_HEADER, ruleFiles } from "./generate/rule-files.ts";
import { traceSearches, withTraceSearch } from "./generate/runbook-traces.ts";
import { goRemediesFile, withReasons } from "./generate/stale-reasons.ts";
import { checksDoc } from "./generate/checks-doc.ts";

const REASONS_OF_ALERT: Readonly<Record<string, typeof STALLED_REASONS>> = {
  StalewatchWatchLagging: LAGGING_REASONS,
  StalewatchWatchStalled: STALLED_REASONS,
};

/** Every generated file by its path, as its whole text. */
const files: Readonly<Record<string, () => string | Promise<string>>> = {
  ...ruleFiles(),
  "alerts/alertmanager.yaml": () => yaml(alertmanagerFile(), alertmanagerNotes.file),
  "charts/stalewatch/slack.yaml": () => yaml(slackMessage, ["The templates of a Slack message."]),
  "alerts/inhibitions.yaml": () => yaml(inhibitionsFile(), alertmanagerNotes.inhibitions),
  ...Object.fromEntries(Object.entries(dashboardFiles()).map(([name, text]) => [`dashboards/${name}`, () => text])),
  "docs/reference/all-alerts.md": allAlertsDoc,
  "test/field/README.md": fieldCasesDoc,
  "docs/reference/metrics.md": metricsDoc,
  "go/stalewatch/testdata/library-metrics.json": libraryMetricsForGo,
  "go/stalewatch/testdata/recommended-periods.json": recommendedPeriodsForGo,
  "go/stalewatch/internal/cachestate/remedies.go": goRemediesFile,
  "go/stalewatch/internal/telemetry/release.go": goVersionFile,
  "docs/reference/flags.md": renderFlagsPage,
  "docs/reference/checks.md": checksDoc,
  "docs/reference/controllers.md": () => controllersDoc(read("docs/reference/controllers.md") ?? ""),
  "docs/reference/profiles.md": () => profilesDoc(read("docs/reference/profiles.md") ?? ""),
  ...Object.fromEntries(Object.entries(referencePages()).map(([name, page]) => [`docs/reference/${name}`, page])),
  ...Object.fromEntries(Object.entries(recordingFiles(DOCUMENTED)).map(([path, text]) => [path, () => text])),
  ...Object.fromEntries(
    Object.entries(traceSearches).map(([alert, search]) => {
      const path = `docs/runbooks/${alert}.md`;
      const reasons = REASONS_OF_ALERT[alert];
      const page = (): string => withTraceSearch(read(path) ?? "", search);
      return [path, () => (reasons ? withReasons(page(), reasons) : page())];
    }),
  ),
  ...chartFiles,
};

const check = process.argv.includes("--check");
const drifted: string[] = [];
const pages = pagesWithOutputs();
for (const path of new Set([...Object.keys(files), ...pages])) {
  const made = (await files[path]?.()) ?? read(path) ?? "";
  const text = pages.includes(path) ? await withOutputs(made) : made;
  if (read(path) === text) continue;
  drifted.push(path);
  if (check) continue;
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, text);
}
for (const path of drifted)
  console.log(check ? `${path} is not what the sources say: npm run generate` : `wrote ${path}`);
if (check && drifted.length > 0) process.exitCode = 1;

function yaml(value: object, notes: readonly string[]): string {
  const comment = notes.map((line) => `# ${line}\n`).join("");
  return `${MIXIN_HEADER}${comment}${stringify(value, { lineWidth: 0 })}`;
}

function read(path: string): string | undefined {
  try {
    return readFileSync(path, "utf8");
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "ENOENT") return undefined;
    throw error;
  }
}
