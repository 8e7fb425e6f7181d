/** The action bar below the step, with the primary action followed by secondary actions. */
import { StepActions } from './StepActions.tsx';
import type { RunView, StepView } from '../../../../electron/contract/run.ts';
import { Button, PrimaryButton } from '../../components/Buttons.tsx';
import { type MoreItem, MoreMenu } from '../../components/MoreMenu.tsx';
import { useEngine, useEngineState } from '../../engine-context.ts';
import { useShortcuts } from '../../shortcuts/use-shortcuts.tsx';
import { type AllowedActions, allowedActions, NO_ACTIONS, takesNoCommands } from './allowed-actions.ts';
import type { RunDialog } from './dialogs/RunDialogs.tsx';
import type { ReasonedCommand } from './dialogs/texts.ts';
import { lineStartedBy, type NextAction } from './next-action.ts';
import { ACTIONS, NEXT_ACTION, SHORTCUTS } from './texts.ts';
import { TOOLS } from './unplanned/texts.ts';
import { hasOpenTerminal } from './unplanned/use-run-tools.ts';
import type { RunSession } from './use-run.ts';
import { holdsCutover } from '../../../../electron/contract/failed-checks.ts';
import { HEALTH } from '../health/texts.ts';
import { CORRECT_INCIDENT_START } from '../start/texts.ts';
import { OtherAnswers } from './walk/WalkQuestion.tsx';

interface ActionBarProps {
  run: RunSession;
  view: RunView;
  step: StepView | null;
  action: NextAction;
  answer: { label: string | null; missing: string | null } | null;
  /** Menu items that do not depend on the step. */
  tools: readonly MoreItem[];
  onPress(): void;
  onDialog(dialog: RunDialog): void;
}

type PrimaryActionProps = Pick<ActionBarProps, 'run' | 'action' | 'answer' | 'onPress'>;

export function PrimaryAction({ run, action, answer, onPress }: PrimaryActionProps) {
  const { busy } = run;
  const connected =
    useEngineState() === 'connected' || ['look', 'report', 'incident', 'elsewhere'].includes(action.kind);
  if (action.kind === 'none') return <span className="s13 t2">{action.why}</span>;
  const form = action.kind === 'answer' ? answer : null;
  const missing = connected ? (form?.missing ?? undefined) : ACTIONS.waitingForEngine;
  return (
    <PrimaryButton id={action.id} label={form?.label ?? action.label} missing={missing} busy={busy} onPress={onPress} />
  );
}

/** Returns the overflow menu items. While a command runs, Note and Attach move to the bar instead. */
function moreItems({ view, step, tools, onDialog }: ActionBarProps, can: AllowedActions, attach: () => unknown) {
  const open = (dialog: RunDialog) => (): void => onDialog(dialog);
  const ask = (verb: ReasonedCommand) => open({ kind: 'reason', verb });
  const running = step?.state === 'running';
  const audience = firstDue(view);
  return [
    ...tools,
    !running && { id: 'note', label: ACTIONS.note, letter: 'N', run: open({ kind: 'note' }) },
    !running && { id: 'attach', label: ACTIONS.attach, letter: 'A', run: attach },
    can.override && { id: 'override', label: ACTIONS.override, run: ask('override') },
    can.elsewhere && { id: 'goto', label: ACTIONS.goToLater, run: open({ kind: 'goto' }) },
    can.undo && { id: 'undo', label: ACTIONS.undo, run: ask('undo') },
    can.block && { id: 'block', label: ACTIONS.waitForThirdParty, run: ask('block') },
    audience !== null && {
      id: 'tell',
      label: ACTIONS.notifySomebody,
      letter: 'U',
      run: open({ kind: 'tell', audience }),
    },
    { id: 'outage-time', label: CORRECT_INCIDENT_START.open, run: open({ kind: 'outage-time' }) },
    { id: 'dead', label: ACTIONS.servicesDown, run: open({ kind: 'dead' }) },
    {
      id: 'abort',
      label: ACTIONS.abortRun,
      danger: true,
      run: open({ kind: 'abort' }),
    },
  ];
}

const offersCutover = (view: RunView, step: StepView | null): boolean =>
  !takesNoCommands(view) && step !== null && holdsCutover(view, step);

function listStepActions(view: RunView, step: StepView | null): AllowedActions {
  // Hide step actions next to "Start stage", where "Skip" would appear to skip the whole stage.
  const isHidden = step === null || lineStartedBy(view, step) !== undefined || holdsCutover(view, step);
  return isHidden || step.waiting_for === 'walk' ? NO_ACTIONS : allowedActions(step);
}

export function ActionBar(props: ActionBarProps) {
  const { run, view, step, action, answer, tools, onPress, onDialog } = props;
  const over = takesNoCommands(view);
  const can = over ? NO_ACTIONS : listStepActions(view, step);
  const needsDecision = !over && (step?.state === 'failed' || step?.state === 'unknown');
  const running = !over && step?.state === 'running';
  const attach = useAttach(run, step);
  const open = (dialog: RunDialog) => (): void => onDialog(dialog);
  const audience = firstDue(view);
  const again = needsDecision && step?.state === 'failed' && action.kind !== 'dialog' ? step.id : null;
  const retype =
    again === null || step?.typed_secrets === undefined
      ? null
      : () => run.send({ do: 'retry', step: again, ask_again: true });
  const retry =
    again === null ? null : () => (action.kind === 'answer' ? onPress() : run.send({ do: 'retry', step: again }));
  useShortcuts([
    !over && { key: 'n', label: SHORTCUTS.writeNote, run: open({ kind: 'note' }) },
    !over && {
      key: 'a',
      label: SHORTCUTS.attachFile,
      run: attach,
    },
    !over &&
      audience !== null && { key: 'u', label: SHORTCUTS.sendNextNotification, run: open({ kind: 'tell', audience }) },
    retype !== null && { key: 'r', label: SHORTCUTS.retypeSecret, run: retype },
    retry !== null && { key: 't', label: SHORTCUTS.tryAgain, run: retry },
  ]);
  return (
    <div className="actions">
      <PrimaryAction action={action} answer={answer} run={run} onPress={onPress} />
      {!over && step?.waiting_for === 'walk' && <OtherAnswers isBusy={run.busy} />}
      {retry !== null && action.kind === 'change' && <Button onPress={retry}>{NEXT_ACTION.tryAgain}</Button>}
      {retype !== null && (
        <Button letter="R" onPress={retype}>
          {ACTIONS.typeSecretAgain}
        </Button>
      )}
      {offersCutover(view, step) && <Button onPress={open({ kind: 'override-checks' })}>{HEALTH.override}</Button>}
      <StepActions can={can} step={step} onDialog={onDialog} />
      <span className="end">
        {!over && hasOpenTerminal(view) && (
          <Button look="quiet" onPress={open({ kind: 'command' })}>
            {TOOLS.openTerminal}
          </Button>
        )}
        {running && (
          <Button look="quiet" onPress={open({ kind: 'note' })}>
            {ACTIONS.noteButton}
          </Button>
        )}
        {running && (
          <Button look="quiet" onPress={attach}>
            {ACTIONS.attachButton}
          </Button>
        )}
        {can.stop && (
          <Button look="danger" onPress={open({ kind: 'reason', verb: 'stop-step' })}>
            {ACTIONS.stopStep}
          </Button>
        )}
        <MoreMenu items={over ? tools : moreItems(props, can, attach)} />
      </span>
    </div>
  );
}

/** Returns the audience that is due first, or else the first one that can be notified. */
function firstDue({ audiences }: RunView): string | null {
  const due = audiences
    .filter(({ due_in_s }) => due_in_s !== null)
    .sort((a, b) => (a.due_in_s ?? 0) - (b.due_in_s ?? 0));
  return (due[0] ?? audiences.find(({ wanted }) => wanted !== false))?.id ?? null;
}

function useAttach(run: RunSession, step: StepView | null): () => Promise<void> {
  const { dialogs } = useEngine();
  return async () => {
    const path = await dialogs.chooseOpen(ACTIONS.chooseAttachment);
    if (path !== null) await run.send({ do: 'attach', step: step?.id ?? null, path });
  };
}
