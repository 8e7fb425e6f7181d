/** The systems table: one line for each system, grouped by server or cluster. */
import type { SystemRow } from '../../../../electron/contract/home.ts';
import { Prerequisite } from '../../../../electron/contract/prerequisites.ts';
import {
  describeUploadForecast,
  formatRecoveryDuration,
  formatRecoveryTime,
  isComplete,
  isWithinRto,
} from '../../../../electron/contract/recovery-time.ts';
import { Button, ScreenLink } from '../../components/Buttons.tsx';
import { Glyph } from '../../components/Glyph.tsx';
import { StatusWord } from '../../components/StatusLabels.tsx';
import { TableHead } from '../../components/Table.tsx';
import { VERDICT_LOOKS } from '../../components/texts.ts';
import { useNow } from '../../use-now.ts';
import { formatMinutes, formatShortDay, systemName } from '../../wording.ts';
import { MarkUpButton } from './MarkUpButton.tsx';
import { PREREQUISITE_LOOKS, SYSTEMS } from './texts.ts';
import { describeRehearsals, type PlanOnly } from '../../../../electron/contract/plan-only.ts';
import { useNavigation } from '../../app/navigation.ts';

export function Systems({ label, systems }: { label: string; systems: readonly SystemRow[] }) {
  const hasSites = systems.some(({ site }) => site !== null);
  const hasOnlyPlans = systems.every(({ plan_only }) => plan_only !== undefined);
  return (
    <section className="card scroll-x" aria-label={label}>
      <table className={hasOnlyPlans ? 'table sys of-plans' : 'table sys'}>
        <TableHead columns={hasOnlyPlans ? SYSTEMS.planColumns : SYSTEMS.columns} />
        {[...Map.groupBy(systems, ({ site }) => site)].map(([site, rows]) => (
          <tbody key={site}>
            {hasSites && <SiteRow site={site} rows={rows} />}
            {rows.map((row) => (
              <Row key={row.system} row={row} planSpan={hasOnlyPlans ? 1 : Prerequisite.options.length} />
            ))}
          </tbody>
        ))}
      </table>
    </section>
  );
}

function SiteRow({ site, rows }: { site: string | null; rows: readonly SystemRow[] }) {
  const now = useNow();
  return (
    <tr>
      <th scope="rowgroup" colSpan={SYSTEMS.columns.length}>
        <b className="semi">{SYSTEMS.site(site)}</b> {SYSTEMS.rehearsed(rows, now)}
        {SYSTEMS.standby(rows, now)}
      </th>
    </tr>
  );
}

/** @param planSpan The number of columns that the rehearsals of a plan fill. */
function Row({ row, planSpan }: { row: SystemRow; planSpan: number }) {
  return (
    <tr>
      <td>
        <ScreenLink className="name" title={row.title} to={{ screen: 'system', runbook: row.main_runbook }}>
          {systemName(row.system)}
        </ScreenLink>
      </td>
      <td title={row.because}>
        <div className="row wrap">
          <StatusWord state={{ ...VERDICT_LOOKS[row.verdict], word: row.answer }} />
          {row.is_left_down === true && <MarkUpButton row={row} />}
        </div>
      </td>
      {row.plan_only === undefined ? (
        <PrerequisiteCells row={row} />
      ) : (
        <RehearsalCell row={row} plan={row.plan_only} span={planSpan} />
      )}
      <RecoveryTimeCell row={row} />
      <DataLossCell row={row} />
    </tr>
  );
}

function PrerequisiteCells({ row }: { row: SystemRow }) {
  return Prerequisite.options.map((prerequisite) => {
    const { state, summary } = row.prerequisites[prerequisite];
    const { word, ...look } = PREREQUISITE_LOOKS[state];
    return (
      <td key={prerequisite} className="t3" title={`${word}: ${summary}`}>
        {state === 'not-needed' ? SYSTEMS.none : <Glyph {...look} />}
        <span className="sr">{word}</span>
      </td>
    );
  });
}

function RehearsalCell({ row, plan, span }: { row: SystemRow; plan: PlanOnly; span: number }) {
  const now = useNow();
  const { start } = useNavigation();
  const runbook = plan.next_rehearsal?.runbook ?? row.main_runbook;
  return (
    <td className="rehearsals" colSpan={span}>
      <div className="row">
        <span className="grow t2">{describeRehearsals(plan, (at) => formatShortDay(at, now))}</span>
        <Button label={SYSTEMS.rehearseNamed(row.system)} onPress={() => start({ runbook, mode: 'rehearsal' })}>
          {SYSTEMS.rehearse}
        </Button>
      </div>
    </td>
  );
}

function RecoveryTimeCell({ row: { recovery_time: time, rto_s } }: { row: SystemRow }) {
  if (time === null) return <td className="t3">{SYSTEMS.unmeasured('RTO', rto_s)}</td>;
  const text = formatRecoveryDuration(time);
  const upload = describeUploadForecast(time);
  const isLowerBound = !isComplete(time) || (time.rto_s !== null && isWithinRto(time) === null);
  return (
    <td title={formatRecoveryTime(time)}>
      <Figure text={isLowerBound ? SYSTEMS.atLeast(text) : text} seconds={time.seconds} target={rto_s} />
      {time.is_failover === true && <div className="s12 t3">{SYSTEMS.onStandby}</div>}
      {upload !== null && <div className={isWithinRto(time) === false ? 's12 tx c-red' : 's12 t3'}>{upload}</div>}
    </td>
  );
}

function DataLossCell({ row: { lost_s, rpo_s, prerequisites } }: { row: SystemRow }) {
  if (lost_s === null)
    return (
      <td className="num t3">
        {prerequisites.backups.state === 'not-needed' ? SYSTEMS.none : SYSTEMS.unmeasured('RPO', rpo_s)}
      </td>
    );
  return (
    <td className="num">
      <Figure text={formatMinutes(lost_s)} seconds={lost_s} target={rpo_s} />
    </td>
  );
}

function Figure({ text, seconds, target }: { text: string; seconds: number; target: number | null }) {
  if (target === null) return text;
  if (seconds > target) return <span className="tx c-red">{SYSTEMS.exceeds(text, target)}</span>;
  return (
    <>
      {text} <span className="t3">{SYSTEMS.within(target)}</span>
    </>
  );
}
