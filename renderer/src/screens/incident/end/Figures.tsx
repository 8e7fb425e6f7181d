/** The three measurements of an incident, each with a row per system. */
import type { ReactNode } from 'react';
import type { IncidentView } from '../../../../../electron/contract/incident-view.ts';
import { formatMeasured } from '../../../../../electron/contract/wording.ts';
import { ScreenLink } from '../../../components/Buttons.tsx';
import { Meter } from '../../../components/Measures.tsx';
import { StatusWord } from '../../../components/StatusLabels.tsx';
import type { StatusLabel } from '../../../components/texts.ts';
import { useNow } from '../../../use-now.ts';
import { formatDayTime, systemName } from '../../../wording.ts';
import { readSystemHealth, type SystemResult } from './judge-incident.ts';
import { END, FIGURES, HEALTH_LABELS, noObjectiveLabel, objectiveLabel } from './texts.ts';

interface FigureProps {
  title: string;
  status: StatusLabel;
  value: string;
  note: string;
  className: string;
  children: ReactNode;
}

function Figure({ title, status, value, note, className, children }: FigureProps) {
  return (
    <section className="card figure-card" aria-label={title}>
      <header>
        <h2>{title}</h2>
        <StatusWord state={status} />
      </header>
      <p className="value tn">{value}</p>
      <p className="s13 t3">{note}</p>
      <ul className={className} tabIndex={0} aria-label={title}>
        {children}
      </ul>
    </section>
  );
}

function SystemLink({ result: { system, view } }: { result: SystemResult }) {
  return view === undefined ? (
    <span className="cut t2">{systemName(system)}</span>
  ) : (
    <ScreenLink className="cut t2" title={END.viewStepsOf(system)} to={{ screen: 'run', run: view.id }}>
      {systemName(system)}
    </ScreenLink>
  );
}

interface Measured {
  result: SystemResult;
  seconds: number | null;
  target: number | null;
  isMet: boolean | null;
}

interface ObjectiveProps extends Pick<FigureProps, 'title' | 'note'> {
  name: 'RTO' | 'RPO';
  rows: readonly Measured[];
  /** Replaces the longest time. */
  value?: string | undefined;
}

function Objective({ name, rows, value, ...figure }: ObjectiveProps) {
  const judged = rows.filter(({ target }) => target !== null).map(({ isMet }) => isMet);
  const isMet = judged.includes(false) ? false : judged.includes(null) ? null : true;
  const hasAll = rows.every(({ result }) => result.view !== undefined);
  const status =
    judged.length === 0 && hasAll ? noObjectiveLabel(name) : objectiveLabel(name, isMet && (hasAll || null));
  const [longest] = rows.toSorted((a, b) => (b.seconds ?? -1) - (a.seconds ?? -1));
  const format = (row: Measured | undefined): string | undefined =>
    row?.seconds == null ? undefined : formatMeasured(row.seconds, row.target);
  return (
    <Figure {...figure} className="times" status={status} value={value ?? format(longest) ?? FIGURES.notMeasured}>
      {rows.map((row) => (
        <li key={row.result.system} title={FIGURES.objective(name)}>
          <SystemLink result={row.result} />
          <Meter value={row.seconds} target={row.target} tone={row.isMet === true ? 'green' : 'grey'} />
          <b className={row.isMet === false ? 'semi tx c-red' : 'semi'}>{format(row) ?? '–'}</b>
          <span className="t3">
            {row.result.view === undefined && row.target === null ? '' : FIGURES.target(row.target)}
          </span>
        </li>
      ))}
    </Figure>
  );
}

function Health({ incident, systems }: FiguresProps) {
  const rows = systems.map((result) => ({ result, ...readSystemHealth(result) }));
  const passed = rows.filter(({ status }) => status.tone === 'green').length;
  const manual = rows.filter(({ status }) => status === HEALTH_LABELS.manual).length;
  const good = manual > 0 ? HEALTH_LABELS.manual : HEALTH_LABELS.passed;
  const bad = rows.some(({ status }) => status.tone === 'red') ? HEALTH_LABELS.failed : HEALTH_LABELS.incomplete;
  return (
    <Figure
      className="checks"
      title={FIGURES.health}
      status={passed === rows.length ? good : bad}
      value={FIGURES.count(passed, rows.length)}
      note={passed === 0 ? '' : FIGURES.healthNote(manual, incident.mode === 'rehearsal')}
    >
      {rows.map(({ result, check, status }) => (
        <li key={result.system}>
          <SystemLink result={result} />
          <span className="cut t3" title={check}>
            {check}
          </span>
          <StatusWord state={status} />
        </li>
      ))}
    </Figure>
  );
}

interface FiguresProps {
  incident: IncidentView;
  systems: readonly SystemResult[];
}

export function Figures({ incident, systems }: FiguresProps) {
  const now = useNow();
  const time = (at: string | undefined): string | null => (at === undefined ? null : formatDayTime(at, now));
  const isDown = systems.some(({ result }) => result === 'down');
  const [last] = systems.flatMap(({ back_at }) => back_at ?? []).toSorted((a, b) => Date.parse(b) - Date.parse(a));
  // A run may have been given another backup than the incident's restore point, so the restored data decides.
  const [oldest] = systems
    .flatMap(({ newest_at }) => newest_at ?? [])
    .toSorted((a, b) => Date.parse(a) - Date.parse(b));
  return (
    <div className="figures-trio">
      <Objective
        name="RTO"
        title={FIGURES.recoveryTime}
        value={isDown ? FIGURES.notRecovered : undefined}
        note={FIGURES.period(formatDayTime(incident.outage_at, now), isDown ? null : time(last))}
        rows={systems.map((result) => ({
          result,
          seconds: result.down_s,
          target: result.rto_s,
          isMet: result.isRtoMet,
        }))}
      />
      <Objective
        name="RPO"
        title={FIGURES.dataLoss}
        note={FIGURES.restoredTo(time(oldest))}
        rows={systems.map((result) => ({
          result,
          seconds: result.lost_s,
          target: result.rpo_s,
          isMet: result.isRpoMet,
        }))}
      />
      <Health incident={incident} systems={systems} />
    </div>
  );
}
