/** The toolbar for ad-hoc actions. It is the same for every step. */
import type { RunView } from '../../../../../electron/contract/run.ts';
import { Button } from '../../../components/Buttons.tsx';
import { useShortcuts } from '../../../shortcuts/use-shortcuts.tsx';
import { takesNoCommands } from '../allowed-actions.ts';
import type { RunDialog } from '../dialogs/RunDialogs.tsx';
import { TOOLS } from './texts.ts';
import './unplanned.css';

export function RunTools({ view, onDialog }: { view: RunView; onDialog(dialog: RunDialog): void }) {
  const isOn = !takesNoCommands(view);
  const tool = (letter: string | null, label: string, dialog: RunDialog) => ({
    letter,
    label,
    run: () => onDialog(dialog),
  });
  const hasTerminal = view.commands.some(({ terminal, state }) => terminal === true && state === 'running');
  const tools = [
    isOn && view.values.length > 0 && tool('C', TOOLS.change, { kind: 'change' }),
    isOn && view.targets.length > 0 && tool('X', hasTerminal ? TOOLS.openTerminal : TOOLS.command, { kind: 'command' }),
    // If the runbook defines audiences, U is bound to the next notification instead.
    isOn && tool(view.audiences.some(({ wanted }) => wanted !== false) ? null : 'U', TOOLS.status, { kind: 'status' }),
    tool('B', TOOLS.runbook, { kind: 'runbook' }),
    isOn && view.operator !== null && tool('W', TOOLS.handOver, { kind: 'handover' }),
  ].filter((one) => one !== false);
  useShortcuts(
    tools.map(
      ({ letter, label, run }) => letter !== null && { key: letter.toLowerCase(), label: label.replace('…', ''), run },
    ),
  );
  return (
    <div className="run-tools" role="group" aria-label={TOOLS.label}>
      {tools.map(({ letter, label, run }) => (
        <Button key={label} look="quiet" {...(letter === null ? {} : { letter })} onPress={run}>
          {label}
        </Button>
      ))}
    </div>
  );
}
