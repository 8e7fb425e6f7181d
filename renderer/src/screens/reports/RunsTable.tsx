import type { RunSummary } from '../../../../electron/contract/run/summary.ts';
import type { StatedFigure } from '../../../../electron/contract/run/stated-loss.ts';
import { Button, ScreenLink } from '../../components/Buttons.tsx';
import { StatusWord } from '../../components/StatusLabels.tsx';
import { MODE_LABELS, formatAgainstTarget, formatDayTime } from '../../wording.ts';
import { useNow } from '../../use-now.ts';
import { RUNS } from '../audit-log/texts.ts';
import { ListCard } from './ListCard.tsx';
import { runLabel, runTitle } from './texts.ts';
import {
  formatRecoveryDuration,
  isWithinRto,
  recoveryTimeOf,
  describeBasis,
} from '../../../../electron/contract/recovery-time.ts';

export type Measured = StatedFigure & { met: boolean | null };

export function Figure({ figure }: { figure: Measured }) {
  const measured = formatAgainstTarget(figure.achieved_s, figure.target_s);
  const text = figure.stated_by === undefined ? measured : RUNS.asStated(measured);
  return figure.met === false ? (
    <span className="tx c-red">{RUNS.missed(text)}</span>
  ) : (
    <span className={figure.achieved_s === null ? 't3' : undefined}>{text}</span>
  );
}

function RecoveryTimeFigure({ run }: { run: RunSummary }) {
  const time = recoveryTimeOf(run);
  if (time === null) return <Figure figure={run.rto} />;
  return (
    <>
      {isWithinRto(time) === null ? formatRecoveryDuration(time) : <Figure figure={run.rto} />}
      <div className="t3 s12">{describeBasis(time)}</div>
    </>
  );
}

interface RunsTableProps {
  texts: { title: string; more: string };
  runs: readonly RunSummary[];
  shown: number;
  onExport(run: string): void;
}

export function RunsTable({ texts, runs, shown, onExport }: RunsTableProps) {
  const now = useNow();
  return (
    <ListCard className="runs" texts={{ ...texts, columns: RUNS.columns }} items={runs} shown={shown}>
      {(run) => {
        const since = run.outage_at ?? run.declared_at ?? run.finished_at;
        return (
          <tr key={run.id}>
            <td>
              <ScreenLink className="semi" to={{ screen: 'run', run: run.id }}>
                {runTitle(run)}
              </ScreenLink>
              <div className="t3 s12">
                {MODE_LABELS[run.mode]}, <span className="mono">{run.id}</span>
              </div>
            </td>
            <td>
              <StatusWord state={runLabel(run)} />
            </td>
            <td className="nw tn">
              {since === null ? '–' : formatDayTime(since, now)}
              {run.tabletop !== undefined && <div className="t3 s12">{RUNS.simulated}</div>}
            </td>
            {run.tabletop === undefined ? (
              <>
                <td>
                  <RecoveryTimeFigure run={run} />
                </td>
                <td>
                  <Figure figure={run.rpo} />
                </td>
              </>
            ) : (
              <td colSpan={2} className="t2">
                {run.tabletop.summary}
              </td>
            )}
            <td className="num nw">
              <span className="row end">
                <Button label={RUNS.reportOf(run.title, run.id)} to={{ screen: 'report', run: run.id }}>
                  {RUNS.report}
                </Button>
                <Button label={RUNS.exportOf(run.title, run.id)} onPress={() => onExport(run.id)}>
                  {RUNS.export}
                </Button>
              </span>
            </td>
          </tr>
        );
      }}
    </ListCard>
  );
}
