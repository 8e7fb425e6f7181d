import type { IncidentView } from '../../../../electron/contract/incident-view.ts';
import { Button } from '../../components/Buttons.tsx';
import { Meter } from '../../components/Measures.tsx';
import { StatusWord } from '../../components/StatusLabels.tsx';
import { MODE_LABELS, systemName } from '../../wording.ts';
import { useNow } from '../../use-now.ts';
import { escapeInvisible } from '../../escape-invisible.ts';
import { memberStatusLabel } from '../incident/texts.ts';
import { OPEN_WORK } from './texts.ts';

/** Before everything else on Home: what is lost, and how much of it is back. */
export function OpenIncidents({ incidents }: { incidents: readonly IncidentView[] }) {
  const now = useNow();
  return incidents.map((incident) => {
    const since = Math.max(0, (now - Date.parse(incident.outage_at)) / 1000);
    const { total } = incident;
    return (
      <section key={incident.id} className="card open-runs lost" aria-label={OPEN_WORK.incident(incident.title)}>
        <header>
          <h2>{escapeInvisible(incident.title)}</h2>
          <span className="t3 s12">
            {incident.mode === 'live' ? OPEN_WORK.liveIncident : MODE_LABELS[incident.mode]}
          </span>
          <span className="end row">
            <span className="t2 s13 tn">{OPEN_WORK.incidentClock(since, total.forecast_s)}</span>
            <Button label={OPEN_WORK.openIncident(incident.title)} to={{ screen: 'incident', id: incident.id }}>
              {OPEN_WORK.open}
            </Button>
          </span>
        </header>
        <ul className="body">
          {incident.members.map((member) => (
            <li key={member.runbook}>
              <StatusWord state={memberStatusLabel(member)} />
              <b className="med">{escapeInvisible(systemName(member.system))}</b>
              <span className="grow" />
              <Meter value={member.achieved_s ?? since} target={member.target_s} />
              <span className="t2 tn of">{OPEN_WORK.memberClock(member.achieved_s, member.target_s)}</span>
            </li>
          ))}
          {incident.members.length === 0 && <li className="t3">{OPEN_WORK.noSystems}</li>}
        </ul>
      </section>
    );
  });
}
