// Runs `stalewatch race --tests`. A project's own envtest suite is run without a delay, and then once for each type with that
// type's events late. envtest starts the stand-in (stand-in.ts) as its kube-apiserver, which puts a proxy (late-proxy.ts) before the
// real one. suite-output.ts reads the results of the tests, through test-wrapper.ts where it can. oracle.ts evaluates each failure, and
// gaps.ts finds the tests that are left open. Start with suite-trial.ts.
export type { OtherFailure, SuiteRace, SuiteResult, TestFailure } from "./result.ts";
export { runSuite } from "./suite-run.ts";
export { DEFAULT_SUITE_DELAY_MS, runSuiteTrial, titleOf } from "./suite-trial.ts";
