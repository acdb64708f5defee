import { readFileSync } from "node:fs";
import { join } from "node:path";
import { root } from "./files.ts";

/** Where the module is in the repository. Its path ends with this folder, and its tags start with it. */
const FOLDER = "go/stalewatch";

/**
 * Returns the page that tells `go get` which repository has the module. It maps the module's domain to the repository's root, and
 * Go finds the folder from the rest of the path. Go then checks that the domain's own page agrees, so both must serve it.
 */
export function goGetPage(repository: string): string {
  const module = /^module (\S+)/m.exec(readFileSync(join(root, FOLDER, "go.mod"), "utf8"))?.[1] ?? "";
  const domain = module.replace(`/${FOLDER}`, "");
  return `<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="go-import" content="${domain} git ${repository}">
<title>${module}</title>
</head>
<body>
<p>The source of <code>${module}</code> is at <a href="${repository}">${repository}</a>.</p>
</body>
</html>
`;
}
