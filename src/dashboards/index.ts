// The Grafana dashboards, as data. `npm run generate` writes them to the top-level dashboards/ folder and the chart,
// and `stalewatch dashboards` writes them with the user's settings.
//
// Start with controllers.ts, jobs.ts or sync-period.ts, each of which lays out one dashboard. panels.ts has the panel
// types.
export { dashboardFiles, SELECTOR_VARIABLES, USES_VARIABLE } from "./files.ts";
