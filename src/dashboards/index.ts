// dashboards/
export { dashboardFiles, SELECTOR_VARIABLES, USES_VARIABLE } from "./files.ts";
