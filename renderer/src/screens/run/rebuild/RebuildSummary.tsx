/** The end of a rebuild: what remains to be done after a live run, or what a rehearsal has verified. */
import { useState } from 'react';
import type { RunView } from '../../../../../electron/contract/run.ts';
import { isServiceRecovered } from '../../../../../electron/contract/run/outcome.ts';
import { Button } from '../../../components/Buttons.tsx';
import { Card } from '../../../components/Card.tsx';
import { ErrorMessage } from '../../../components/ErrorMessage.tsx';
import { Glyph } from '../../../components/Glyph.tsx';
import { textOr } from '../../../components/StatusLabels.tsx';
import { Table } from '../../../components/Table.tsx';
import { useQuery } from '../../../engine-context.ts';
import { useNow } from '../../../use-now.ts';
import { NewActionItemDialog } from '../../findings/ActionItemDialogs.tsx';
import { ACTION_ITEMS, formatDueDate } from '../../findings/texts.ts';
import { DnsRecords, PausedServices } from './Handover.tsx';
import { listVerifiedFacts } from './rebuild-facts.ts';
import { HANDOVER, REHEARSAL } from './texts.ts';

function OpenActionItems({ view: { id: run, runbook, rebuild } }: { view: RunView }) {
  const now = useNow();
  const { result, error, reload } = useQuery('finding.plan', {});
  const [isAdding, setAdding] = useState(false);
  // An earlier attempt may have raised the items of the handover.
  const titles = rebuild?.handover?.action_items ?? [];
  const open = result?.findings.filter(
    (item) => !item.closed && (item.run === run || (item.runbook === runbook.id && titles.includes(item.title))),
  );
  const close = (): void => {
    setAdding(false);
    reload();
  };
  return (
    <Card title={HANDOVER.actionItems} action={<Button onPress={() => setAdding(true)}>{HANDOVER.addItem}</Button>}>
      <ErrorMessage error={error} />
      {open?.length === 0 && <p className="body t2">{HANDOVER.noItems}</p>}
      {open !== undefined && open.length > 0 && (
        <Table columns={HANDOVER.itemColumns}>
          {open.map((item) => (
            <tr key={item.id}>
              <td className="med">{item.title}</td>
              <td className="nw">{textOr(item.owner, ACTION_ITEMS.noOwner)}</td>
              <td className="t2 nw">{formatDueDate(item, now)}</td>
            </tr>
          ))}
        </Table>
      )}
      {isAdding && <NewActionItemDialog of={{ run }} onClose={close} />}
    </Card>
  );
}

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
  const { handover = null, snapshot = null, site = 'server' } = view.rebuild ?? {};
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
          <OpenActionItems view={view} />
          <PausedServices paused={handover.paused} site={site} />
        </>
      )}
      {snapshot !== null && <p className="s13 t2">{HANDOVER.snapshot(snapshot)}</p>}
    </div>
  );
}
