/** The page around a rebuilt site. It has no scripts: its links and forms request new windows, which the viewer intercepts. */
import type { ViewerRequest } from './contract/rebuilt-site.ts';
import { systemName } from './contract/wording.ts';
import { escapeHtml } from './failure-page.ts';

/** The space around the site, in pixels. */
export const FRAME = { top: 82, side: 5 };
const COMMAND = 'https://viewer.invalid';

const STYLE = `
  :root { color-scheme: light dark; font: 14px/20px Inter, system-ui, sans-serif;
    --accent: light-dark(#5f3bbd, #b9a3ff); --back: light-dark(#eff1f3, #0b0d10); }
  [data-mode=Live] { --accent: light-dark(#b3261e, #ff9b93); }
  * { box-sizing: border-box; }
  body { position: fixed; inset: 0; margin: 0; background: var(--back); border: ${FRAME.side}px solid;
    border-image: repeating-linear-gradient(-45deg, var(--accent) 0 7px, var(--back) 7px 12px) 5; }
  header, nav, form { display: flex; align-items: center; gap: 8px; white-space: nowrap; }
  header { height: 32px; padding: 0 12px; gap: 16px; background: var(--accent); color: light-dark(#fff, #130a33); }
  header b { font-size: 12px; letter-spacing: .06em; text-transform: uppercase; }
  header span { overflow: hidden; text-overflow: ellipsis; }
  nav { height: 45px; padding: 0 8px; border-bottom: 1px solid GrayText; }
  form, input { flex: 1; min-width: 0; margin: 0; }
  :focus-visible { outline: 2px solid var(--accent); }
  form[hidden] { display: none; }
  a, input, button { padding: 4px 10px; border: 1px solid GrayText; border-radius: 5px; font: inherit; color: inherit;
    background: light-dark(#fff, #111418); text-decoration: none; }`;

export function framePage({ system, urls, live_address: address }: ViewerRequest): string {
  const name = escapeHtml(systemName(system));
  const [mode, notice, close] =
    address === undefined
      ? ['Rehearsal', `This is a rebuild of ${name}, not production. Your changes are discarded.`, 'Close and remove']
      : [
          'Live',
          `This is ${name} on ${escapeHtml(address)}. Your changes are kept. This window does not verify the certificate.`,
          'Close',
        ];
  const options = urls.map((url) => `<option value="${escapeHtml(url)}">`);
  return `<!doctype html><html lang="en" data-mode="${mode}"><head><meta charset="utf-8">
<meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'">
<base target="_blank"><title>${mode}: rebuilt site of ${name}</title><style>${STYLE}</style></head><body>
<header><b>${mode}</b><span>${notice}</span>
<span id="status" role="status"></span></header>
<nav><a href="${COMMAND}/back">Back</a><a href="${COMMAND}/reload">Reload</a>
<form action="${COMMAND}/go"><input id="address" name="url" aria-label="Address" list="sites"></form>
<form id="login" action="${COMMAND}/login" hidden><input id="user" name="user" aria-label="User" placeholder="User">
<input name="password" type="password" aria-label="Password" placeholder="Password"><button>Log in</button></form>
<a href="${COMMAND}/close">${close}</a></nav>
<datalist id="sites">${options.join('')}</datalist></body></html>`;
}
