import type { CheckProgress, ReadinessReport } from '../../../../electron/contract/readiness.ts';
import { Glyph } from '../../components/Glyph.tsx';
import { Meter } from '../../components/Measures.tsx';
import { READINESS, describeProgress } from './texts.ts';

/** Shows the running checks with their progress and estimated time remaining. */
export function CheckProgressLine({
  running,
  report,
}: {
  running: ReadonlyMap<string, CheckProgress | null>;
  report: ReadinessReport;
}) {
  const reported = [...running].flatMap(([id, progress]) => (progress === null ? [] : [{ id, progress }]));
  return (
    <section className="card running" role="status">
      <header>
        <Glyph tone="blue" percent={25} />
        <h2>{READINESS.running(running.size)}</h2>
      </header>
      <ul className="body">
        {reported.slice(0, 4).map(({ id, progress }) => (
          <li key={id} className="row">
            <b className="med">{report.checks.find((check) => check.id === id)?.title ?? id}</b>
            <span className="t2 tn grow">{describeProgress(progress)}</span>
            {progress.done !== undefined && progress.total !== undefined && (
              <Meter value={progress.done} target={progress.total} tone="blue" />
            )}
          </li>
        ))}
        {reported.length === 0 && <li className="t2">{READINESS.waiting}</li>}
      </ul>
    </section>
  );
}
