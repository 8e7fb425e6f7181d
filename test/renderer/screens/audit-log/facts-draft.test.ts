import { describe, expect, it } from 'vitest';
import { ReportFacts } from '../../../../electron/contract/report-facts.ts';
import {
  factsDraftProblems,
  EMPTY_FACTS_DRAFT,
  splitFacts,
  toReportFacts,
} from '../../../../renderer/src/screens/audit-log/facts-draft.ts';

const NOW = Date.UTC(2026, 8, 15, 12);

describe('the input of "Add facts to the report"', () => {
  it('yields nothing while empty', () => {
    expect(toReportFacts(EMPTY_FACTS_DRAFT, NOW)).toEqual({});
    expect(factsDraftProblems(EMPTY_FACTS_DRAFT, NOW)).toEqual({});
  });

  it('begins with the facts that the report lacks', () => {
    const { lacking, others } = splitFacts(['approval.reviewer', 'identity.trigger']);
    expect(lacking).toEqual(['trigger', 'reviewer']);
    expect(others).toContain('severity');
    expect(others).not.toContain('trigger');
  });

  it('becomes facts that match the contract', () => {
    const draft = {
      ...EMPTY_FACTS_DRAFT,
      trigger: 'incident',
      severity: 'high',
      criterion_met: ' hall B dark ',
      deactivated_at: '2026-09-15 04:43',
      third_parties: 'Colocation\n\nTelco\n',
      exclusions: 'Cube: rebuilt weekly: always',
      witness: 'Ruth Adeyemi',
      organisation: 'Audit GmbH',
      authority: 'BaFin',
      regulator_at: '05:00',
      next_due: '2026-12-15',
    };
    const facts = toReportFacts(draft, NOW);
    expect(ReportFacts.parse(facts)).toEqual({
      trigger: 'incident',
      severity: 'high',
      criterion_met: 'hall B dark',
      deactivated_at: '2026-09-15T04:43:00.000Z',
      third_parties: ['Colocation', 'Telco'],
      exclusions: [{ what: 'Cube', reason: 'rebuilt weekly: always' }],
      people: [{ name: 'Ruth Adeyemi', part: 'witness', organisation: 'Audit GmbH' }],
      regulator: { authority: 'BaFin', at: '2026-09-15T05:00:00.000Z' },
      next_due: '2026-12-15',
    });
    expect(factsDraftProblems(draft, NOW)).toEqual({});
  });

  it.each([
    ['deactivated_at', 'yesterday'],
    ['regulator_at', '25:00'],
    ['next_due', 'in spring'],
    ['exclusions', 'only what'],
    ['exclusions', ': only why'],
  ] as const)('is reported if it cannot be parsed: %s "%s"', (field, text) => {
    expect(
      Object.keys(
        factsDraftProblems(
          { ...EMPTY_FACTS_DRAFT, authority: field === 'regulator_at' ? 'BaFin' : '', [field]: text },
          NOW,
        ),
      ),
    ).toEqual([field]);
  });

  it('requires the regulator’s name and the time together', () => {
    expect(factsDraftProblems({ ...EMPTY_FACTS_DRAFT, authority: 'BaFin' }, NOW)).toEqual({
      regulator_at: expect.stringContaining('both the regulator and the time'),
    });
  });
});
