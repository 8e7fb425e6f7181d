/** Shown in place of a step when no run has one to show. */
import { type ReactNode, useEffect, useRef } from 'react';
import type { IncidentMember, IncidentView } from '../../../../electron/contract/incident-view.ts';
import { useNavigation } from '../../app/navigation.ts';
import { Button, PrimaryButton } from '../../components/Buttons.tsx';
import { ErrorMessage } from '../../components/ErrorMessage.tsx';
import { Notice } from '../../components/StatusLabels.tsx';
import { useAction, useEngine } from '../../engine-context.ts';
import type { NextAction } from '../run/next-action.ts';
import { PanelHead } from '../run/StepHead.tsx';
import type { IncidentDialog } from './IncidentDialogs.tsx';
import { needsOperator } from './members.ts';
import { describeMember, INCIDENT, INTERRUPTED, MEMBER } from './texts.ts';
import type { IncidentRuns } from './use-incident.ts';
import { useStartMember } from './use-start-member.ts';

interface PanelProps {
  incident: IncidentView;
  isCovered: boolean;
  onDialog(dialog: IncidentDialog): void;
}

interface FrameProps {
  title: string;
  detail: string;
  isCovered: boolean;
  heading?: ReactNode;
  actions: ReactNode;
  children?: ReactNode;
}

function Frame({ title, detail, isCovered, heading, actions, children }: FrameProps) {
  const place = useRef<HTMLElement>(null);
  useEffect(() => {
    if (!isCovered) place.current?.focus({ preventScroll: true });
  }, [isCovered]);
  return (
    <main className="now-step" ref={place} tabIndex={-1}>
      {heading}
      <div className="scroll">
        <PanelHead title={title} detail={detail} />
        {children}
      </div>
      <div className="actions">{actions}</div>
    </main>
  );
}

export function EmptyPanel({ incident: { mode }, isCovered }: PanelProps) {
  const { start } = useNavigation();
  const add = <PrimaryButton id="add" label={INCIDENT.addSystems} onPress={() => start({ runbook: null, mode })} />;
  return <Frame {...INCIDENT.empty} isCovered={isCovered} actions={add} />;
}

export function InterruptedPanel({ incident, isCovered, onDialog }: PanelProps) {
  const resume = <PrimaryButton id="resume" label={INTERRUPTED.resume} onPress={() => onDialog({ kind: 'resume' })} />;
  return (
    <Frame title={INTERRUPTED.title} detail={INTERRUPTED.detail} isCovered={isCovered} actions={resume}>
      <p className="prose">{INTERRUPTED.howToResume(incident.mode === 'live')}</p>
    </Frame>
  );
}

interface MemberPanelProps extends PanelProps {
  runs: IncidentRuns;
  member: IncidentMember;
  /** The primary action if this system needs nothing. */
  idle: NextAction;
  heading: ReactNode;
  reload(): void;
}

/** A system that has not started, could not start, or whose run was aborted. */
export function MemberPanel({ incident, runs, member, idle, heading, isCovered, reload, onDialog }: MemberPanelProps) {
  const { client } = useEngine();
  const { runbook, state, run, needs_operator: need } = member;
  const { begin, openForm } = useStartMember(incident, onDialog);
  const retry = useAction(async () => {
    await client.call('incident.start-system', { id: incident.id, runbook }).finally(reload);
  });
  const failure = need?.kind === 'failed-start' ? need : undefined;
  const canRetry = failure !== undefined && failure.code !== 'waiting';
  const aborted = runs.get(run?.id ?? '')?.view.aborted;
  const primary = needsOperator(member) ? (
    <PrimaryButton
      id={`start ${runbook} ${state} ${failure?.text ?? ''}`}
      label={canRetry ? MEMBER.retry : MEMBER.start(member)}
      busy={retry.busy}
      onPress={() => (canRetry ? retry.run() : begin(member))}
    />
  ) : idle.kind === 'elsewhere' ? (
    <PrimaryButton id={idle.id} label={idle.label} onPress={idle.run} />
  ) : null;
  const actions = (
    <>
      {primary}
      {state === 'blocked' && failure === undefined && (
        <Button onPress={() => begin(member)}>{MEMBER.startAnyway}</Button>
      )}
      {member.is_planned === true && needsOperator(member) && (
        <Button onPress={() => openForm(member)}>{MEMBER.changeSettings}</Button>
      )}
      <span className="end">
        {run === null ? (
          <Button look="quiet" onPress={() => onDialog({ kind: 'remove', member })}>
            {MEMBER.remove}
          </Button>
        ) : (
          <Button look="quiet" to={{ screen: 'run', run: run.id }}>
            {MEMBER.viewRun}
          </Button>
        )}
      </span>
    </>
  );
  return (
    <Frame
      title={describeMember(incident, member)}
      detail={member.title}
      heading={heading}
      isCovered={isCovered}
      actions={actions}
    >
      {failure !== undefined && retry.error === null && <Notice tone="red">{failure.text}</Notice>}
      <ErrorMessage error={retry.error} />
      {aborted !== undefined && <p className="prose">{MEMBER.abortReason(aborted)}</p>}
      {state === 'blocked' && <p className="prose t2">{MEMBER.startsWhen(member.is_planned === true)}</p>}
    </Frame>
  );
}
