import { clockText, html, icon } from "./html.ts";
import type { Layout } from "./layout.ts";
import { banner, renderBanner, renderMain, renderScope, renderTitle } from "./render.ts";
import type { Page } from "./view.ts";

const ICONS = html`<svg hidden>
  <symbol id="i-mark" viewBox="0 0 20 20"><path d="M17.5 10A7.5 7.5 0 1 1 10 2.5M10 6v4.2l3 1.8" fill="none" stroke="currentColor" stroke-width="2.2" stroke-linecap="round" stroke-linejoin="round"/><circle cx="15.6" cy="4.4" r="1.6" fill="currentColor"/></symbol>
  <symbol id="i-critical" viewBox="0 0 16 16"><path fill-rule="evenodd" d="M5.1 1h5.8L15 5.1v5.8L10.9 15H5.1L1 10.9V5.1zM7.1 4v5h1.8V4zm0 6.4v1.8h1.8v-1.8z"/></symbol>
  <symbol id="i-warning" viewBox="0 0 16 16"><path fill-rule="evenodd" d="M8.9 1.6 15.6 13a1 1 0 0 1-.9 1.5H1.3A1 1 0 0 1 .4 13L7.1 1.6a1 1 0 0 1 1.8 0zM7.1 5.4v4.2h1.8V5.4zm0 5.4v1.7h1.8v-1.7z"/></symbol>
  <symbol id="i-ok" viewBox="0 0 16 16"><path d="m3 8.6 3.4 3.4L13 4.6" fill="none" stroke="currentColor" stroke-width="2" stroke-linecap="round" stroke-linejoin="round"/></symbol>
  <symbol id="i-failed" viewBox="0 0 16 16"><path d="m4 4 8 8m0-8-8 8" fill="none" stroke="currentColor" stroke-width="2" stroke-linecap="round"/></symbol>
  <symbol id="i-calm" viewBox="0 0 16 16"><path d="M8 4.4V8l2.4 1.6" fill="none" stroke="currentColor" stroke-width="1.6" stroke-linecap="round"/><circle cx="8" cy="8" r="6.2" fill="none" stroke="currentColor" stroke-width="1.6"/></symbol>
  <symbol id="i-copy" viewBox="0 0 16 16"><path d="M5.5 5.5h8v8h-8zM10.5 2.5h-8v8" fill="none" stroke="currentColor" stroke-width="1.5" stroke-linejoin="round" stroke-linecap="round"/></symbol>
  <symbol id="i-search" viewBox="0 0 16 16"><path d="M11 11l3.2 3.2M12 7A5 5 0 1 1 2 7a5 5 0 0 1 10 0z" fill="none" stroke="currentColor" stroke-width="1.6" stroke-linecap="round"/></symbol>
  <symbol id="i-live" viewBox="0 0 16 16"><circle cx="8" cy="8" r="4"/></symbol>
  <symbol id="i-pause" viewBox="0 0 16 16"><path d="M4 3h3v10H4zM9 3h3v10H9z"/></symbol>
</svg>`;

/** The style sheet shows this after a few seconds, unless the script has started. */
const FROZEN = [
  "This page is not live",
  html`<p>Its script isn't running, so reload the page to see changes.</p>`,
] as const;

const KEYS = {
  "j k": "next or previous finding",
  Enter: "open it",
  c: "copy its next command",
  "/": "filter",
  p: "pause or resume updates",
  Esc: "go back, or show everything",
};

/** Renders the whole page. All addresses are relative, so that it also works under a path of a proxy. */
export function renderDocument(layout: Layout, page: Page): string {
  const { state, now } = page;
  const keys = Object.entries(KEYS).map(
    ([names, text]) => html`<dt>${names.split(" ").map((name) => html`<kbd>${name}</kbd> `)}</dt><dd>${text}</dd>`,
  );
  return html`<!doctype html>
<html lang="en"><head><meta charset="utf-8"><meta name="viewport" content="width=device-width, initial-scale=1">
<title>${renderTitle(layout, page)}</title>
<link rel="icon" href="data:image/svg+xml,%3Csvg xmlns='http://www.w3.org/2000/svg' viewBox='0 0 20 20'%3E%3Cpath fill='none' stroke='%23b4231a' stroke-width='2.4' stroke-linecap='round' d='M17.5 10A7.5 7.5 0 1 1 10 2.5M10 6v4.2l3 1.8'/%3E%3C/svg%3E">
<link rel="stylesheet" href="page.css"><script type="module" src="page.js"></script></head>
<body>${ICONS}
<header class="bar"><div>
  <a class="brand" href="./"><svg aria-hidden="true"><use href="#i-mark"/></svg>stalewatch</a>${renderScope(layout, page)}
  <div class="find needs-js" role="search">${icon("search")}<input id="q" type="search" autocomplete="off" spellcheck="false"
    aria-label="Filter by name, check or message" placeholder="Filter"><kbd aria-hidden="true">/</kbd></div>
  <div class="live"><button class="button quiet" id="new" type="button" hidden></button>
    <span id="live" class="status">${icon("calm", "calm")} As of ${clockText(state.at, now)} UTC</span><button class="button needs-js" id="pause" type="button">Pause</button></div>
  <div class="tools needs-js"><button class="button quiet only-icon" id="help-open" type="button" aria-label="Keyboard shortcuts"><kbd>?</kbd></button></div>
</div></header>
<div class="without-js" id="frozen">${banner(FROZEN, false)}</div>
${renderBanner(layout, page)}${renderMain(layout, page)}
<div class="vh" id="announcement" role="status"></div>
<dialog id="help" aria-labelledby="help-title"><h2 id="help-title">Keyboard</h2><dl>${keys}</dl>
  <label><input type="checkbox" id="keys" checked> Single-key shortcuts</label><button class="button" id="help-close" type="button">Close</button></dialog>
</body></html>
`.text;
}
