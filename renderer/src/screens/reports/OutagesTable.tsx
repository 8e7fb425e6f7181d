/** A row for each outage, with its attempts under its title. */
import { compareCodeUnits } from '../../../../electron/contract/compare-code-units.ts';
import type { IncidentView } from '../../../../electron/contract/incident-view.ts';
import type { RunSummary } from '../../../../electron/contract/run/summary.ts';
import { routeToReport } from '../../app/route-to-work.ts';
import { Button, ScreenLink } from '../../components/Buttons.tsx';
import { StatusWord } from '../../components/StatusLabels.tsx';
import { Table } from '../../components/Table.tsx';
import { RUN_LABELS } from '../../components/texts.ts';
import { escapeInvisible } from '../../escape-invisible.ts';
import { useNow } from '../../use-now.ts';
import { formatDayTime } from '../../wording.ts';
import { RUNS } from '../record/texts.ts';
import { Figure } from './RunsTable.tsx';
import { OUTAGE_LABELS, OUTAGES } from './texts.ts';

interface OutagesProps {
  outages: readonly IncidentView[];
  runs: readonly RunSummary[];
  onExport(run: string): void;
}

function Row({ outage, runs, onExport }: Omit<OutagesProps, 'outages'> & { outage: IncidentView }) {
  const now = useNow();
  const { id, mode, state, total, members } = outage;
  const [title, since] = [escapeInvisible(outage.title), formatDayTime(outage.outage_at, now)];
  const attempts = runs.filter(({ incident }) => incident?.id === id).toSorted((a, b) => compareCodeUnits(a.id, b.id));
  const counted = attempts.filter((run) => members.some((member) => member.run?.id === run.id));
  const [worst] = counted.toSorted((a, b) => (b.rpo.achieved_s ?? -1) - (a.rpo.achieved_s ?? -1));
  const last = attempts.at(-1);
  return (
    <tr>
      <td>
        <ScreenLink className="semi" to={{ screen: 'incident', id }}>
          {title}
        </ScreenLink>
        <div className="t3 s12">
          {mode === 'live' ? '' : `${OUTAGES.rehearsed}, `}
          {OUTAGES.attempts(attempts.length)}
        </div>
        <ol className="s12 t2">
          {attempts.map((run, index) => (
            <li key={run.id}>
              <ScreenLink className="attempt" to={{ screen: 'run', run: run.id }}>
                {OUTAGES.attempt(index + 1, escapeInvisible(run.title), RUN_LABELS[run.state].word)}
              </ScreenLink>
            </li>
          ))}
        </ol>
      </td>
      <td>
        <StatusWord state={OUTAGE_LABELS[state]} />
      </td>
      <td className="nw tn">{since}</td>
      <td>
        <Figure figure={total} />
      </td>
      <td>{worst === undefined ? '–' : <Figure figure={worst.rpo} />}</td>
      <td className="num nw">
        <span className="row end">
          <Button label={OUTAGES.reportOf(title, since)} to={routeToReport(outage)}>
            {RUNS.report}
          </Button>
          {last !== undefined && (
            <Button label={OUTAGES.exportOf(title, since)} onPress={() => onExport(last.id)}>
              {RUNS.export}
            </Button>
          )}
        </span>
      </td>
    </tr>
  );
}

export function OutagesTable({ outages, ...given }: OutagesProps) {
  return (
    <section className="card scroll-x" aria-label={OUTAGES.label}>
      <Table className="runs" columns={OUTAGES.columns}>
        {outages.map((outage) => (
          <Row key={outage.id} outage={outage} {...given} />
        ))}
      </Table>
    </section>
  );
}
