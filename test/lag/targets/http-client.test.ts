import { join } from "node:path";
import { expect, it } from "vitest";
import { readCredentials } from "../../../src/lag/targets/http-client.ts";
import { selfSignedPair } from "../../../src/library/server/self-signed.ts";
import { SAVED_FORMS } from "../../file-forms.ts";
import { folderOf } from "../../cluster/sources/files.ts";

const { cert, key } = selfSignedPair(0);

it.each(SAVED_FORMS)("the files of a token, a CA and a client certificate can be saved with %s", async (_, save) => {
  const folder = folderOf({ token: save("abc.def\n"), cert: save(cert), key: save(key) });
  const [tokenFile, certFile, keyFile] = [join(folder, "token"), join(folder, "cert"), join(folder, "key")];
  const credentials = await readCredentials(
    { tokenFile, caFile: certFile, certFile, keyFile },
    (what) => new Error(what),
  );
  expect(credentials).toEqual({ token: "abc.def", ca: cert.trim(), cert: cert.trim(), key: key.trim() });
});
