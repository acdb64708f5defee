// What kube-apiserver says when it rejects a write of a Secret, as far as it can't contain a value.

/** Sentences without a variable part, from the request handlers, the storage layer and validation. */
const SENTENCES: readonly string[] = [
  "resourceVersion should not be set on objects to be created",
  "the namespace of the provided object does not match the namespace sent on the request",
  "the server could not find the requested resource",
  "the server does not allow this method on the requested resource",
  "the server is currently unable to handle the request",
  "the server was unable to return a response in the time allotted",
  "request did not complete within",
  "metadata.managedFields must be nil",
  "Incorrect version specified in apply patch",
  "invalid object type",
  "error decoding patch",
  "cannot set an ownerRef on a resource you can't delete",
  "Only one reference can have Controller set to true",
  "is disallowed from being an owner",
  "no new finalizers can be added if the object is being deleted",
  "name is neither a standard finalizer name nor is it fully qualified",
  "must be specified for an update",
  "must not be '..'",
  "must not be '.'",
  "must not start with '..'",
  "unexpected end of JSON input",
  "invalid syntax",
];

const PATTERNS: readonly RegExp[] = [
  /HTTP-Code: \d{3}/,
  // The object, and who has rejected it.
  /Operation cannot be fulfilled on secrets "[\w.-]+"|(?:Secret in version "\w+" )?cannot be handled as a Secret/,
  /(?:[Ss]ecrets?|namespaces)(?: "[\w.-]*")?(?: is invalid| is forbidden| not found| already exists)/,
  /User "[^"]+" cannot \w+ resource "secrets" in API group "" (?:in the namespace "[\w-]+"|at the cluster scope)/,
  /admission webhook "[\w.-]+" (?:denied the request(?: without explanation)?|does not support dry run)/,
  /(?:Internal error occurred: )?failed calling webhook "[\w.-]+"/,
  /ValidatingAdmissionPolicy '[\w.-]+'(?: with binding '[\w.-]+')?(?: denied request)?/,
  /(?:exceeded|status unknown for) quota: [\w.-]+(?:, (?:requested|used|limited): [a-z/]+=\d+)*/,
  /unable to create new content in namespace [\w-]+ because it is being terminated|object is being deleted/,
  /cannot set blockOwnerDeletion|the object has been modified(?:; please apply your changes to the latest version and try again)?/,
  /Precondition failed(?:: (?:UID|ResourceVersion) in precondition)?|uid mismatch|and no existing object was found/,
  /the (?:UID|ResourceVersion) in the precondition|does not match the (?:UID|ResourceVersion) in record/,
  /the (?:name|namespace) of the object|does not match the (?:name on the URL|namespace on the request)/,
  /Apply failed with \d+ conflicts?|conflicts? with "[^"]+"(?: using v1)?/,
  /the server rejected our request|Request entity too large|[Tt]oo many requests|Unauthorized|etcdserver: [a-z ]+/,
  /connection refused|context deadline exceeded|no endpoints available|x509: certificate [a-z ]+/,
  // The field.
  /\b(?:patch|data|stringData|type|immutable|metadata)(?:\.\w+|\[[^\]"]+\])*: (?:(?:Invalid|Required|Unsupported|Duplicate) value|Forbidden|Too long)/,
  /(?<= )\.(?:data|stringData|type|immutable|metadata)\b[\w./-]*(?:: expected (?:string|map|list|boolean))?/,
  /(?<= )\.\w+: field not declared in schema|(?:unknown|duplicate) field "[\w.-]+"/,
  // Its problem.
  /illegal base64 data(?: at input byte \d+)?|cannot unmarshal [a-z]+|into Go struct field [\w.]+ of type [\w.[\]]+|cannot convert \w+ to string/,
  /field is immutable(?: when `immutable` is set)?|(?:may not be more than|must have at most|must be no more than) \d+ (?:bytes|characters)|unknown patch type/,
  /(?:a lowercase RFC 1123 subdomain |a valid config key |name part )?must (?=consist of)|a valid label must be an empty string or /,
  /consist of (?:lower case )?alphanumeric characters(?:(?:,| or) '[-_.]')*(?:, and must start and end with an alphanumeric character)?/,
  /(?:(?:version|kind|name|uid) )?must not be empty|(?:name|prefix) part must be non-empty/,
  /invalid character|name or generateName is required|no kind "Secret" is registered for version/,
];

function literal(sentence: string): string {
  return sentence.replaceAll(".", "\\.");
}

/** Matches one phrase, as its only group. */
export const SAFE_PHRASE: RegExp = new RegExp(
  `(${[...SENTENCES.map(literal), ...PATTERNS.map(({ source }) => source)].join("|")})`,
);
