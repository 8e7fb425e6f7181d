import type { RunView } from '../../../../../electron/contract/run.ts';
import type { MoreItem } from '../../../components/MoreMenu.tsx';
import { useShortcuts } from '../../../shortcuts/use-shortcuts.tsx';
import { takesNoCommands } from '../allowed-actions.ts';
import type { RunDialog } from '../dialogs/RunDialogs.tsx';
import { TOOLS } from './texts.ts';
import './unplanned.css';

export function hasOpenTerminal({ commands }: RunView): boolean {
  return commands.some(({ terminal, state }) => terminal === true && state === 'running');
}

/** Returns the menu items for ad-hoc actions, which are the same for every step, and registers their shortcuts. */
export function useRunTools(view: RunView, onDialog: (dialog: RunDialog) => void): MoreItem[] {
  const isOn = !takesNoCommands(view);
  const tool = (letter: string | null, label: string, dialog: RunDialog): MoreItem => ({
    id: dialog.kind,
    label,
    ...(letter === null ? {} : { letter }),
    run: () => onDialog(dialog),
  });
  const command = hasOpenTerminal(view) ? TOOLS.openTerminal : TOOLS.command;
  const tools = [
    isOn && view.values.length > 0 && tool('C', TOOLS.change, { kind: 'change' }),
    isOn && view.targets.length > 0 && tool('X', command, { kind: 'command' }),
    // If the runbook defines audiences, U is bound to the next notification instead.
    isOn && tool(view.audiences.some(({ wanted }) => wanted !== false) ? null : 'U', TOOLS.status, { kind: 'status' }),
    tool('B', TOOLS.runbook, { kind: 'runbook' }),
    isOn && view.operator !== null && tool('W', TOOLS.handOver, { kind: 'handover' }),
  ].filter((one) => one !== false);
  useShortcuts(
    tools.map(
      (one) =>
        one.letter !== undefined && {
          key: one.letter.toLowerCase(),
          label: one.label.replace('…', ''),
          run: () => one.run(),
        },
    ),
  );
  return tools;
}
