/** What a new server or cluster must provide, so that it can be ordered before an incident. */
import type { SystemView } from '../../../../electron/contract/system-view.ts';
import { Card } from '../../components/Card.tsx';
import { Pairs } from '../../components/SideSection.tsx';
import { SNAPSHOT } from './texts.ts';

export function RequirementsCard({ view: { row, snapshot } }: { view: SystemView }) {
  if (snapshot === null || snapshot.requirements.length === 0) return null;
  return (
    <Card title={SNAPSHOT.requirements(row.source === 'kubernetes' ? 'cluster' : 'server')}>
      <Pairs className="body anywhere" rows={snapshot.requirements.map(({ label, value }) => [label, value])} />
    </Card>
  );
}
