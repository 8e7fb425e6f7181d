/** One row for each system: its target, stage, progress, what it waits for, and its RTO. */
import { useEffect, useRef } from 'react';
import type { IncidentMember, IncidentView } from '../../../../electron/contract/incident-view.ts';
import type { RunView } from '../../../../electron/contract/run.ts';
import { isFinalStepStatus } from '../../../../electron/contract/run/final-status.ts';
import { Meter } from '../../components/Measures.tsx';
import { StatusWord } from '../../components/StatusLabels.tsx';
import { Table } from '../../components/Table.tsx';
import { useNow } from '../../use-now.ts';
import { systemName } from '../../wording.ts';
import { useSlowestProgress } from '../run/stages/use-printed-progress.ts';
import { hasFailed, listHeld } from './members.ts';
import { readMemberRto } from './readings.ts';
import { describeHeld, describeMember, describeTarget, memberStatusLabel, ROWS } from './texts.ts';
import type { IncidentRuns } from './use-incident.ts';

interface SystemRowsProps {
  incident: IncidentView;
  runs: IncidentRuns;
  members: readonly IncidentMember[];
  shown: IncidentMember;
  onSelect(member: IncidentMember): void;
}

function stageOf({ steps, phases, current }: RunView): string | undefined {
  const step = steps.find(({ id }) => id === current);
  return phases.find(({ id }) => id === step?.phase)?.title;
}

/** The text has the number that the current step shows, which also counts the steps that are not needed. */
function StepCount({ view }: { view: RunView }) {
  const { steps } = view;
  const current = steps.find(({ id }) => id === view.current);
  const done = steps.filter(({ state, waiting_for }) => isFinalStepStatus(state) && waiting_for === null).length;
  return (
    <span className="measure">
      <Meter value={done} target={steps.length} tone={view.state === 'running' ? 'blue' : 'grey'} />
      <span className="t2">{ROWS.steps(current?.number ?? done, steps.length)}</span>
    </span>
  );
}

/** Shows what the running command reports about its own progress. */
function PrintedProgress({ view }: { view: RunView }) {
  const progress = useSlowestProgress(view);
  return progress === undefined ? null : <span className="t3"> · {progress.words}</span>;
}

function Row({ incident, runs, member, shown, onSelect }: SystemRowsProps & { member: IncidentMember }) {
  const row = useRef<HTMLTableRowElement>(null);
  const isShown = member === shown;
  useEffect(() => {
    if (isShown) row.current?.scrollIntoView({ block: 'nearest' });
  }, [isShown]);
  const view = runs.get(member.run?.id ?? '')?.view;
  const held = hasFailed(member) ? listHeld(incident, member) : [];
  const target = describeTarget(incident, member);
  const now = describeMember(incident, member);
  const rto = readMemberRto(incident, member, useNow());
  const stage = view === undefined || view.finished_at !== null ? undefined : stageOf(view);
  return (
    <tr ref={row} aria-current={isShown} onClick={() => onSelect(member)}>
      <td className="semi">
        <button type="button" className="plain cut">
          {systemName(member.system)}
        </button>
      </td>
      <td>
        <StatusWord state={memberStatusLabel(incident, member, view)} />
      </td>
      <td className="t2" title={target}>
        {target}
      </td>
      <td title={stage}>{stage ?? <span className="t3">–</span>}</td>
      <td>{view === undefined ? <span className="t3">–</span> : <StepCount view={view} />}</td>
      <td className="t2" title={now}>
        {held.length > 0 && <span className="med tx c-red">{describeHeld(held)} · </span>}
        {now}
        {view?.state === 'running' && <PrintedProgress view={view} />}
      </td>
      <td className="num">
        <span className={rto.tone === 'grey' ? 'med' : `med tx c-${rto.tone}`}>{rto.value}</span>{' '}
        <span className="t3">{ROWS.target(member.target_s)}</span>
      </td>
    </tr>
  );
}

export function SystemRows(props: SystemRowsProps) {
  const { members } = props;
  return (
    <section className={`system-rows${members.length === 1 ? ' is-single' : ''}`} aria-label={ROWS.label}>
      <Table columns={ROWS.columns}>
        {members.map((member) => (
          <Row key={member.runbook} {...props} member={member} />
        ))}
      </Table>
    </section>
  );
}
