import { expect, it } from 'vitest';
import { withComparison } from '../../electron/contract/backup-comparison.ts';
import { different } from '../../electron/engine/comparison/rows.ts';

it('advises a refresh only if production was measured before the backup that differs', () => {
  const row = different(
    { part: 'databases', item: 'Table coupons', production: '80 rows', found: 'Missing' },
    { effect: 'not-ready', identity: ['coupons'] },
  );
  const at = '2027-03-02T12:00:00Z';
  const summaryIfMeasured = (time: string): string =>
    withComparison(
      { outcome: 'pass', summary: 'Backups cover 1 database.', evidence: {} },
      { subject: 'backup', at, measured_at: time, backup_at: '2027-03-02T03:00:00Z', rows: [row] },
    ).summary;
  expect(summaryIfMeasured('2027-03-01T12:00:00Z')).toContain('refresh the snapshot');
  expect(summaryIfMeasured(at)).not.toContain('refresh');
});
