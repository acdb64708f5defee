import type { Job } from "../../library/kube/index.ts";
import type { Check } from "../definition.ts";
import { endingCheck } from "./failure-not-recorded.ts";

export const successNotRecorded: Check<Job> = {
  id: "success-not-recorded",
  title: "Job success is not recorded",
  description: "The Job has the `SuccessCriteriaMet` condition but never gets `Complete`.",
  ...endingCheck({ interim: "SuccessCriteriaMet", terminal: "Complete", result: "succeeded" }),
  explanation:
    "The Job has succeeded. The Job controller adds the `Complete` condition only after all pods have terminated and are counted. Until then, everything that waits for the Job continues to wait.",
  sources: ["https://github.com/kubernetes/kubernetes/blob/master/pkg/controller/job/job_controller.go"],
};
