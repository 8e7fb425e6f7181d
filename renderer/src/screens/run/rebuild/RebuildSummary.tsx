/** The end of a rebuild: what remains to be done after a live run, or what a rehearsal has verified. */
import { describeDataOnly } from '../../../../../electron/contract/rebuild.ts';
import type { RunView } from '../../../../../electron/contract/run.ts';
import { isServiceRecovered } from '../../../../../electron/contract/run/outcome.ts';
import { Card } from '../../../components/Card.tsx';
import { Glyph } from '../../../components/Glyph.tsx';
import { OpenActionItems } from '../end/OpenActionItems.tsx';
import { DnsRecords, KeptItems, PausedServices } from './Handover.tsx';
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

export function RebuildSummary({ view }: { view: RunView }) {
  const { handover = null, snapshot = null, site = 'server', lacking } = view.rebuild ?? {};
  const verified = view.mode === 'live' ? [] : listVerifiedFacts(view);
  if (handover === null && verified.length === 0) return null;
  return (
    <div className="rebuild-summary">
      {handover === null ? (
        <>
          <Facts isVerified title={REHEARSAL.verified} facts={verified} />
          <Facts isVerified={false} title={REHEARSAL.liveOnly} facts={REHEARSAL.untested(site)} />
        </>
      ) : (
        <>
          <DnsRecords dns={handover.dns} isPending={!isServiceRecovered(view)} />
          <OpenActionItems runs={[view]} />
          <PausedServices paused={handover.paused} site={site} />
          <KeptItems kept={handover.kept} />
        </>
      )}
      {lacking !== undefined && <p className="anywhere">{describeDataOnly(lacking)}</p>}
      {snapshot !== null && <p className="s13 t2">{HANDOVER.snapshot(snapshot)}</p>}
    </div>
  );
}
