import { describeLateApiServer } from "./late-api-server/suite.ts";

const featureGates = ["ConsistentListFromCacheSkipTimeoutFallback"];

describeLateApiServer({ name: "an API server whose watch cache is 60 s behind", delayMs: 60_000 });

describeLateApiServer({
  name: "an API server that is 60 s behind and answers with 429",
  delayMs: 60_000,
  featureGates,
});
