/** Lays out the disaster recovery plan: one page to start from, and then its sections. */
import { h } from 'hastscript';
import type { PlanGap } from '../../../contract/recovery-plan.ts';
import type { Paper } from '../../base/document/paper.ts';
import { SIGN_MANUALLY } from '../../reports/signed-pages/paper.ts';
import { renderFirstPage } from './first-page.ts';
import { renderOverview } from './overview-sections.ts';
import type { PlanFacts } from './plan-facts.ts';

const TITLE = 'Disaster recovery plan';

export function planPaper(facts: PlanFacts, id: string, gaps: readonly PlanGap[]): Paper {
  const title = facts.organisation === null ? TITLE : `${TITLE}: ${facts.organisation}`;
  return {
    title,
    css: planCss(`${TITLE} · ${facts.at.slice(0, 10)} · Plan ID ${id}`),
    signers: SIGN_MANUALLY,
    hasCheckpointWords: false,
    body: renderFirstPage(facts, title, id, gaps),
    appendix: [h('div.plan', renderOverview(facts, gaps))],
  };
}

const PLAN_CSS = `
.plan h2{font-size:16px;margin:1.5rem 0 .4rem;overflow-wrap:anywhere} .plan h3{font-size:13.5px;margin:1.1rem 0 .3rem}
.plan :is(p,li,h3){overflow-wrap:anywhere} .plan td{overflow-wrap:anywhere;min-width:4.5rem} .plan td.short{min-width:0} .plan td span{white-space:normal} .plan th{color:var(--t2)}
.gaps td:last-child{width:30%} .scope td:last-child{width:26%}
.plan .lead{break-after:avoid} .plan table+table{margin-top:.8rem} .script{break-inside:avoid}
.first{font-size:13px;margin:.3rem 0;padding-left:1.4rem} .first li{margin:.35rem 0} .first li::marker{font-weight:700}
.contents{columns:2;column-gap:2rem;list-style:none;margin:0 0 .8rem;padding:0} .contents li{break-inside:avoid;padding:1px 0} .contents a{color:inherit;text-decoration:none}
.map{margin:.8rem 0;break-inside:avoid} .map svg{max-width:100%;max-height:22cm;font-size:13px;fill:currentColor} .map .name{font-weight:700} .map figcaption{color:var(--t2)}
.map :is(path,rect){fill:none;stroke:currentColor} .map path:not(.ok){stroke-dasharray:5 4} .map :is(.failed,.at-risk) rect{stroke-width:3}
.gap{border:1.5px solid var(--t1);border-left-width:5px;padding:.25rem .6rem;margin:.4rem 0;break-inside:avoid}
.plan :is(code,pre){font-variant-ligatures:none;font-size:12px;overflow-wrap:anywhere} .plan pre{background:none;border:1px solid var(--t2);border-radius:0;padding:3px 6px;margin:4px 0}
`;

/**
 * The plan's print layout. It uses no colour of its own, so it reads the same in black and white. No section forces a
 * page break, which would leave nearly empty pages.
 * @param footer Is printed on every page. It is not escaped, so it must not contain the user's text.
 */
const planCss = (footer: string): string =>
  `${PLAN_CSS}@page{@bottom-left{content:"${footer}";font:10px "Inter Variable",Inter,"Liberation Sans",sans-serif;color:#3f4852}}`;
