/** What the operator must change at the cutover of a rebuild, and what must wait. */
import { warnOfUnfinishedClients } from '../../../../../electron/contract/incident-view.ts';
import type { RunView } from '../../../../../electron/contract/run.ts';
import { Notice } from '../../../components/StatusLabels.tsx';
import { useQuery, useReloadOnHomeChange } from '../../../engine-context.ts';
import { DnsRecords } from './Handover.tsx';
import { HANDOVER } from './texts.ts';
import { findingsFor, keyOf } from '../../../../../electron/contract/findings.ts';
import { Card } from '../../../components/Card.tsx';
import { FindingList } from '../../../components/FindingList.tsx';
import { announceTunnels } from '../../../../../electron/contract/rebuild.ts';

function UnfinishedClients({ incident, system }: { incident: string; system: string }) {
  const query = useQuery('incident.unfinished-clients', { id: incident, system });
  useReloadOnHomeChange(query);
  const clients = query.result?.systems ?? [];
  return clients.length > 0 && <Notice tone="amber">{warnOfUnfinishedClients(clients)}</Notice>;
}

/** A finding can be accepted here once the hand-over has put it on the list "Return to normal". */
export function CutoverFindings({ view: { incident, findings = [] } }: { view: RunView }) {
  const query = useQuery(
    'normal.view',
    incident === undefined || findings.length === 0 ? null : { incident: incident.id },
  );
  const carried = query.result?.normal?.items.flatMap((item) => item.findings ?? []) ?? [];
  const current = findings.map(
    ({ can_accept: _, ...recorded }) =>
      carried.find((one) => keyOf(one) === keyOf(recorded)) ?? { ...recorded, action: null },
  );
  if (current.length === 0) return null;
  return (
    <Card title={HANDOVER.findings}>
      <FindingList findings={findingsFor('cutover', current)} showsOwners={false} onChanged={query.reload} />
    </Card>
  );
}

export function CutoverChanges({ view: { incident, system, rebuild } }: { view: RunView }) {
  if (rebuild?.handover == null) return null;
  const { dns, paused, action_items: items } = rebuild.handover;
  return (
    <>
      {incident != null && <UnfinishedClients incident={incident.id} system={system} />}
      <DnsRecords dns={dns} isPending />
      {announceTunnels(paused).map((text) => (
        <Notice key={text} tone="amber">
          {text}
        </Notice>
      ))}
      {items.length > 0 && (
        <div>
          <p className="semi">{HANDOVER.itemsAtCutover}</p>
          <ul className="ways anywhere">
            {items.map((item) => (
              <li key={item}>{item}</li>
            ))}
          </ul>
        </div>
      )}
    </>
  );
}
