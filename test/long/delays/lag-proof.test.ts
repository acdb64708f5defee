import { describeLagProof } from "./lag-proof/suite.ts";

describeLagProof({
  delays: [
    { late: "jobs", delaySeconds: 0 },
    { late: "pods", delaySeconds: 10 },
    { late: "jobs", delaySeconds: 40 },
  ],
  scrapes: 5,
  scrapeEveryMs: 5_000, // also the timeout of a scrape, which a busy machine must meet
  precisionMs: 100,
});
