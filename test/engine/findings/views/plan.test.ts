import { toHtml } from 'hast-util-to-html';
import { expect, it } from 'vitest';
import type { PlanFacts } from '../../../../electron/engine/features/recovery-plan/plan-facts.ts';
import { listGaps } from '../../../../electron/engine/features/recovery-plan/plan-gaps.ts';
import { planPaper } from '../../../../electron/engine/features/recovery-plan/plan-paper.ts';
import { expectView, oneOfEachCode } from '../../../support/findings.ts';

const EMPTY: PlanFacts = {
  systems: [],
  keys: [],
  kit: null,
  laptop: { mounts: [], folders: [] },
  fingerprint: null,
  at: '2026-09-02T10:00:00.000Z',
  organisation: null,
  hostname: 'laptop',
  rows: new Map(),
  map: { items: [], links: [] },
  siteNames: new Map(),
  jumpHosts: [],
  findings: [],
  keyProblems: [],
  keyWarnings: [],
  invalidRunbooks: 0,
  alteredRunbooks: [],
};

it.each([
  [{}, ['status', 'not-rehearsed', 'single-point']],
  [{ accepted: { by: 'Kim', at: EMPTY.at, reason: 'Only drafts' } }, []],
])('the plan shows every finding, and only counts the open ones as gaps: %#', (decision, codes) => {
  const facts = { ...EMPTY, findings: oneOfEachCode('shop').map((one) => ({ ...one, ...decision })) };
  const gaps = listGaps(facts);
  expectView('plan', facts.findings, toHtml([...(planPaper(facts, 'ID', gaps).appendix ?? [])]));
  expect(gaps.filter(({ systems }) => systems.includes('shop')).map(({ code }) => code)).toEqual(codes);
});
