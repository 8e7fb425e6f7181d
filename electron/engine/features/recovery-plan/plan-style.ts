/** The plan's print layout. It uses no colour of its own, so it reads the same in black and white. */

const PLAN_CSS = `
.plan h2{font-size:16px;margin:1.5rem 0 .4rem;overflow-wrap:anywhere} .plan h3{font-size:13.5px;margin:1.1rem 0 .3rem} .plan h4{font-size:12.5px;margin:.9rem 0 .2rem;break-after:avoid}
.plan :is(p,li,h3,h4){overflow-wrap:anywhere} .plan td{overflow-wrap:anywhere;min-width:4.5rem} .plan td.short{min-width:0} .plan td span{white-space:normal} .plan th{color:var(--t2)}
.plan table.ordered td:first-child{width:2rem} .plan dl{grid-template-columns:8rem 1fr} .plan dt{color:var(--t2)}
.plan .lead{break-after:avoid} .plan .system{break-before:page} .plan .system>h2{font-size:20px;margin-top:0}
.first{font-size:13px;margin:.3rem 0;padding-left:1.4rem} .first li{margin:.35rem 0} .first li::marker{font-weight:700}
.contents{columns:2;column-gap:2rem;list-style:none;margin:0 0 .8rem;padding:0} .contents li{break-inside:avoid;padding:1px 0} .contents a{color:inherit;text-decoration:none}
.gap{border:1.5px solid var(--t1);border-left-width:5px;padding:.25rem .6rem;margin:.4rem 0;break-inside:avoid}
.plan :is(code,pre){font-variant-ligatures:none;font-size:11px;overflow-wrap:anywhere} .before{margin-top:1rem;font-weight:600;break-after:avoid}
.plan h3.procedure{font-size:16px;margin-top:1.2rem;padding-bottom:3px;border-bottom:1.5px solid var(--t1)} .plan h4{text-transform:uppercase;letter-spacing:.04em;font-size:11.5px}
.step{margin:.7rem 0;padding-left:1.3rem;break-inside:avoid} .step h5{font-size:12.5px;margin:0 0 .15rem -1.3rem;white-space:pre-wrap;overflow-wrap:anywhere;break-after:avoid} .where{font-weight:400}
.tick{display:inline-block;width:11px;height:11px;margin-right:calc(1.3rem - 11px);border:1.5px solid var(--t1);vertical-align:-1px}
.step pre{background:none;border:1px solid var(--t2);border-radius:0;padding:3px 6px;margin:3px 0;break-inside:avoid} .step pre.advice{border-color:transparent;font-style:italic}
.plan .step+h3.procedure{break-before:page} .step .set{border:1px dashed var(--t2);padding:3px 6px;margin:3px 0}
.space{background:#b4b4b4;clip-path:inset(2px 1px)} .prose :is(h1,h2,h3,h4,h5,h6){font-size:inherit;margin:.4rem 0 .1rem;border:0} .prose :is(ul,ol){margin:.2rem 0;padding-left:1.2rem}
@media screen{.plan .system{margin-top:3.5rem}}
`;

/** Escapes every character that could end the string or the style element. */
const cssString = (text: string): string =>
  `"${text.replace(/[^\w .,-]/gu, (character) => `\\${(character.codePointAt(0) ?? 0).toString(16).padStart(6, '0')} `)}"`;

const MAX_IN_MARGIN = 80;

function margin(box: string, text: string): string {
  const characters = Array.from(text);
  const short = characters.length > MAX_IN_MARGIN ? `${characters.slice(0, MAX_IN_MARGIN).join('')}…` : text;
  return `@${box}{content:${cssString(short)};font:10px "Inter Variable",Inter,"Liberation Sans",sans-serif;color:#3f4852}`;
}

/**
 * @param footer Is printed on every page.
 * @param headers Each is printed on the pages of the section with that id, so that loose pages can be sorted.
 */
export function planCss(footer: string, headers: readonly { id: string; text: string }[]): string {
  const named = headers.map(({ id, text }) => `#${id}{page:${id}} @page ${id}{${margin('top-right', text)}}`);
  return [PLAN_CSS, `@page{${margin('bottom-left', footer)}}`, ...named].join('\n');
}
