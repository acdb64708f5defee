import { oneLine, spacedDuration } from "../../base/index.ts";

/** Markup that `html` has created. No other text becomes markup. */
class Markup {
  readonly text: string;

  constructor(text: string) {
    this.text = text;
  }
}

export type Html = Markup;
export type Content = Html | string | number | false | null | undefined | readonly Content[];

/** Escapes every value that is not its own result, also characters that hide or reverse text. Attributes must have quotes. */
export function html(parts: TemplateStringsArray, ...values: readonly Content[]): Html {
  return new Markup(parts.reduce((text, part, index) => text + escaped(values[index - 1]) + part));
}

function escaped(value: Content): string {
  if (value instanceof Markup) return value.text;
  if (value === false || value === null || value === undefined) return "";
  if (typeof value === "object") return value.map(escaped).join("");
  return oneLine(String(value)).replaceAll(/[&<>"']/g, (char) => `&#${char.charCodeAt(0)};`);
}

/** Each color also has a shape. */
export type Tone = "critical" | "warning" | "ok" | "calm";

export function icon(name: Tone | "failed" | "copy" | "search" | "live" | "pause", tone: Tone | "" = ""): Html {
  return html`<svg class="icon ${tone}" aria-hidden="true"><use href="#i-${name}"/></svg>`;
}

export function badge(tone: Tone, text: string): Html {
  return html`<span class="status ${tone}">${icon(tone)} ${text}</span>`;
}

export const UNKNOWN: Html = html`<span class="soft">unknown</span>`;

/** Wraps between words. */
export function commandBlock(text: string, kind: "line" | ""): Html {
  const words = text.split(" ").map((word, index) => html`${index > 0 && " "}<span>${word}</span>`);
  return html`<div class="command ${kind}"><code>${words}</code>
    <button class="button copy needs-js" type="button" data-copy="${text}" title="Copy">${icon("copy")}<span>Copy</span></button></div>`;
}

/** Folds what is healthy into one line. The id keeps it open during updates. */
export function folded(id: string, summary: string, content: Content): Html {
  return html`<details class="also" id="${id}"><summary>${summary}</summary>${content}</details>`;
}

export function ageText(time: string, now: number): string {
  return spacedDuration(Math.abs(now - Date.parse(time)) / 1_000, false);
}

/** The distance of a time from now. The script keeps it up to date. */
export function age(time: string | null, now: number): Html {
  return time === null ? UNKNOWN : html`<time datetime="${time}" title="${time}">${ageText(time, now)}</time>`;
}

/** UTC, as in logs. Includes the date unless it is today's. */
export function clockText(time: string, now: number): string {
  return time.slice(time.startsWith(new Date(now).toISOString().slice(0, 10)) ? 11 : 0, 19).replace("T", " ");
}
