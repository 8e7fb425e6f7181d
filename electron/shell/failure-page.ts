/** Static fallback page that is shown if the engine fails to start. It has no scripts and explains how to continue. */
import type { ErrorEnvelope } from '../contract/errors.ts';
import { ORIGIN } from './security.ts';

export const FAILURE_PAGE_URL = `${ORIGIN}/engine-failed`;
export const RETRY_URL = `${ORIGIN}/engine-retry`;

const ENTITIES: Record<string, string> = { '&': '&amp;', '<': '&lt;', '>': '&gt;', '"': '&quot;', "'": '&#39;' };

export function escapeHtml(text: string): string {
  return text.replace(/[&<>"']/g, (sign) => ENTITIES[sign] ?? sign);
}

const STYLE = `
  :root { color-scheme: light dark; font: 16px/1.5 "Inter Variable", Inter, system-ui, sans-serif; }
  body { max-width: 44rem; margin: 12vh auto; padding: 0 2rem; background: Canvas; color: CanvasText; }
  h1 { font-size: 1.6rem; } code, pre { font-family: ui-monospace, monospace; } pre { padding: .8rem 1rem; border: 1px solid GrayText; border-radius: 6px; overflow-x: auto; }
  a { display: inline-block; margin-top: 1rem; padding: .6rem 1.2rem; border: 2px solid currentColor; border-radius: 6px; color: inherit; text-decoration: none; font-weight: 600; }
  a:focus-visible { outline: 3px solid Highlight; outline-offset: 2px; }`;

function page(title: string, body: string): string {
  return `<!doctype html><html lang="en"><head><meta charset="utf-8"><title>Blackstart: ${title}</title><style>${STYLE}</style></head><body><main>
${body}
</main></body></html>`;
}

/** @param command the command that starts the CLI on this machine */
export function failurePage(error: ErrorEnvelope, dataDir: string, command: string): string {
  const message = `<p role="alert">${escapeHtml(error.message)}</p>${error.hint === undefined ? '' : `<p>${escapeHtml(error.hint)}</p>`}`;
  return page(
    'the engine failed to start',
    `<h1>The engine failed to start</h1>
${message}
<p>No data was lost. Runs and the audit log in <code>${escapeHtml(dataDir)}</code> are unchanged.</p>
<p>You can continue in a terminal:</p>
<pre>${escapeHtml(command)} runbook list
${escapeHtml(command)} recover RUNBOOK
${escapeHtml(command)} resume last</pre>
<a href="${RETRY_URL}" autofocus>Try again</a>`,
  );
}
