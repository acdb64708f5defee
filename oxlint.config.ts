import { readFileSync } from "node:fs";
import { defineConfig, type OxlintOverride } from "oxlint";

interface Layer {
  folder: string;
  /** Features do not import each other. */
  isFeature?: boolean;
}

/** Top layer first. A folder may import only the folders below it, and only through an index.ts. */
const layers = JSON.parse(readFileSync(new URL("layers.json", import.meta.url), "utf8")) as Layer[];

const folders = layers.map(({ folder }) => folder);

/** The only folders that the race detector shares with the sidecar. */
const SHARED_WITH_RACE = /^(race|formats|library)\//;

/** Everything but the library, as the first part of a path. */
const outsideFolders = [...new Set(folders.map((folder) => folder.replace(/\/.*/, "")))].filter(
  (folder) => folder !== "library",
);

/** Any file but an index.ts. The linter's regular expressions have no lookahead. */
const NOT_INDEX = ".*([^x]|[^e]x|[^d]ex|[^n]dex|[^i]ndex|[^/]index)\\.ts$";
const THROUGH_INDEX = "import another folder through its index.ts";

/** Matches an import of one of the `others` in `folder`. Between siblings, as in library/, the path does not name their parent. */
function importOf(folder: string, others: readonly string[], file = ""): string {
  const parent = folder.replace(/[^/]*$/, "");
  const paths = others.map((other) => (other.startsWith(parent) ? other.slice(parent.length) : other));
  return `^(\\.\\./)+(${paths.join("|")})/${file}`;
}

function layerRule(folder: string, allowed: readonly string[]): OxlintOverride {
  const forbidden = [...folders, "testing", "examples"].filter((other) => other !== folder && !allowed.includes(other));
  const upwards = { regex: importOf(folder, forbidden), message: "import only from lower layers (layers.json)" };
  const inside = { regex: importOf(folder, allowed, NOT_INDEX), message: THROUGH_INDEX };
  const secrets = {
    regex: importOf(folder, ["library/kube"]),
    importNames: ["loadCluster"],
    message: "use loadClusterWithoutSecrets, which never reads Secrets",
  };
  const patterns = [upwards, ...(allowed.length > 0 ? [inside] : []), ...(folder === "cli" ? [secrets] : [])];
  return { files: [`src/${folder}/**`], rules: { "no-restricted-imports": ["error", { patterns }] } };
}

/** The folders of race/trial/, the top one first. */
const TRIAL_PARTS = ["report", "judge", "play", "simulation", "cluster"];

/** An override replaces the earlier ones of its rule, so this one repeats what the whole layer may import. */
function trialPartRule(part: string, level: number): OxlintOverride {
  const unshared = folders.filter((folder) => !SHARED_WITH_RACE.test(folder));
  const above = [...TRIAL_PARTS.slice(0, level), "suite", "local", "testing", ...unshared];
  const upwards = { regex: `^(\\.\\./)+(${above.join("|")})/`, message: "import only from lower folders" };
  const inside = { regex: `^(\\.\\./)+(library|formats)/${NOT_INDEX}`, message: THROUGH_INDEX };
  const patterns = [upwards, inside];
  return { files: [`src/race/trial/${part}/**`], rules: { "no-restricted-imports": ["error", { patterns }] } };
}

/** `doctor` examines the sidecar, so unlike the rest of cli/ it has no use for the demo or the race detector. */
const doctorRule: OxlintOverride = {
  ...layerRule(
    "cli",
    folders.filter((folder) => !/^(cli$|demo$|race\/)/.test(folder)),
  ),
  files: ["src/cli/doctor/**"],
};

const outsideLibrary = {
  regex: `^\\.\\.?/(${outsideFolders.join("|")}|testing|examples)/`,
  message: "the entry points of the library import only from library/",
};

const layerRules: OxlintOverride[] = [
  ...layers.map(({ folder, isFeature }, level) => {
    const below = layers
      .slice(level + 1)
      .filter((other) => !(isFeature && other.isFeature))
      .filter((other) => !folder.startsWith("race/") || SHARED_WITH_RACE.test(other.folder));
    return layerRule(folder, [
      ...below.map((other) => other.folder),
      ...(["demo", "race/local"].includes(folder) ? ["testing"] : []),
    ]);
  }),
  ...TRIAL_PARTS.map(trialPartRule),
  doctorRule,
  // The embedded API server stands beside the stack.
  layerRule("testing", ["race/trial", "library/manager", "library/kube", "library/base"]),
  { files: ["src/*.ts"], rules: { "no-restricted-imports": ["error", { patterns: [outsideLibrary] }] } },
];

const config: ReturnType<typeof defineConfig> = defineConfig({
  plugins: ["typescript", "unicorn", "oxc", "import", "promise", "node"],
  categories: { correctness: "error", suspicious: "error", perf: "error" },
  options: { typeAware: true },
  // npm ci does not install the libraries of tools/grafana/page. The suite `dashboards` checks its types.
  ignorePatterns: ["dist/**", "node_modules/**", "tools/grafana/page/**"],
  rules: {
    "import/no-default-export": "error",
    "import/no-cycle": ["error", { ignoreTypes: false }],
    "oxc/no-barrel-file": "off",
    "no-await-in-loop": "off",
    "no-underscore-dangle": "off",
    "typescript/no-unsafe-type-assertion": "off",
    "oxc/no-map-spread": "off",
    "typescript/no-generated-empty-object-type": "off",
    // Both forbid `return void effect()`, and the compiler already rejects a missing result.
    "typescript/consistent-return": "off",
    "typescript/no-meaningless-void-operator": "off",
    // client-node declares its models as classes, but takes plain objects.
    "typescript/no-unsafe-class-instance-assignment": "off",
    // Tests cast bad input to `never` on purpose.
    "typescript/no-unsafe-never": "off",
    "unicorn/prefer-add-event-listener": "off",
    "unicorn/no-array-sort": "off",
    "unicorn/no-array-reverse": "off",
    "import/no-unassigned-import": "off",
    "promise/always-return": "off",
    "typescript/no-floating-promises": "error",
    "typescript/no-misused-promises": "error",
    "typescript/no-explicit-any": "error",
    "typescript/consistent-type-imports": "error",
    "no-shadow": "off",
    "max-lines": ["error", { max: 350, skipBlankLines: true, skipComments: true }],
    complexity: ["error", { max: 15 }],
    "max-depth": ["error", { max: 4 }],
    "max-params": ["error", { max: 5 }],
    // The script of the status page brings the types of the DOM, which would hide these mistakes.
    "no-restricted-globals": [
      "error",
      "name",
      "event",
      "status",
      "stop",
      "close",
      "open",
      "length",
      "parent",
      "origin",
    ],
    eqeqeq: "error",
  },
  overrides: [
    ...layerRules,
    {
      files: ["test/**", "bench/**", "*.config.ts", "scripts/**"],
      rules: {
        "max-lines": ["error", { max: 600, skipBlankLines: true, skipComments: true }],
        "typescript/unbound-method": "off",
        "import/no-default-export": "off",
      },
    },
    {
      files: ["test/**", "bench/**"],
      rules: {
        "no-restricted-properties": [
          "error",
          ...["prototype", "__proto__", "getPrototypeOf", "setPrototypeOf"].map((property) => ({
            property,
            message: "Patch no prototype: pass a transport, a clock or a log, and observe that.",
          })),
        ],
      },
    },
  ],
});

export default config;
