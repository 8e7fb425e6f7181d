/** What a new server or cluster must provide, so that it can be ordered before an incident. */
import type { Site } from '../../../../electron/contract/rebuild.ts';
import type { SnapshotView } from '../../../../electron/contract/system-view.ts';
import { Card } from '../../components/Card.tsx';
import { Pairs } from '../../components/SideSection.tsx';
import { SNAPSHOT } from './texts.ts';

export function RequirementsCard({ site, rows = [] }: { site: Site; rows: SnapshotView['requirements'] | undefined }) {
  if (rows.length === 0) return null;
  return (
    <Card title={SNAPSHOT.requirements(site)}>
      <Pairs className="body anywhere" rows={rows.map(({ label, value }) => [label, value])} />
    </Card>
  );
}
