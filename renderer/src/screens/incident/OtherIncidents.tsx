import { Table } from '../../components/Table.tsx';
import { formatDuration } from '../../../../electron/contract/wording.ts';
import type { IncidentView } from '../../../../electron/contract/incident-view.ts';
import { ScreenLink } from '../../components/Buttons.tsx';
import { MODE_LABELS, formatDayTime } from '../../wording.ts';
import { useNow } from '../../use-now.ts';
import { INCIDENT } from './texts.ts';

export function OtherIncidents({ incidents }: { incidents: readonly IncidentView[] }) {
  const now = useNow();
  return (
    <section className="card scroll-x" aria-label={INCIDENT.otherIncidents}>
      <Table caption={INCIDENT.otherIncidents} columns={INCIDENT.columns}>
        {incidents.map(({ id, title, mode, outage_at, state, total }) => (
          <tr key={id}>
            <td>
              <ScreenLink className="med" to={{ screen: 'incident', id }}>
                {title}
              </ScreenLink>
              <div className="t3 s12">{MODE_LABELS[mode]}</div>
            </td>
            <td className="nw">{formatDayTime(outage_at, now)}</td>
            <td>{INCIDENT.state(state, total.recovered, total.of)}</td>
            <td className="nw">
              {INCIDENT.total(total.achieved_s === null ? '–' : formatDuration(total.achieved_s), total.met)}
            </td>
          </tr>
        ))}
      </Table>
    </section>
  );
}
