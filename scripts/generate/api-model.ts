import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { Extractor, ExtractorConfig, ExtractorLogLevel, type IConfigFile } from "@microsoft/api-extractor";

const root = join(import.meta.dirname, "../..");

/** The entry points of the package, with their declaration files. */
const entries = {
  stalewatch: "index.d.ts",
  "stalewatch/client-node": "client-node.d.ts",
  "stalewatch/patterns": "patterns.d.ts",
  "stalewatch/testing": "testing/index.d.ts",
} as const;

export type EntryPoint = keyof typeof entries;

export const entryPoints = Object.keys(entries) as readonly EntryPoint[];

/** An export, or a member of one, as API Extractor describes it. */
export interface ApiItem {
  readonly kind: string;
  /** Has a `~` before the name of a type that isn't exported. */
  readonly canonicalReference: string;
  /** Missing for constructors and call signatures. */
  readonly name?: string;
  /** With its comment signs; empty if there is no comment. */
  readonly docComment?: string;
  readonly excerptTokens?: readonly { readonly text: string; readonly canonicalReference?: string }[];
  readonly members?: readonly ApiItem[];
}

export interface ApiModel {
  /** The exports and the types that they mention. */
  readonly items: readonly ApiItem[];
}

let models: ReadonlyMap<EntryPoint, ApiModel> | undefined;

/** Returns the public API of an entry point. The first call compiles the declarations. */
export function apiModel(entry: EntryPoint): ApiModel {
  models ??= extractAll();
  return models.get(entry) as ApiModel;
}

function extractAll(): ReadonlyMap<EntryPoint, ApiModel> {
  // Inside the repository, because the declarations import packages.
  const folder = mkdtempSync(join(root, ".api-"));
  try {
    const options = ["--project", "tsconfig.build.json", "--emitDeclarationOnly", "--outDir", folder];
    execFileSync(join(root, "node_modules/.bin/tsc"), options, { cwd: root, stdio: "inherit" });
    return new Map(entryPoints.map((entry) => [entry, extract(folder, entry)]));
  } finally {
    rmSync(folder, { recursive: true });
  }
}

function extract(folder: string, entry: EntryPoint): ApiModel {
  const name = entry.replace("/", "-");
  const paths = { entry: join(folder, entries[entry]), model: join(folder, `${name}.json`) };
  const { succeeded } = Extractor.invoke(
    ExtractorConfig.prepare({
      configObject: configuration(paths),
      configObjectFullPath: undefined,
      packageJsonFullPath: join(root, "package.json"),
    }),
    {
      localBuild: true,
      messageCallback: (message) => void (message.handled = message.logLevel !== ExtractorLogLevel.Error),
    },
  );
  if (!succeeded) throw new Error(`cannot extract the public API of ${entry}`);
  const { members: [model] = [] } = JSON.parse(readFileSync(paths.model, "utf8")) as ApiItem;
  return { items: model?.members ?? [] };
}

interface Paths {
  readonly entry: string;
  readonly model: string;
}

function configuration({ entry, model }: Paths): IConfigFile {
  const compilerOptions = {
    target: "es2024",
    lib: ["es2024", "esnext.disposable"],
    module: "nodenext",
    types: ["node"],
    strict: true,
    noEmit: true,
    skipLibCheck: true,
    allowImportingTsExtensions: true,
  };
  return {
    projectFolder: root,
    mainEntryPointFilePath: entry,
    compiler: { overrideTsconfig: { compilerOptions, files: [entry] } },
    apiReport: { enabled: false },
    docModel: { enabled: true, apiJsonFilePath: model, includeForgottenExports: true },
    dtsRollup: { enabled: false },
    tsdocMetadata: { enabled: false },
    newlineKind: "lf",
    messages: {
      // Doc comments are plain Markdown without release tags.
      tsdocMessageReporting: { default: { logLevel: ExtractorLogLevel.None } },
      extractorMessageReporting: {
        default: { logLevel: ExtractorLogLevel.Warning },
        "ae-missing-release-tag": { logLevel: ExtractorLogLevel.None },
        "ae-undocumented": { logLevel: ExtractorLogLevel.None },
        // Types that users never name are not exported.
        "ae-forgotten-export": { logLevel: ExtractorLogLevel.None },
      },
    },
  };
}
