/** Lays out the disaster recovery plan: one page to start from, and then its sections. */
import { h } from 'hastscript';
import type { PlanGap } from '../../../contract/recovery-plan.ts';
import type { Paper } from '../../base/document/paper.ts';
import { SIGN_MANUALLY } from '../../reports/signed-pages/paper.ts';
import { renderFirstPage } from './first-page.ts';
import { renderOverview } from './overview-sections.ts';
import type { PlanFacts } from './plan-facts.ts';
import { planCss } from './plan-style.ts';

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
