import { readFileSync } from "node:fs";
import { defineConfig, type OxlintOverride } from "oxlint";

interface Layer {
  layer: string[];
  is: string;
}

/** Top layer first: a folder imports only folders of lower layers, and of another folder only its index.ts. */
const layers = JSON.parse(readFileSync(new URL("layers.json", import.meta.url), "utf8")) as Layer[];

const folders = layers.flatMap(({ layer }) => layer);

/** `group` patterns read like .gitignore: later ones with "!" take back. */
const insides = folders.flatMap((name) => [
  `../${name}/*`,
  `!../${name}/index.ts`,
  `../../${name}/*`,
  `!../../${name}/index.ts`,
]);

const layerRules: OxlintOverride[] = layers.flatMap(({ layer }, level) =>
  layer.map((folder) => {
    const forbidden = layers.slice(0, level + 1).flatMap((other) => other.layer.filter((name) => name !== folder));
    const upwards = {
      regex: `^(\\.\\./)+(${forbidden.join("|")})/`,
      message: "import only from lower layers (layers.json)",
    };
    const served = {
      regex: "^(\\.\\./)+testing/",
      message: "only demo/, tests and examples import the embedded API server",
    };
    const secrets = {
      regex: "^(\\.\\./)+kube/index\\.ts$",
      importNames: ["loadCluster"],
      message: "use loadClusterWithoutSecrets, which never reads Secrets",
    };
    const sideways = { group: insides, message: "import another folder through its index.ts" };
    return {
      files: [`src/${folder}/**`],
      rules: {
        "no-restricted-imports": [
          "error",
          {
            patterns: [
              ...(forbidden.length > 0 ? [upwards] : []),
              ...(folder === "demo" ? [] : [served]),
              ...(folder === "cli" ? [secrets] : []),
              sideways,
            ],
          },
        ],
      },
    };
  }),
);

const config: ReturnType<typeof defineConfig> = defineConfig({
  plugins: ["typescript", "unicorn", "oxc", "import", "promise", "node"],
  categories: { correctness: "error", suspicious: "error", perf: "error" },
  options: { typeAware: true },
  ignorePatterns: ["dist/**", "node_modules/**", "test/deprecated/job-runner/**"],
  rules: {
    "import/no-default-export": "error",
    "import/no-cycle": "error",
    "oxc/no-barrel-file": "off",
    "no-await-in-loop": "off",
    "no-underscore-dangle": "off",
    "typescript/no-unsafe-type-assertion": "off",
    "oxc/no-map-spread": "off",
    "typescript/no-generated-empty-object-type": "off",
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
  ],
});

export default config;
