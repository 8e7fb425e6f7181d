/** What the rehearsal of a rebuild has verified, and what it cannot. */
import { describeDataOnly } from '../../../../../electron/contract/rebuild.ts';
import type { RunView } from '../../../../../electron/contract/run.ts';
import { Card } from '../../../components/Card.tsx';
import { Glyph } from '../../../components/Glyph.tsx';
import { listVerifiedFacts } from './rebuild-facts.ts';
import { HANDOVER, REHEARSAL } from './texts.ts';

function Facts({ title, facts, isVerified }: { title: string; facts: readonly string[]; isVerified: boolean }) {
  return (
    <Card title={title}>
      <ul className="body rebuild-facts">
        {facts.map((fact, index) => (
          <li key={index}>
            {isVerified ? <Glyph tone="green" /> : <Glyph shape="pending" tone="grey" />}
            {fact}
          </li>
        ))}
      </ul>
    </Card>
  );
}

export function RehearsalFacts({ view }: { view: RunView }) {
  const verified = listVerifiedFacts(view);
  if (view.rebuild === undefined || verified.length === 0) return null;
  const { snapshot, site, lacking } = view.rebuild;
  return (
    <div className="rebuild-summary">
      <Facts isVerified title={REHEARSAL.verified} facts={verified} />
      <Facts isVerified={false} title={REHEARSAL.liveOnly} facts={REHEARSAL.untested(site)} />
      {lacking !== undefined && <p className="anywhere">{describeDataOnly(lacking)}</p>}
      {snapshot !== null && <p className="s13 t2">{HANDOVER.snapshot(snapshot)}</p>}
    </div>
  );
}
