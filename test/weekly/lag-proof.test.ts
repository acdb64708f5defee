import { describeLagProof } from "../long/delays/lag-proof/suite.ts";

const delays = (["jobs", "pods"] as const).flatMap((late) =>
  [0, 3, 10, 40].map((delaySeconds) => ({ late, delaySeconds })),
);

describeLagProof({ delays, scrapes: 20, scrapeEveryMs: 1_000, precisionMs: 20 });
