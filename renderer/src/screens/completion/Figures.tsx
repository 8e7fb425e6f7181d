/** The three measurements of an incident, each with a row per system. */
import type { ReactNode } from 'react';
import {
  hasData,
  type IncidentSummary,
  type IncidentSystem,
  lossOf,
  metRpo,
  metRto,
} from '../../../../electron/contract/incident-summary.ts';
import {
  describeCoverage,
  describeBasis,
  recoveryTimeOf,
  NOT_RESTORED,
  nameUnrestored,
} from '../../../../electron/contract/recovery-time.ts';
import { isWithinAsStated } from '../../../../electron/contract/run/stated-loss.ts';
import type { RunView } from '../../../../electron/contract/run.ts';
import { formatDataLoss, capitalize, formatMeasured } from '../../../../electron/contract/wording.ts';
import { ScreenLink } from '../../components/Buttons.tsx';
import { toHealthList } from '../../../../electron/contract/health-table.ts';
import { Meter } from '../../components/Measures.tsx';
import { StatusWord } from '../../components/StatusLabels.tsx';
import { type StatusLabel, NOT_RESTORED_LABEL } from '../../components/texts.ts';
import { useNow } from '../../use-now.ts';
import { formatDayTime, systemName } from '../../wording.ts';
import {
  END,
  FIGURES,
  HEALTH_LABELS,
  noObjectiveLabel,
  objectiveLabel,
  WITHIN_RPO_AS_STATED,
  WITHIN_RTO_BY_PEOPLE,
} from './texts.ts';

/** `view` is the system's last run. */
type SystemResult = IncidentSystem & { view: RunView | undefined };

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
  /** It is only within the objective by a person's statement. */
  isStated?: boolean;
}

interface ObjectiveProps extends Pick<FigureProps, 'title' | 'note'> {
  name: 'RTO' | 'RPO';
  rows: readonly Measured[];
  /** Replaces the longest time. */
  value?: string | undefined;
  /** Replaces the result of the objective. */
  status?: StatusLabel;
}

function Objective({ name, rows, value, ...figure }: ObjectiveProps) {
  const judged = rows.filter(({ target }) => target !== null).map(({ isMet }) => isMet);
  const isMet = judged.includes(false) ? false : judged.includes(null) ? null : true;
  const hasAll = rows.every(({ result }) => result.view !== undefined);
  const isStated = isMet === null && hasAll && rows.every((row) => row.target === null || row.isMet || row.isStated);
  const label = isStated ? WITHIN_RPO_AS_STATED : objectiveLabel(name, isMet && (hasAll || null));
  const status = judged.length === 0 && hasAll ? noObjectiveLabel(name) : label;
  const [longest] = rows.toSorted((a, b) => (b.seconds ?? -1) - (a.seconds ?? -1));
  const formatSeconds = name === 'RPO' ? formatDataLoss : formatMeasured;
  const format = (row: Measured | undefined): string | undefined =>
    row?.seconds == null ? undefined : formatSeconds(row.seconds, row.target);
  return (
    <Figure
      {...figure}
      className="times"
      status={figure.status ?? status}
      value={value ?? format(longest) ?? FIGURES.notMeasured}
    >
      {rows.map((row) => (
        <li key={row.result.system} title={FIGURES.objective(name)}>
          <SystemLink result={row.result} />
          <Meter value={row.seconds} target={row.target} tone={row.isMet === true ? 'green' : 'grey'} />
          <b className={row.isMet === false ? 'semi tx c-red' : 'semi'}>{format(row) ?? '–'}</b>
          <span className="t3">
            {row.result.view === undefined && row.target === null ? '' : FIGURES.limit(name, row.target)}
          </span>
        </li>
      ))}
    </Figure>
  );
}

/** Describes the weakest rehearsal. Returns null for a live recovery. */
function describeRehearsals(runs: readonly RunView[]): string | null {
  const rehearsed = runs.filter(({ mode, coverage }) => mode === 'rehearsal' && coverage !== undefined);
  const [largest] = rehearsed.toSorted(
    (a, b) => (b.coverage?.transfer?.bytes ?? 0) - (a.coverage?.transfer?.bytes ?? 0),
  );
  const run = rehearsed.find(({ coverage }) => coverage?.scope !== 'full') ?? largest;
  if (run?.coverage === undefined) return null;
  const time = recoveryTimeOf(run);
  return time === null ? describeCoverage(run.coverage) : describeBasis(time);
}

function describeHealth(systems: readonly SystemResult[], manual: number): string {
  const runs = systems.flatMap(({ view }) => view ?? []);
  const where = FIGURES.healthNote(manual, runs[0]?.mode === 'rehearsal');
  const isStatusOnly = runs.every(
    ({ coverage }) => coverage?.is_rebuild && !coverage.is_content_verified && !coverage.comparison?.has_baseline,
  );
  return isStatusOnly && manual === 0 ? `${where}. ${FIGURES.statusOnly}` : where;
}

function Health({ systems }: { systems: readonly SystemResult[] }) {
  const rows = systems.map((result) => {
    const { check = '', state = 'none' } = result.assessment?.health ?? {};
    return { result, check, status: HEALTH_LABELS[state] };
  });
  const passed = rows.filter(({ status }) => status.tone === 'green').length;
  const manual = rows.filter(({ status }) => status === HEALTH_LABELS.manual).length;
  const good = manual > 0 ? HEALTH_LABELS.manual : HEALTH_LABELS.passed;
  const list = toHealthList(systems.flatMap(({ view }) => view ?? []));
  const bad = rows.some(({ status }) => status.tone === 'red') ? HEALTH_LABELS.failed : HEALTH_LABELS.incomplete;
  const checked = rows.filter(({ status }) => status !== HEALTH_LABELS.none).length;
  const count = list === null ? FIGURES.count(passed, checked) : FIGURES.count(list.summary.passed, list.rows.length);
  return (
    <Figure
      className="checks"
      title={FIGURES.health}
      status={passed === rows.length ? good : bad}
      value={checked === 0 && list === null ? FIGURES.noHealthCheck : count}
      note={passed === 0 ? '' : describeHealth(systems, manual)}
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

/** @param runs The last run of each system. */
export function Figures({ summary, runs }: { summary: IncidentSummary; runs: readonly RunView[] }) {
  const systems = summary.systems.map((one) => ({ ...one, view: runs.find(({ system }) => system === one.system) }));
  const now = useNow();
  const time = (at: string | undefined): string | null => (at === undefined ? null : formatDayTime(at, now));
  const isDown = systems.some(({ state }) => state === 'down');
  const [last] = systems.flatMap(({ back_at }) => back_at ?? []).toSorted((a, b) => Date.parse(b) - Date.parse(a));
  // A run may have been given another backup than the incident's restore point, so the restored data decides.
  const [oldest] = systems
    .flatMap(({ newest_at }) => newest_at ?? [])
    .toSorted((a, b) => Date.parse(a) - Date.parse(b));
  const period = FIGURES.period(formatDayTime(summary.since, now), isDown ? null : time(last));
  // The time of a rehearsal means little without what it covered.
  const basis = describeRehearsals(runs);
  const statedBy = runs.find(({ rpo }) => rpo.stated_by !== undefined)?.rpo.stated_by;
  const isByPeople = systems.every(({ view }) => view?.coverage?.scope === 'attended' && view.rto.met === true);
  const unrestored = systems.flatMap(({ not_restored }) => not_restored ?? []);
  return (
    <div className="figures-trio">
      <Objective
        name="RTO"
        title={FIGURES.recoveryTime}
        value={isDown ? FIGURES.notRecovered : undefined}
        note={basis === null ? period : capitalize(basis)}
        {...(isByPeople && { status: WITHIN_RTO_BY_PEOPLE })}
        rows={systems.map((result) => ({
          result,
          seconds: result.down_s,
          target: result.rto_s,
          isMet: metRto(result),
        }))}
      />
      <Objective
        name="RPO"
        title={FIGURES.dataLoss}
        note={FIGURES.restoredTo(time(oldest), statedBy)}
        value={systems.some(hasData) ? undefined : FIGURES.noData}
        {...(unrestored.length > 0 && {
          status: NOT_RESTORED_LABEL,
          value: NOT_RESTORED,
          note: nameUnrestored(unrestored),
        })}
        rows={systems.filter(hasData).map((result) => ({
          result,
          seconds: result.lost_s,
          target: result.rpo_s,
          isMet: metRpo(result),
          isStated: isWithinAsStated(lossOf(result)),
        }))}
      />
      <Health systems={systems} />
    </div>
  );
}
