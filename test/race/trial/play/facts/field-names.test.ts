// Each rule of a trial that reads a name has a name that it must match, and a similar innocent one that it must not.
import { describe, expect, it } from "vitest";
import { frameworkFixes, FRAMEWORK_FIXES } from "../../../../../src/race/trial/report/fixes.ts";
import {
  ATTEMPT_KEYS,
  CREDENTIAL_NAMES,
  isAttemptKey,
  isIncidental,
  isOfTrial,
  namesCredential,
  SKIP_RULES,
  TRIAL_NAMES,
} from "../../../../../src/race/trial/play/facts/field-names.ts";

/** `examples` has a matching and an innocent name for each of the `rules`. Both must contain the name of their rule. */
function describeRules(title, rules, matches, examples) {
  describe(title, () => {
    it("have examples for each rule", () => {
      expect(Object.keys(examples)).toEqual(rules);
    });

    it.each(Object.entries(examples))("have the rule %s: %j", (rule, names) => {
      expect(names.map((name) => name.toLowerCase().includes(rule))).toEqual([true, true]);
      expect(names.map(matches)).toEqual([true, false]);
    });
  });
}

describeRules("the skipped fields of a status", Object.keys(SKIP_RULES), (name) => isIncidental(name, "x", true), {
  conditions: ["podConditions", "preconditions"],
  message: ["syncMessage", "messagebus"],
  reason: ["failure_reason", "reasoningModel"],
  error: ["HTTPErrors", "errorless"],
  history: ["history", "prehistory"],
  events: ["recentEvents", "eventsUrl"],
  duration: ["durationSeconds", "perduration"],
  uid: ["podUID", "liquid"],
  time: ["startTime", "runtime"],
  since: ["readySince", "salesIncentive"],
  at: ["started_at", "format"],
  elapsed: ["elapsed", "relapsed"],
  last: ["lastSync", "lastName"],
  generation: ["observedGeneration", "regeneration"],
  revision: ["currentRevision", "prevision"],
  resourceversion: ["seenResourceVersion", "resourceVersioning"],
  attempt: ["attempts", "unattempted"],
  retr: ["retryCount", "retrieval"],
  reconcil: ["reconciles", "reconciler"],
  hash: ["specHash", "hashicorpVault"],
  checksum: ["checksum/config", "checksummer"],
});

describeRules("the fields of the trial", Object.keys(TRIAL_NAMES), isOfTrial, {
  stalewatch: ["stalewatch.dev/touched", "stalewatcher"],
  nodename: ["nodeName", "nodeNamespace"],
});

describeRules("the skipped labels and annotations", ATTEMPT_KEYS, isAttemptKey, {
  attempt: ["example.com/attempts", "attempts.example.com/ready"],
  retr: ["example.com/retries", "example.com/retrieved"],
  error: ["example.com/last-error", "example.com/terror"],
});

describeRules("the names of credentials", Object.keys(CREDENTIAL_NAMES), namesCredential, {
  password: ["data.PGPASSWORD", "data.passwordless"],
  pass: ["data.db_pass", "data.bypass"],
  secret: ["spec.clientSecret", "spec.secret.secretName"],
  token: ["spec.tokens[].value", "spec.tokenizer"],
  cred: ["spec.credentials.admin", "spec.credit"],
  auth: ["data.basicAuth", "data.author"],
  key: ["data.tls.key", "spec.topologyKey"],
});

describe("outside a status", () => {
  const NOON = "2026-01-01T12:00:00Z";
  /** For each rule, a field that records the way, and a setting that differs from it in its name or in its value. */
  const EXAMPLES = {
    time: [`startTime=${NOON}`, "startTime=morning"],
    since: ["since=1767268800", "since=v2"],
    at: [`restartedAt=${NOON}`, "restartedAt=boot"],
    elapsed: ["elapsed=3", "relapsed=3"],
    last: ["lastError=x", "keepLast=x"],
    generation: ["ownerGeneration=2", "ownerGeneration=second"],
    revision: ["revision=2", "revisionHistoryLimit=2"],
    resourceversion: ["resourceVersion=2", "resourceVersion=v2"],
    attempt: ["attempts=2", "maxAttempts=2"],
    retr: ["retryCount=2", "retrySeconds=2"],
    reconcil: ["reconciles=2", "maxConcurrentReconciles=2"],
    hash: ["configHash=x", "hashAlgorithm=x"],
    checksum: ["checksum=x", "checksumType=x"],
  };
  const rules = Object.keys(SKIP_RULES);

  it("each rule that applies has examples", () => {
    expect(Object.keys(EXAMPLES)).toEqual(rules.filter((rule) => SKIP_RULES[rule].elsewhere));
  });

  it.each(Object.entries(EXAMPLES))("the rule %s skips only the first of %j", (_, fields) => {
    expect(fields.map((field) => isIncidental(...field.split("="), false))).toEqual([true, false]);
  });

  it.each(rules.filter((rule) => !SKIP_RULES[rule].elsewhere))("the field %s is compared", (name) => {
    expect([true, false].map((isInStatus) => isIncidental(name, "1", isInStatus))).toEqual([true, false]);
  });
});

it("each framework has a User-Agent, and a similar one that is not its own", () => {
  const agents = [
    ["stalewatch/1.0", "stalewatcher/1.0"],
    ["kopf/1.0", "my-kopf/1.0"],
    ["fabric8-kubernetes-client/7.0", "fabric8-kubernetes-client-mock/7.0"],
  ];
  const fixes = agents.map((pair) => pair.map((agent) => frameworkFixes({ "user-agent": agent }, undefined)));
  expect(fixes).toEqual(FRAMEWORK_FIXES.map(([, fix]) => [[fix], []]));
});
