/** What the operator must know, change and expect at the cutover of one or more rebuilds. */
import { describeEffects, mergeHandovers } from '../../../../../electron/contract/cutover.ts';
import { findingsFor, keyOf } from '../../../../../electron/contract/findings.ts';
import type { RunView } from '../../../../../electron/contract/run.ts';
import { Card } from '../../../components/Card.tsx';
import { FindingList } from '../../../components/FindingList.tsx';
import { PreviewSite } from '../../../components/RebuiltSite.tsx';
import { TextList } from '../../../components/TextList.tsx';
import { HealthResults } from '../../health/HealthResults.tsx';
import { useQuery } from '../../../engine-context.ts';
import { RunComparison } from '../../comparison/RunComparison.tsx';
import { DnsCommands, DnsRecords } from './Handover.tsx';
import { StolenSecrets } from './StolenSecrets.tsx';
import { HANDOVER } from './texts.ts';
import { systemName } from '../../../../../electron/contract/wording.ts';
import { listOldAddressLists } from '../../../../../electron/contract/handover-lists.ts';

interface Props {
  runs: readonly RunView[];
}

/** A finding can be accepted here once the hand-over has put it on the list "Return to normal". */
function Findings({ runs }: Props) {
  const incident = runs[0]?.incident?.id;
  const findings = runs.flatMap((run) => run.findings ?? []);
  const query = useQuery('normal.view', incident === undefined || findings.length === 0 ? null : { incident });
  const carried = query.result?.normal?.items.flatMap((item) => item.findings ?? []) ?? [];
  const current = findings.map(
    ({ can_accept: _, ...recorded }) =>
      carried.find((one) => keyOf(one) === keyOf(recorded)) ?? { ...recorded, action: null },
  );
  if (current.length === 0) return null;
  return (
    <Card title={HANDOVER.findings}>
      <FindingList findings={findingsFor('cutover', current)} showsOwners={runs.length > 1} onChanged={query.reload} />
    </Card>
  );
}

const hasSiteWithoutName = ({ rebuild }: RunView): boolean =>
  rebuild?.handover?.dns.length === 0 &&
  rebuild.comparison?.rows.some(({ part, item }) => part === 'sites' && URL.canParse(item)) === true;

export function CutoverDetails({ runs }: Props) {
  const handover = mergeHandovers(runs);
  const incident = runs[0]?.incident?.id;
  const hasHandover = runs.some(({ rebuild }) => rebuild?.handover != null);
  return (
    <>
      {incident !== undefined && hasHandover && (
        <StolenSecrets incident={incident} systems={runs.map(({ system }) => system)} />
      )}
      <HealthResults runs={runs} />
      <Findings runs={runs} />
      <TextList title={HANDOVER.itemsAtCutover} items={handover.action_items} />
      {hasHandover && <DnsRecords dns={handover.dns} isPending runs={runs} />}
      <DnsCommands dns_commands={handover.dns_commands} />
      {listOldAddressLists(handover).map(({ title, lines }) => (
        <TextList key={title} title={title} items={lines} />
      ))}
      {runs.filter(hasSiteWithoutName).map(({ id, system }) => (
        <div key={id} className="row">
          <span className="grow">{HANDOVER.withoutName(systemName(system))}</span>
          <PreviewSite run={id} />
        </div>
      ))}
      <TextList title={HANDOVER.effects} items={describeEffects(handover)} />
      {runs.map((view) => (
        <RunComparison key={view.id} view={view} name={runs.length > 1 ? systemName(view.system) : undefined} />
      ))}
    </>
  );
}
