/** Lists incidents, each with its attempts below the title. */
import type { IncidentView } from '../../../../electron/contract/incident-view.ts';
import { summariseIncident, toIncidentFacts } from '../../../../electron/contract/summarise-incident.ts';
import { hasData, lossOf, metRpo, metRto } from '../../../../electron/contract/incident-summary.ts';
import type { RunView } from '../../../../electron/contract/run.ts';
import { Button, ScreenLink } from '../../components/Buttons.tsx';
import { StatusWord } from '../../components/StatusLabels.tsx';
import { useNow } from '../../use-now.ts';
import { formatDayTime } from '../../wording.ts';
import { RUNS } from '../audit-log/texts.ts';
import { ListCard } from './ListCard.tsx';
import { Figure, type Measured } from './RunsTable.tsx';
import { INCIDENT_LABELS, INCIDENTS, runLabel } from './texts.ts';

/**
 * Picks the measurement to show for several systems: a missed objective first, then an unmeasured or stated one,
 * then the highest.
 */
function worstOf(figures: readonly Measured[]): Measured | undefined {
  return (
    figures.find(({ met }) => met === false) ??
    figures.find(({ achieved_s }) => achieved_s === null) ??
    figures.find(({ stated_by }) => stated_by !== undefined) ??
    figures.toSorted((a, b) => (b.achieved_s ?? 0) - (a.achieved_s ?? 0))[0]
  );
}

interface RowProps {
  outage: IncidentView;
  attempts: readonly RunView[];
  onExport(run: string): void;
}

/** Uses the figures from the incident report, where the status given when closing the incident takes precedence. */
function Row({ outage, attempts, onExport }: RowProps) {
  const now = useNow();
  const { id, mode, state, report_run: run } = outage;
  const title = outage.title;
  const since = formatDayTime(outage.outage_at, now);
  const last = attempts.at(-1);
  const { systems = [] } =
    last === undefined ? {} : summariseIncident(attempts, last.closing ?? null, toIncidentFacts(outage));
  const rto = worstOf(systems.map((one) => ({ achieved_s: one.down_s, target_s: one.rto_s, met: metRto(one) })));
  const rpo = worstOf(systems.filter(hasData).map((one) => ({ ...lossOf(one), met: metRpo(one) })));
  return (
    <tr>
      <td>
        <ScreenLink className="semi" to={{ screen: 'incident', id }}>
          {title}
        </ScreenLink>
        <div className="t3 s12">
          {mode === 'live' ? '' : `${INCIDENTS.rehearsed}, `}
          {INCIDENTS.attempts(attempts)}
        </div>
        <ol className="s12 t2">
          {attempts.map((attempt, index) => (
            <li key={attempt.id}>
              <ScreenLink className="attempt" to={{ screen: 'run', run: attempt.id }}>
                {INCIDENTS.attempt(index + 1, attempt.title, runLabel(attempt).word)}
              </ScreenLink>
            </li>
          ))}
        </ol>
      </td>
      <td>
        <StatusWord state={INCIDENT_LABELS[state]} />
      </td>
      <td className="nw tn">{since}</td>
      <td>{rto === undefined ? '–' : <Figure figure={rto} />}</td>
      <td>{rpo === undefined ? '–' : <Figure figure={rpo} />}</td>
      <td className="num nw">
        {run !== undefined && (
          <span className="row end">
            <Button label={INCIDENTS.reportOf(title, since)} to={{ screen: 'report', run }}>
              {RUNS.report}
            </Button>
            <Button label={INCIDENTS.exportOf(title, since)} onPress={() => onExport(run)}>
              {RUNS.export}
            </Button>
          </span>
        )}
      </td>
    </tr>
  );
}

interface IncidentsTableProps extends Pick<RowProps, 'attempts' | 'onExport'> {
  outages: readonly IncidentView[];
  shown: number;
}

export function IncidentsTable({ outages, attempts, shown, onExport }: IncidentsTableProps) {
  const byOutage = Map.groupBy(attempts, ({ incident }) => incident?.id);
  return (
    <ListCard className="runs" texts={INCIDENTS} items={outages} shown={shown}>
      {(outage) => <Row key={outage.id} outage={outage} attempts={byOutage.get(outage.id) ?? []} onExport={onExport} />}
    </ListCard>
  );
}
