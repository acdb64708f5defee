import { describeLateApiServer } from "./late-api-server/suite.ts";

describeLateApiServer({ name: "an API server whose watch cache is 60 s behind", delayMs: 60_000 });
