/** Secondary step actions and their shortcuts, shared by runs and tabletop exercises. */
import type { StepView } from '../../../../electron/contract/run.ts';
import { Button } from '../../components/Buttons.tsx';
import { useShortcuts } from '../../shortcuts/use-shortcuts.tsx';
import type { AllowedActions } from './allowed-actions.ts';
import type { RunDialog } from './dialogs/RunDialogs.tsx';
import { ACTIONS } from './texts.ts';

/** A command can be run elsewhere and its output verified. Any other step can only be confirmed manually. */
function manualDialog(step: StepView | null): RunDialog {
  return step?.kind === 'run' && !step.simulated ? { kind: 'hand' } : { kind: 'reason', verb: 'done' };
}

interface StepActionsProps {
  can: AllowedActions;
  step: StepView | null;
  onDialog(dialog: RunDialog): void;
  /** Overrides the key for Defer, because D records a decision in a tabletop exercise. */
  deferLetter?: string;
}

/** Returns the available step actions and registers their shortcuts. */
export function useStepActions({ can, step, onDialog, deferLetter = 'D' }: StepActionsProps) {
  const action = (letter: string, word: string, label: string, dialog: RunDialog) => ({
    letter,
    word,
    label,
    run: () => onDialog(dialog),
  });
  const actions = [
    can.byHand && action('H', ACTIONS.doneManually, ACTIONS.markDoneByHand, manualDialog(step)),
    can.defer && action(deferLetter, ACTIONS.defer, ACTIONS.deferStep, { kind: 'reason', verb: 'defer' }),
    can.skip && action('S', ACTIONS.skip, ACTIONS.skipStep, { kind: 'reason', verb: 'skip' }),
  ].filter((one) => one !== false);
  useShortcuts(actions.map(({ letter, label, run }) => ({ key: letter.toLowerCase(), label, run })));
  return actions;
}

export function StepActions(props: StepActionsProps) {
  return useStepActions(props).map(({ letter, word, run }) => (
    <Button key={letter} onPress={run}>
      {word}
    </Button>
  ));
}
