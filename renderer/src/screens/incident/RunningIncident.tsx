/** An incident in progress: what needs the operator, and below it a row for each system. */
import { type ReactNode, useState, useEffect } from 'react';
import type { IncidentMember, IncidentView } from '../../../../electron/contract/incident-view.ts';
import type { RunView } from '../../../../electron/contract/run.ts';
import { Button } from '../../components/Buttons.tsx';
import { listShortcuts, neighbour, useShortcuts } from '../../shortcuts/use-shortcuts.tsx';
import { ResumeRunDialog } from '../run/dialogs/ResumeDialog.tsx';
import type { NextAction } from '../run/next-action.ts';
import { RunClocksPanel, Objective } from '../run/RunClocksPanel.tsx';
import { RunPanes, RunReminders } from '../run/RunPanes.tsx';
import { NEXT_ACTION } from '../run/texts.ts';
import { useRunControls } from '../run/use-run-controls.ts';
import { type Received, type RunSession, useRun } from '../run/use-run.ts';
import { CutoverContext } from '../run/questions/CutoverQuestion.tsx';
import { IncidentRunsContext } from '../run/rebuild/FailedChecks.tsx';
import { Clock } from '../../components/Clock.tsx';
import { useNow } from '../../use-now.ts';
import { type IncidentDialog, ResumeIncidentDialog } from './IncidentDialogs.tsx';
import { EmptyPanel, InterruptedPanel, MemberPanel } from './MemberPanel.tsx';
import { hasFailed, listHeld, chooseShown, listWaiting, needsOperator, type Shown } from './members.ts';
import { NeedsList } from './NeedsList.tsx';
import { SystemRows } from './SystemRows.tsx';
import { describeHeld, describeTarget, nameAsker, INCIDENT, CLOCKS } from './texts.ts';
import type { IncidentRuns } from './use-incident.ts';
import { describeFinish, readIncidentRpo, readIncidentRto } from './readings.ts';

interface SharedProps {
  incident: IncidentView;
  runs: IncidentRuns;
  /** True while a dialog of the incident is open. */
  isCovered: boolean;
  reload(): void;
  onDialog(dialog: IncidentDialog): void;
}

interface RunningIncidentProps extends SharedProps {
  first: string | undefined;
  bar(view?: RunView): ReactNode;
}

/** A clicked button would keep the focus, and Enter would press it again instead of the primary action. */
function focusPanel(): void {
  document.querySelector<HTMLElement>('.now-step')?.focus({ preventScroll: true });
}

const PAUSE_MS = 1500;
const IN_USE = 'input:focus, textarea:focus, [role=menu], [role=dialog], [role=alertdialog]';

/** True shortly after a key or a click, and for as long as that has left a dialog, a menu or a field in use. */
function useIsAtKeys(): boolean {
  const [isAtKeys, setAtKeys] = useState(false);
  useEffect(() => {
    let timer: ReturnType<typeof setTimeout> | undefined;
    const note = (): void => {
      setAtKeys(true);
      clearTimeout(timer);
      timer = setTimeout(() => (document.querySelector(IN_USE) === null ? setAtKeys(false) : note()), PAUSE_MS);
    };
    const listening = new AbortController();
    for (const event of ['keydown', 'pointerdown'])
      window.addEventListener(event, note, { capture: true, signal: listening.signal });
    return () => {
      clearTimeout(timer);
      listening.abort();
    };
  }, []);
  return isAtKeys;
}

/** @param first The runbook of the system to show first. */
function useShownMember(incident: IncidentView, first: string | undefined) {
  const [shown, setShown] = useState<Shown>({
    runbook: first ?? null,
    isPinned: first !== undefined,
    wasOffered: false,
  });
  const member = chooseShown(incident, shown, useIsAtKeys());
  const other = listWaiting(incident).find((one) => one !== member);
  const next: Shown = {
    runbook: member?.runbook ?? null,
    isPinned: shown.isPinned && member !== undefined && !needsOperator(member),
    wasOffered: other !== undefined,
  };
  if (next.runbook !== shown.runbook || next.isPinned !== shown.isPinned || next.wasOffered !== shown.wasOffered)
    setShown(next);
  const select = ({ runbook }: IncidentMember): void => setShown({ ...next, runbook, isPinned: true });
  return { member, other, select };
}

export function RunningIncident({ first, bar, ...shared }: RunningIncidentProps) {
  const { incident, runs, isCovered, reload, onDialog } = shared;
  const { members } = incident;
  const { member, other, select } = useShownMember(incident, first);
  const [wantsSteps, setWantsSteps] = useState(false);
  const isSingle = members.length === 1;
  const hasRunToShow = member?.state === 'open' || member?.state === 'recovered';
  const known = hasRunToShow ? runs.get(member.run?.id ?? '') : undefined;
  const showsSteps = known !== undefined && (isSingle || wantsSteps);
  const isInterrupted = incident.needs_resume === true && !showsSteps;
  const show = (wanted: IncidentMember | undefined): void => {
    if (wanted !== undefined) select(wanted);
    focusPanel();
  };
  const toggleSteps = (): void => {
    setWantsSteps(!showsSteps);
    show(member);
  };
  const canToggle = !isSingle && known !== undefined;
  useShortcuts([
    ...(showsSteps ? [] : listShortcuts('system', (by) => show(neighbour(members, (one) => one === member, by)))),
    canToggle && { key: 'i', label: INCIDENT.toggleSteps(showsSteps), run: toggleSteps },
  ]);
  const idle: NextAction =
    other === undefined
      ? { kind: 'none', why: NEXT_ACTION.idle }
      : { kind: 'elsewhere', id: `go ${other.runbook}`, label: INCIDENT.goTo(other.system), run: () => show(other) };
  const list = <NeedsList incident={incident} runs={runs} shown={member} onSelect={show} />;
  const heading = member !== undefined && !isSingle && (
    <MemberHeading incident={incident} member={member} other={showsSteps ? other : undefined}>
      {canToggle && (
        <Button look="quiet" letter="I" onPress={toggleSteps}>
          {INCIDENT.toggleSteps(showsSteps)}
        </Button>
      )}
    </MemberHeading>
  );
  const panel = { incident, isCovered, onDialog };
  return (
    <>
      {bar(isInterrupted ? undefined : known?.view)}
      {known !== undefined && !isInterrupted ? (
        <MemberRun
          key={known.view.id}
          {...shared}
          known={known}
          idle={idle}
          heading={heading}
          list={showsSteps ? undefined : list}
        />
      ) : (
        <>
          <IncidentClocks incident={incident} runs={runs} />
          {list}
          {isInterrupted ? (
            <InterruptedPanel {...panel} />
          ) : member === undefined ? (
            <EmptyPanel {...panel} />
          ) : (
            <MemberPanel
              key={member.runbook}
              {...panel}
              runs={runs}
              member={member}
              idle={idle}
              heading={heading}
              reload={reload}
            />
          )}
        </>
      )}
      {member !== undefined && (
        <SystemRows
          incident={incident}
          runs={runs}
          members={showsSteps ? [member] : members}
          shown={member}
          onSelect={show}
        />
      )}
    </>
  );
}

interface MemberHeadingProps {
  incident: IncidentView;
  member: IncidentMember;
  /** Another system that needs the operator, while their list is hidden. */
  other: IncidentMember | undefined;
  children: ReactNode;
}

function MemberHeading({ incident, member, other, children }: MemberHeadingProps) {
  const held = hasFailed(member) ? listHeld(incident, member) : [];
  return (
    <div className="member-heading">
      <b className="semi cut">{nameAsker(member)}</b>
      <span className="cut t3">{describeTarget(incident, member)}</span>
      <span className="grow" />
      {held.length > 0 && <span className="cut med tx c-red">{describeHeld(held)}</span>}
      {other !== undefined && <span className="cut med tx c-amber">{INCIDENT.alsoWaits(other.system)}</span>}
      {children}
    </div>
  );
}

interface MemberRunProps extends SharedProps {
  known: Received;
  idle: NextAction;
  heading: ReactNode;
  /** Shown in place of the run's steps. */
  list: ReactNode;
}

function MemberRun(props: MemberRunProps) {
  const { incident, runs, known, idle, heading, list, isCovered, reload, onDialog } = props;
  const run: RunSession = useRun(known.view.id, known);
  const view = run.view ?? known.view;
  const controls = useRunControls(run, view, { idle, onHandOver: () => onDialog({ kind: 'handover' }) });
  const reminders = <RunReminders controls={controls} />;
  const cutover = incident.members.find((one) => one.run?.id === view.id)?.needs_operator?.cutover;
  const isShared = incident.members.length > 1 && incident.state === 'open';
  const atCutover = cutover?.runs.flatMap((id) => runs.get(id)?.view ?? []) ?? [];
  const { onResumed } = run;
  const resumed = (isResumed: boolean): void => {
    onResumed?.(isResumed);
    reload();
  };
  return (
    <>
      {list === undefined ? (
        <RunClocksPanel view={view} received={run.received}>
          {reminders}
        </RunClocksPanel>
      ) : (
        <IncidentClocks incident={incident} runs={runs}>
          {reminders}
        </IncidentClocks>
      )}
      <CutoverContext value={isShared ? { cutover, runs: atCutover } : null}>
        <IncidentRunsContext value={Array.from(runs.values(), (one) => one.view)}>
          <RunPanes controls={controls} list={list} heading={heading} isCovered={isCovered} hasActions />
        </IncidentRunsContext>
      </CutoverContext>
      {onResumed !== null && <Resuming incident={incident} runs={runs} run={run} view={view} onClose={resumed} />}
    </>
  );
}

interface ResumingProps extends Pick<SharedProps, 'incident' | 'runs'> {
  run: RunSession;
  view: RunView;
  onClose(isResumed: boolean): void;
}

/** A run that is still active only asks for the version of its edited runbook. */
function Resuming({ incident, runs, run, view, onClose }: ResumingProps) {
  // The run stops being resumable before the call returns, which must not exchange the dialog.
  const [isLeft] = useState(view.resumable === true);
  return isLeft ? (
    <ResumeIncidentDialog incident={incident} runs={runs} onClose={onClose} />
  ) : (
    <ResumeRunDialog run={run} view={view} onClose={onClose} />
  );
}

interface IncidentClocksProps {
  incident: IncidentView;
  runs: IncidentRuns;
  /** Shown after the clocks. */
  children?: ReactNode;
}

/** The clocks of a running incident: the nearest RTO, the worst data loss, and how many systems are back. */
function IncidentClocks({ incident, runs, children }: IncidentClocksProps) {
  const now = useNow();
  const views = incident.members.flatMap(({ run }) => runs.get(run?.id ?? '')?.view ?? []);
  const { recovered, of } = incident.total;
  return (
    <section className="clocks incident-clocks" aria-label={CLOCKS.label}>
      <Objective name="RTO" {...readIncidentRto(incident, now)} />
      <Objective name="RPO" {...readIncidentRpo(incident, views, now)} />
      <Clock
        className="objective recovered"
        label={CLOCKS.recovered}
        value={CLOCKS.count(recovered, of)}
        note={describeFinish(incident, now)}
      />
      {children}
    </section>
  );
}
