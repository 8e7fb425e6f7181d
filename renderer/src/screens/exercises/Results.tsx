/** Exercise results, with a trend chart of each runbook's measurements against its RTO and RPO. */
import type { ExerciseEntry } from '../../../../electron/contract/exercises.ts';
import { Button } from '../../components/Buttons.tsx';
import { Card } from '../../components/Card.tsx';
import { StatusWord } from '../../components/StatusLabels.tsx';
import { Table } from '../../components/Table.tsx';
import { formatAgainstTarget, formatShortDay } from '../../wording.ts';
import { RESULTS, RESULT_LABELS } from './texts.ts';
import { formatDuration } from '../../../../electron/contract/wording.ts';
import { layoutTrend, type TrendPoint } from './trend-layout.ts';

/** Size of the trend chart. The chart is decorative, because the table below it has the same data. */
const WIDTH = 360;
const HEIGHT = 72;

function Trend({ title, points }: { title: string; points: readonly TrendPoint[] }) {
  const layout = layoutTrend(points, WIDTH, HEIGHT);
  if (layout === null) return null;
  const last = layout.points.at(-1);
  return (
    <figure className="trend">
      <figcaption className="s12">
        <span className="t2">{title}</span>
        {last !== undefined && (
          <span className={last.over ? 'tx c-red' : 't1'}>{RESULTS.last(formatDuration(last.value))}</span>
        )}
      </figcaption>
      <svg viewBox={`0 0 ${WIDTH} ${HEIGHT}`} width={WIDTH} height={HEIGHT} aria-hidden="true">
        {layout.target !== null && (
          <line className="trend-target" x1={0} x2={WIDTH} y1={layout.target} y2={layout.target} />
        )}
        <polyline
          className="trend-line"
          points={layout.points.map(({ x, y }) => `${x.toFixed(1)},${y.toFixed(1)}`).join(' ')}
        />
        {layout.points.map(({ x, y, over, at }) =>
          over ? (
            <path
              key={`${at} ${x}`}
              className="trend-over"
              d={`M${(x - 5).toFixed(1)} ${(y - 5).toFixed(1)}l10 10m0-10l-10 10`}
            />
          ) : (
            <circle key={`${at} ${x}`} className="trend-met" cx={x} cy={y} r={3.5} />
          ),
        )}
      </svg>
      {layout.target !== null && <span className="s12 t3">{RESULTS.legend}</span>}
    </figure>
  );
}

/**
 * Also shows the result recorded in the runbook's history, which may have been assessed against different objectives.
 */
function Verdict({ result }: { result: ExerciseEntry }) {
  return (
    <>
      <StatusWord state={RESULT_LABELS[result.status]} />
      {result.said !== null && <div className="sub wrap">{RESULTS.recordedAs(result.said)}</div>}
    </>
  );
}

function Row({ result, now }: { result: ExerciseEntry; now: number }) {
  const { run } = result;
  return (
    <tr>
      <td className="nw tn">{formatShortDay(result.at, now)}</td>
      <td>
        <div>{result.test}</div>
        <div className="sub wrap">{RESULTS.source(result.mode, result.note)}</div>
      </td>
      <td className="nw tn">{formatAgainstTarget(result.rto_s, result.rto_target_s)}</td>
      <td className="nw tn">{formatAgainstTarget(result.rpo_s, result.rpo_target_s)}</td>
      <td>
        <Verdict result={result} />
      </td>
      <td className="num">
        {run !== null && (
          <Button look="quiet" label={RESULTS.reportOf(result.test)} to={{ screen: 'report', run }}>
            {RESULTS.report}
          </Button>
        )}
      </td>
    </tr>
  );
}

export function Results({ results, now }: { results: readonly ExerciseEntry[]; now: number }) {
  if (results.length === 0)
    return (
      <Card title={RESULTS.title}>
        <p className="body t3">{RESULTS.empty}</p>
      </Card>
    );
  const measured = results.filter(({ tabletop }) => tabletop === undefined);
  return [...Map.groupBy(measured, ({ runbook }) => runbook)].map(([runbook, rows]) => (
    <Card
      key={runbook}
      className="scroll-x"
      title={rows[0]?.runbook_title ?? runbook}
      label={RESULTS.resultsOf(rows[0]?.runbook_title ?? runbook)}
    >
      <div className="trends">
        <Trend
          title={RESULTS.rto}
          points={rows.map(({ at, rto_s, rto_target_s }) => ({ at, value: rto_s, target: rto_target_s }))}
        />
        <Trend
          title={RESULTS.rpo}
          points={rows.map(({ at, rpo_s, rpo_target_s }) => ({ at, value: rpo_s, target: rpo_target_s }))}
        />
      </div>
      <Table className="results" columns={RESULTS.columns}>
        {rows.map((result) => (
          <Row key={`${result.run ?? ''} ${result.at} ${result.test}`} result={result} now={now} />
        ))}
      </Table>
    </Card>
  ));
}
