import type { Page, PageState } from "../../library/status/page/index.ts";
import type { FindingsState } from "../../cluster/findings/page/index.ts";
import type { JobsReport } from "../report.ts";

/** What the page knows about Jobs. */
export interface JobsState extends FindingsState {
  /** `young`: the number of pending findings. */
  readonly jobs: Pick<JobsReport, "objects" | "notes" | "unread"> & {
    readonly young: number;
  };
}

export type JobsPage = Page<PageState & JobsState>;
