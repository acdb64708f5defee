// Works out from a Helm or kubectl command line which cluster and namespace its Jobs will be in.
//
// For `stalewatch wait -- helm upgrade shop ./chart -n prod`, we should watch `prod`, and treat `shop` as the release.
// Finding the release means knowing which flags take a value, which is why they're listed here. We don't interpret
// other programs, whose `-n` could mean anything.
import { basename } from "node:path";
import { omitUndefined } from "../../../library/base/index.ts";
import type { ConnectionOverrides } from "../../../library/kube/index.ts";
import type { KubeconfigSettings } from "../../flags/common.ts";
import type { Terminal } from "../../terminal.ts";
import { type Arguments, parseArguments, type Syntax } from "./arguments.ts";
import { type KubectlCall, reportingCall } from "./kubectl.ts";

/** Where a command creates its Jobs. */
export interface CommandScope {
  readonly namespace: string | undefined;
  readonly kubeconfig: KubeconfigSettings;
  /** Empty unless the command selects a different API server than its context does. */
  readonly overrides: ConnectionOverrides;
  readonly helm: HelmCall | undefined;
  /** Set if the output of the command names the Jobs that it has written. */
  readonly kubectl: KubectlCall | undefined;
}

export interface HelmCall {
  /** Without aliases: `uninstall` for `delete`. */
  readonly subcommand: string;
  /** Undefined if Helm generates the name, the subcommand has none, or the word may be the value of an unknown flag. */
  readonly release: string | undefined;
  /** The target of a rollback, if it is given. */
  readonly revision: string | undefined;
}

type Setting = keyof KubeconfigSettings | Exclude<keyof ConnectionOverrides, "asUid"> | "namespace";

interface Program extends Syntax {
  /** The flag for each setting, and the environment variable that it overrides. */
  readonly settings: Readonly<Partial<Record<Setting, readonly [flag: string, variable?: string]>>>;
}

/** The Helm 3 and 4 flags that take a value: all global ones, and those of the subcommands that run hooks. */
const HELM_VALUE_FLAGS = `burst-limit ca-file cascade cert-file color content-cache description filter history-max key-file keyring
  kube-apiserver kube-as-group kube-as-user kube-ca-file kube-context kube-tls-server-name kube-token kubeconfig labels name-template
  namespace output password post-renderer post-renderer-args qps registry-config repo repository-cache repository-config set set-file
  server-side set-json set-literal set-string timeout username v values version vmodule`;

/** The same commands' boolean flags. `--wait` and `--dry-run` only take a value after `=`. */
const HELM_SWITCHES = `atomic cleanup-on-fail create-namespace debug dependency-update devel disable-openapi-validation dry-run enable-dns
  force force-conflicts force-replace generate-name hide-notes hide-secret ignore-not-found insecure-skip-tls-verify install keep-history
  kube-insecure-skip-tls-verify logs no-hooks pass-credentials plain-http recreate-pods render-subchart-notes replace
  reset-then-reuse-values reset-values reuse-values rollback-on-failure skip-crds skip-schema-validation take-ownership verify wait
  wait-for-jobs`;

const HELM: Program = {
  withValue: new Set([...HELM_VALUE_FLAGS.split(/\s+/), "colour"]),
  switches: new Set(HELM_SWITCHES.split(/\s+/)),
  letters: { f: "values", g: "generate-name", i: "install", l: "labels", n: "namespace", o: "output", v: "v" },
  settings: {
    namespace: ["namespace", "HELM_NAMESPACE"],
    kubeconfig: ["kubeconfig"],
    context: ["kube-context", "HELM_KUBECONTEXT"],
    server: ["kube-apiserver", "HELM_KUBEAPISERVER"],
    token: ["kube-token", "HELM_KUBETOKEN"],
    as: ["kube-as-user", "HELM_KUBEASUSER"],
    asGroups: ["kube-as-group", "HELM_KUBEASGROUPS"],
    certificateAuthority: ["kube-ca-file", "HELM_KUBECAFILE"],
    tlsServerName: ["kube-tls-server-name", "HELM_KUBETLS_SERVER_NAME"],
    insecureSkipTlsVerify: ["kube-insecure-skip-tls-verify", "HELM_KUBEINSECURE_SKIP_TLS_VERIFY"],
  },
};

/** `--server-side` takes a value in `upgrade` and `rollback`, but not in `install`. */
const HELM_INSTALL: Syntax = {
  withValue: new Set([...HELM.withValue].filter((flag) => flag !== "server-side")),
  switches: new Set([...HELM_SWITCHES.split(/\s+/), "server-side"]),
  letters: HELM.letters,
};

/** All global flags, and `--output`. */
const KUBECTL_VALUE_FLAGS = `as as-group as-uid cache-dir certificate-authority client-certificate client-key cluster context kubeconfig
  kuberc log-flush-frequency namespace output password profile profile-output request-timeout server tls-server-name token user username v
  vmodule`;

const KUBECTL: Program = {
  withValue: new Set(KUBECTL_VALUE_FLAGS.split(/\s+/)),
  letters: {
    i: "stdin",
    n: "namespace",
    o: "output",
    q: "quiet",
    R: "recursive",
    s: "server",
    t: "tty",
    v: "v",
    w: "watch",
  },
  settings: {
    namespace: ["namespace"],
    kubeconfig: ["kubeconfig"],
    context: ["context"],
    clusterName: ["cluster"],
    userName: ["user"],
    server: ["server"],
    token: ["token"],
    as: ["as"],
    asGroups: ["as-group"],
    certificateAuthority: ["certificate-authority"],
    clientCertificate: ["client-certificate"],
    clientKey: ["client-key"],
    tlsServerName: ["tls-server-name"],
    insecureSkipTlsVerify: ["insecure-skip-tls-verify"],
  },
};

/** Recognizes a program by its file name, including versioned names such as `helm3`. */
function recognizeProgram(path: string): Program | undefined {
  const name = basename(path, ".exe");
  if (/^helm(?:-?v?\d[\d.]*)?$/.test(name)) return HELM;
  return name === "kubectl" || name === "oc" ? KUBECTL : undefined;
}

/** Returns undefined for a program other than Helm, kubectl and oc. */
export function scopeOf([path = "", ...args]: readonly string[], env: Terminal["env"]): CommandScope | undefined {
  const program = recognizeProgram(path);
  if (!program) return undefined;
  const isHelmInstall = program === HELM && parseArguments(args, HELM).operands[0] === "install";
  const parsed = parseArguments(args, isHelmInstall ? HELM_INSTALL : program);
  const valuesOf = (setting: Setting): readonly string[] => {
    const [flag = "", variable = ""] = program.settings[setting] ?? [];
    const fromEnv = env[variable] ?? "";
    return parsed.flags.get(flag) ?? (setting === "asGroups" ? fromEnv.split(",") : [fromEnv]);
  };
  const valueOf = (setting: Setting): string | undefined => valuesOf(setting).at(-1) || undefined;
  const groups = valuesOf("asGroups").filter(Boolean);
  const overrides = omitUndefined({
    clusterName: valueOf("clusterName"),
    server: valueOf("server"),
    userName: valueOf("userName"),
    token: valueOf("token"),
    as: valueOf("as"),
    asGroups: groups.length > 0 ? groups : undefined,
    certificateAuthority: valueOf("certificateAuthority"),
    clientCertificate: valueOf("clientCertificate"),
    clientKey: valueOf("clientKey"),
    tlsServerName: valueOf("tlsServerName"),
    insecureSkipTlsVerify: /^(?:1|t|true)$/i.test(valueOf("insecureSkipTlsVerify") ?? "") || undefined,
  });
  return {
    namespace: valueOf("namespace"),
    kubeconfig: omitUndefined({ kubeconfig: valueOf("kubeconfig"), context: valueOf("context") }),
    // In the context's own cluster, keep its user, who may be allowed to read more than the one that the command acts
    // as.
    overrides: overrides.server === undefined && overrides.clusterName === undefined ? {} : overrides,
    helm: program === HELM ? parseHelmCall(parsed) : undefined,
    kubectl: program === KUBECTL ? reportingCall(parsed) : undefined,
  };
}

const UNINSTALL_ALIASES: ReadonlySet<string> = new Set(["del", "delete", "un"]);

/**
 * How many operands a subcommand needs for the first one to be the release. With only a chart, `install` generates a
 * name.
 */
const RELEASE_OPERANDS: ReadonlyMap<string, number> = new Map([
  ["install", 2],
  ["upgrade", 2],
  ["rollback", 1],
  ["uninstall", 1],
  ["test", 1],
]);

function parseHelmCall({ operands: [typed = "", ...operands], ambiguous, flags }: Arguments): HelmCall {
  const subcommand = UNINSTALL_ALIASES.has(typed) ? "uninstall" : typed;
  const hasSeveral = subcommand === "uninstall" && operands.length > 1;
  const needed = RELEASE_OPERANDS.get(subcommand) ?? Number.POSITIVE_INFINITY;
  const generatesName = flags.has("generate-name") || flags.has("name-template");
  // If Helm needs every operand, none of them is the value of a flag.
  const hasSpare = operands.length > needed || generatesName;
  const isAmbiguous = hasSpare && (ambiguous.has(1) || (subcommand === "rollback" && ambiguous.has(2)));
  const hasRelease = operands.length >= needed && !hasSeveral && !isAmbiguous;
  return {
    subcommand,
    release: hasRelease ? operands[0] : undefined,
    revision: subcommand === "rollback" ? operands[1] : undefined,
  };
}
