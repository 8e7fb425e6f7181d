/** A system's health checks on its overview, with their results on production and in the last rehearsal. */
import { labelTested, HEALTH_TEXTS, toHealthTable } from '../../../../electron/contract/health-table.ts';
import type { SystemView } from '../../../../electron/contract/system-view.ts';
import { Card } from '../../components/Card.tsx';
import { useNow } from '../../use-now.ts';
import { formatDayTime } from '../../wording.ts';
import { HealthTable } from './HealthTable.tsx';
import { HEALTH } from './texts.ts';

export function SystemHealthCard({ view: { row, health_checks: health } }: { view: SystemView }) {
  const now = useNow();
  const table = toHealthTable([{ system: row.system, health_checks: health }]);
  if (health === undefined || table === null) return null;
  const describe = (label: string, at: string | undefined): string[] =>
    at === undefined ? [] : [HEALTH.ranOn(label, formatDayTime(at, now))];
  const times = [
    ...describe(HEALTH_TEXTS.production, health.production_at),
    ...describe(labelTested(health), health.tested?.at),
  ];
  return (
    <Card title={HEALTH_TEXTS.title} action={<span className="s12 t3">{times.join(' ')}</span>}>
      <HealthTable table={table} site={labelTested(health)} />
    </Card>
  );
}
