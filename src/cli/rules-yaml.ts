import { Document, isScalar, visit } from "yaml";
import { ruleComments } from "../alerting/index.ts";

/** Prometheus and kubectl read YAML 1.1, in which these may be a boolean, a number, a time or null. */
const AMBIGUOUS = /^(?:y|n|yes|no|on|off|<<|=|[-+.\d][-+.:\w]*|\d{4}-.*)$/i;
/** Their parser takes these for line breaks, or rejects them. */
const SPECIAL = /[\x7f-\x9f\u2028\u2029\ufeff\ufffe\uffff]/g;

/** Returns rules or routes as YAML for a person to review: each rule has its comment, and its expression is a block. */
export function yamlOf(rules: object): string {
  const comments = ruleComments();
  let hasRules = false;
  const document = new Document(rules);
  visit(document, {
    Seq(_, list) {
      if (!list.items.every((item) => isScalar<string>(item))) return;
      list.flow = true;
      for (const item of list.items) if (AMBIGUOUS.test(item.value)) item.type = "QUOTE_DOUBLE";
    },
    Map(_, map) {
      const lines = map.has("expr") && comments.get(String(map.get("alert") ?? map.get("record")));
      hasRules ||= map.has("expr");
      if (lines) map.commentBefore = lines.map((line) => line.slice(1)).join("\n");
    },
    Pair(_, { key, value }) {
      if (!isScalar<string>(key) || !isScalar<string>(value)) return;
      if (AMBIGUOUS.test(key.value)) key.type = "QUOTE_DOUBLE";
      const isAmbiguous = AMBIGUOUS.test(value.value) && !/^\d+[hms]$/.test(value.value);
      if (isAmbiguous || /[\t\n]/.test(value.value) || value.value.search(SPECIAL) >= 0) value.type = "QUOTE_DOUBLE";
      if (key.value === "expr" && /^[\n -~]+$/.test(value.value)) value.type = "BLOCK_LITERAL";
      if (/^(?:summary|description)$/.test(key.value) && /^[!-~][ -~]{99,}[!-~]$/.test(value.value))
        value.type = "BLOCK_FOLDED";
    },
  });
  return document
    .toString({ lineWidth: hasRules ? 120 : 0, doubleQuotedAsJSON: true })
    .replaceAll(SPECIAL, (char) => `\\u${char.charCodeAt(0).toString(16).padStart(4, "0")}`);
}
