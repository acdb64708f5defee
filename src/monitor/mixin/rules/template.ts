// Prometheus parses each label as a Go template (https://pkg.go.dev/text/template), and rejects the whole rule file if one is broken.
import { TemplateError, type Token, tokensOf } from "./template-tokens.ts";

/** Those of Go, and https://prometheus.io/docs/prometheus/latest/configuration/template_reference/. */
const FUNCTIONS = new Set(
  `and call eq ge gt html index js le len lt ne not or print printf println slice urlquery
  args externalURL first graphLink humanize humanize1024 humanizeDuration humanizePercentage humanizeTimestamp label match now
  parseDuration pathPrefix query reReplaceAll safeHtml sortByLabel stripDomain stripPort strvalue tableLink title toDuration toLower
  toTime toUpper urlQueryEscape value`.split(/\s+/),
);
const VARIABLES = ["$", "$labels", "$externalLabels", "$externalURL", "$value"];
const CONSTANTS = new Set([".", "true", "false", "nil"]);
/** Keeps the recursion far from the limit of the stack. */
const MAX_TOKENS = 2_000;

/** Returns why Prometheus would reject the template, or undefined if it accepts it. */
export function templateProblem(template: string): string | undefined {
  try {
    const tokens = [...tokensOf(template)];
    if (tokens.length > MAX_TOKENS) return `it has more than ${MAX_TOKENS} words and marks`;
    new Parser(tokens).parse();
    return undefined;
  } catch (error) {
    if (error instanceof TemplateError) return error.message;
    throw error;
  }
}

interface Scope {
  /** A declaration adds to them. */
  readonly variables: string[];
  readonly isInRange: boolean;
}

const END: Token = { kind: "mark", text: "", followsSpace: false };

/** Checks the syntax and builds no tree. Each method consumes what it is named after, or throws `TemplateError`. */
class Parser {
  readonly #tokens: readonly Token[];
  readonly #defined = new Set<string>();
  #at = 0;

  constructor(tokens: readonly Token[]) {
    this.#tokens = tokens;
  }

  parse(): void {
    const scope = { variables: [...VARIABLES], isInRange: false };
    for (this.#list(scope); this.#peek() !== END; this.#list(scope)) {
      this.#expect("{{", "define");
      const name = this.#name();
      this.#expect("}}");
      this.#definition(name);
    }
  }

  /** Stops before an action that its caller has to handle. */
  #list(scope: Scope): void {
    while (this.#peek() !== END) {
      if (this.#peek().kind === "text") this.#at++;
      else if (["end", "else", "define"].includes(this.#peek(1).text)) return;
      else this.#action(scope);
    }
  }

  #action(scope: Scope): void {
    this.#expect("{{");
    const { text: keyword } = this.#peek();
    if (this.#skip("if", "range", "with")) {
      this.#control(keyword, scope);
    } else if (scope.isInRange && this.#skip("break", "continue")) {
      this.#expect("}}");
    } else if (this.#skip("template", "block")) {
      const name = this.#name();
      if (keyword === "block" || !this.#skip("}}")) this.#pipeline(scope, "}}");
      if (keyword === "block") this.#definition(name);
    } else {
      this.#pipeline(scope, "}}");
    }
  }

  #control(keyword: string, outer: Scope): void {
    const scope = { ...outer, variables: [...outer.variables] };
    const isRange = keyword === "range";
    this.#pipeline(scope, "}}", isRange);
    this.#list({ ...scope, isInRange: isRange || scope.isInRange });
    if (this.#peek(1).text === "else") {
      this.#expect("{{", "else");
      if (!isRange && this.#skip(keyword)) return this.#control(keyword, scope);
      this.#expect("}}");
      this.#list(scope);
    }
    return this.#expect("{{", "end", "}}");
  }

  #definition(name: string): void {
    const start = this.#at;
    this.#list({ variables: ["$"], isInRange: false });
    if (this.#at > start) {
      if (this.#defined.has(name)) throw new TemplateError(`the template ${name} is defined twice`);
      this.#defined.add(name);
    }
    this.#expect("{{", "end", "}}");
  }

  #name(): string {
    if (this.#peek().kind !== "string") throw this.#unexpected();
    return this.#next().text.slice(1, -1);
  }

  #pipeline(scope: Scope, end: string, isRange: boolean = false): void {
    const declares = (...marks: string[]): boolean => {
      if (this.#peek().kind !== "variable" || !marks.includes(this.#peek(1).text)) return false;
      scope.variables.push(this.#next().text);
      return this.#skip(...marks);
    };
    if (isRange && declares(",") && this.#peek().kind !== "variable") throw this.#unexpected();
    declares(":=", "=");
    this.#command(scope);
    while (this.#skip("|") && this.#peek().text !== end) {
      if (isConstant(this.#peek())) throw this.#unexpected();
      this.#command(scope);
    }
    this.#expect(end);
  }

  #command(scope: Scope): void {
    do this.#operand(scope);
    while (this.#peek().followsSpace && !["|", ")", "}}"].includes(this.#peek().text));
  }

  #operand(scope: Scope): void {
    const token = this.#peek();
    const { kind, text } = token;
    if (kind === "variable" && !scope.variables.includes(text)) throw new TemplateError(`unknown variable ${text}`);
    if (!isConstant(token)) {
      if (kind === "word" && !FUNCTIONS.has(text)) throw new TemplateError(`unknown function ${text}`);
      if (kind === "mark" && text !== "(") throw this.#unexpected();
    }
    this.#at++;
    if (text === "(") this.#pipeline(scope, ")");
    if (isConstant(token)) return;
    while (this.#peek().kind === "field" && !this.#peek().followsSpace) this.#at++;
  }

  #peek(ahead: number = 0): Token {
    return this.#tokens[this.#at + ahead] ?? END;
  }

  #next(): Token {
    return this.#tokens[this.#at++] ?? END;
  }

  /** Consumes the next token if it is one of these. */
  #skip(...texts: readonly string[]): boolean {
    const isNext = texts.includes(this.#peek().text);
    if (isNext) this.#at++;
    return isNext;
  }

  #expect(...sequence: readonly string[]): void {
    for (const text of sequence) if (!this.#skip(text)) throw this.#unexpected();
  }

  #unexpected(): TemplateError {
    return new TemplateError(this.#peek() === END ? "{{ end }} is missing" : `unexpected ${this.#peek().text}`);
  }
}

function isConstant({ kind, text }: Token): boolean {
  return kind === "string" || kind === "number" || CONSTANTS.has(text);
}
