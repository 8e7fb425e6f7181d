import { toHtml } from 'hast-util-to-html';
import { expect, it } from 'vitest';
import { findingsPage } from '../../../../electron/engine/features/audit-pack/status-pages.ts';
import { expectView, oneOfEachCode } from '../../../support/findings.ts';

it('the audit pack shows every finding, and who has accepted it', () => {
  const accepted = { by: 'Kim', at: '2026-09-02T10:00:00.000Z', reason: 'Only drafts' };
  const findings = oneOfEachCode('shop').map((one) => (one.code === 'backup-differs' ? { ...one, accepted } : one));
  const html = toHtml([...findingsPage(findings).paper.body]);
  expectView('audit-pack', findings, html);
  expect(html).toContain(`${findings.length - 1} open, 1 accepted`);
  expect(html).toMatch(/Kim.*Only drafts.*2026-09-02/u);
});
