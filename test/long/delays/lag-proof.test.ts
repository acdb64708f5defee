import { describeLagProof } from "./lag-proof/suite.ts";

describeLagProof({
  delays: [
    { late: "jobs", delaySeconds: 0 },
    { late: "pods", delaySeconds: 10 },
    { late: "jobs", delaySeconds: 40 },
  ],
  scrapes: 8,
  scrapeEveryMs: 2_000,
  precisionMs: 100,
});
