/** Shows where a DNS record points now, while the operator changes it. */
import { useEffect, useEffectEvent } from 'react';
import type { SiteHandover } from '../../../../../electron/contract/rebuild.ts';
import { Flag } from '../../../components/StatusLabels.tsx';
import { useQuery } from '../../../engine-context.ts';
import { HANDOVER } from './texts.ts';

const ASK_EVERY_MS = 15_000;

export function RecordState({ incident, record }: { incident: string; record: SiteHandover['dns'][number] }) {
  const { result, reload } = useQuery('incident.resolve-record', {
    id: incident,
    name: record.name,
    type: record.type,
  });
  const askAgain = useEffectEvent(reload);
  useEffect(() => {
    const timer = setInterval(() => askAgain(), ASK_EVERY_MS);
    return () => clearInterval(timer);
  }, []);
  if (result === null) return null;
  if (result.values.length === 0) return <span className="t2">{HANDOVER.noAnswer}</span>;
  const stale = result.values.filter((value) => value !== record.new);
  return stale.length === 0 ? (
    <Flag tone="green">{HANDOVER.switched}</Flag>
  ) : (
    <Flag tone="amber">{HANDOVER.still(stale)}</Flag>
  );
}
