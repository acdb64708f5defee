import { getCACertificates } from "node:tls";
import * as fc from "fast-check";

// The same trials in every run, so that a change cannot fail by chance. To repeat one failure, pass the reported `seed` and `path` to
// `fc.assert`. The suites in test/long choose their own seed.
fc.configureGlobal({ seed: 20_261_130 });

// Node reads them only once, and would keep a CA that a test has put into SSL_CERT_FILE.
getCACertificates("system");
