import { html, type Html } from "../../../library/status/page/index.ts";

export function logLines(lines: readonly string[]): Html {
  return html`<pre class="log">${lines.map((line) => html`<span>${line}</span>`)}</pre>`;
}
