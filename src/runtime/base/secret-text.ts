// The API server quotes a whole Secret in some errors, and a webhook or a policy can quote a value in any form. So a text about a Secret
// keeps only the phrases that are known to have no value.

const KNOWN_PHRASES: readonly RegExp[] = [
  /HTTP-Code: \d{3}/,
  // The object, and who has rejected it.
  /Operation cannot be fulfilled on secrets "[\w.-]+"|cannot be handled as a Secret/,
  /(?:[Ss]ecrets?|namespaces)(?: "[\w.-]*")?(?: is invalid| is forbidden| not found| already exists)/,
  /User "[^"]+" cannot \w+ resource "secrets" in API group "" (?:in the namespace "[\w-]+"|at the cluster scope)/,
  /admission webhook "[\w.-]+" denied the request|(?:Internal error occurred: )?failed calling webhook "[\w.-]+"/,
  /ValidatingAdmissionPolicy '[\w.-]+'(?: with binding '[\w.-]+')?(?: denied request)?/,
  /(?:exceeded|status unknown for) quota: [\w.-]+(?:, (?:requested|used|limited): [a-z/]+=\d+)*/,
  /unable to create new content in namespace [\w-]+ because it is being terminated|object is being deleted/,
  /cannot set blockOwnerDeletion|the object has been modified(?:; please apply your changes to the latest version and try again)?/,
  /Precondition failed|Apply failed with \d+ conflicts?|conflicts? with "[^"]+"(?: using v1)?/,
  /the server rejected our request|Request entity too large|[Tt]oo many requests|Unauthorized|etcdserver: [a-z ]+/,
  /connection refused|context deadline exceeded|no endpoints available|x509: certificate [a-z ]+/,
  // The field.
  /\b(?:patch|data|stringData|type|immutable|metadata)(?:\.\w+|\[[^\]"]+\])*: (?:(?:Invalid|Required|Unsupported|Duplicate) value|Forbidden|Too long)/,
  /(?<= )\.(?:data|stringData|type|immutable|metadata)\b[\w./-]*(?:: expected (?:string|map|list|boolean))?/,
  /(?<= )\.\w+: field not declared in schema|(?:unknown|duplicate) field "[\w.-]+"/,
  // Its problem.
  /illegal base64 data(?: at input byte \d+)?|cannot unmarshal [a-z]+|into Go struct field [\w.]+ of type [\w.[\]]+|cannot convert \w+ to string/,
  /field is immutable(?: when `immutable` is set)?|(?:may not be more than|must have at most|must be no more than) \d+ (?:bytes|characters)|unknown patch type/,
  /(?:must )?consist of (?:lower case )?alphanumeric characters(?:(?:,| or) '[-_.]')*|invalid character|name or generateName is required/,
];

const KNOWN: RegExp = new RegExp(`(${KNOWN_PHRASES.map(({ source }) => source).join("|")})`);
/** The API server names no object if it cannot decode a patch. */
const NO_OBJECT = /^ "" is invalid: /;
const QUOTED_VALUE = /(?<=Invalid value: )"[^"\\]*(?:\\.[^"\\]*)*"/g;
const SEPARATOR = /^[\s:,[\]-]*$/;
const REDACTED = "[redacted]";

/** Returns a text of the API server about a Secret, without anything that could be a value. */
export function redactSecretText(text: string): string {
  // Known phrases are at the odd positions.
  const parts = text.replace(NO_OBJECT, "").replace(QUOTED_VALUE, "?").split(KNOWN);
  const kept = parts.map((part, at) => (at % 2 === 1 || SEPARATOR.test(part) ? part : ` ${REDACTED} `));
  return kept.join("").trim();
}

/** Returns what to do about a value that is not base64, or undefined for any other problem of a Secret. */
export function base64Remedy(text: string): string | undefined {
  if (!text.includes("illegal base64 data")) return undefined;
  const data = /\\"data\\":\{(.*?)\},\\"(?:immutable|kind)\\"/.exec(text)?.[1] ?? "";
  const key = /(?:^|",)\\"([\w.-]+)\\":\\"(?!(?:[A-Za-z\d+/=]{4})*\\")/.exec(data)?.[1];
  return `encode ${key ? `data[${key}]` : "each value of data"} in base64, or use stringData`;
}

/** The start of an `ApiException` of client-node, or of a quoted patch. */
const RESPONSE = /HTTP-Code: \d{3}|patch: Invalid value: \\*"/;
/** In a quoted object, a kind with a name after it is only a reference. */
const NAMES_SECRET =
  /kind\\*":\\*"(?:Secret|secrets)\b(?!\\+",\\+"name\\)|Kind=Secret\b|as a Secret\b|map\[(?:data|stringData):/;

/** Redacts a response that another client has put into a text, if the response itself shows that it is about a Secret. */
export function withoutQuotedSecret(text: string): string {
  // A caller without a type checker can pass any value.
  const start = typeof text === "string" ? text.search(RESPONSE) : -1;
  if (start < 0) return text;
  const response = text.slice(start);
  if (!NAMES_SECRET.test(response)) return text;
  // An `ApiException` has escaped the message twice.
  const message = response.startsWith("HTTP-Code") ? unescaped(unescaped(response)) : response;
  const remedy = base64Remedy(message);
  const redacted = redactSecretText(message);
  return text.slice(0, start) + (remedy ? `${redacted}: ${remedy}` : redacted);
}

function unescaped(text: string): string {
  return text.replaceAll(/\\(["\\])/g, "$1");
}
