/**
 * The plan's print layout. It uses no colour of its own, so it reads the same in black and white. No section forces a
 * page break, which would leave nearly empty pages.
 */

const PLAN_CSS = `
.plan h2{font-size:16px;margin:1.5rem 0 .4rem;overflow-wrap:anywhere} .plan h3{font-size:13.5px;margin:1.1rem 0 .3rem} .plan h4{font-size:12.5px;margin:.9rem 0 .2rem;break-after:avoid}
.plan :is(p,li,h3,h4){overflow-wrap:anywhere} .plan td{overflow-wrap:anywhere;min-width:4.5rem} .plan td.short{min-width:0} .plan td span{white-space:normal} .plan th{color:var(--t2)}
.gaps td:last-child{width:30%} .scope td:last-child{width:26%} .plan dl{grid-template-columns:8rem 1fr} .plan dt{color:var(--t2)}
.plan .lead{break-after:avoid} .plan .system>h2{font-size:20px;margin-top:2rem;border-bottom-width:4px} .system>dl{break-inside:avoid;break-after:avoid} .system>table{margin-top:.6rem} .plan>section:last-child{break-before:avoid}
.first{font-size:13px;margin:.3rem 0;padding-left:1.4rem} .first li{margin:.35rem 0} .first li::marker{font-weight:700}
.contents{columns:2;column-gap:2rem;list-style:none;margin:0 0 .8rem;padding:0} .contents li{break-inside:avoid;padding:1px 0} .contents a{color:inherit;text-decoration:none}
.gap{border:1.5px solid var(--t1);border-left-width:5px;padding:.25rem .6rem;margin:.4rem 0;break-inside:avoid}
.plan :is(code,pre){font-variant-ligatures:none;font-size:11px;overflow-wrap:anywhere} .before{margin-top:1rem;font-weight:600}
.plan h3.procedure{font-size:16px;margin-top:1.2rem;padding-bottom:3px;border-bottom:1.5px solid var(--t1)} .plan h4{text-transform:uppercase;letter-spacing:.04em;font-size:11.5px}
.step{margin:.7rem 0;padding-left:1.3rem;break-inside:avoid} .step h5{font-size:12.5px;margin:0 0 .15rem -1.3rem;white-space:pre-wrap;overflow-wrap:anywhere;break-after:avoid} .where{font-weight:400}
.tick{display:inline-block;width:11px;height:11px;margin-right:calc(1.3rem - 11px);border:1.5px solid var(--t1);vertical-align:-1px}
.step pre{background:none;border:1px solid var(--t2);border-radius:0;padding:3px 6px;margin:3px 0;break-inside:avoid} .step pre.advice{border-color:transparent;font-style:italic}
.step .no-return{border:2.5px solid var(--t1);font-weight:600} .no-return b{display:inline-block;margin-right:.3rem;padding:3px 8px;background:var(--t1);color:#fff;text-transform:uppercase}
.plan .end{margin:.9rem 0 2rem;padding:.4rem .7rem;border:4px double var(--t1);break-before:avoid;break-inside:avoid} .end b{display:block;font-size:15px}
.step:not(:has(>h5)){margin-top:-.5rem;break-before:avoid} .step .set{border:1px dashed var(--t2);padding:3px 6px;margin:3px 0}
.space{background:#b4b4b4;clip-path:inset(2px 1px)} .prose :is(h1,h2,h3,h4,h5,h6){font-size:inherit;margin:.4rem 0 .1rem;border:0} .prose :is(ul,ol){margin:.2rem 0;padding-left:1.2rem}
@media screen{.plan .system{margin-top:3.5rem}}
`;

/** @param footer Is printed on every page. It is not escaped, so it must not contain the user's text. */
export const planCss = (footer: string): string =>
  `${PLAN_CSS}@page{@bottom-left{content:"${footer}";font:10px "Inter Variable",Inter,"Liberation Sans",sans-serif;color:#3f4852}}`;
