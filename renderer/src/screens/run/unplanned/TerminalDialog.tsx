/** Shows an ad-hoc terminal. The session keeps running when the dialog is closed. */
import { type CommandView, terminalName } from '../../../../../electron/contract/run/unplanned.ts';
import { Button } from '../../../components/Buttons.tsx';
import { DialogBox } from '../../../components/DialogBox.tsx';
import { TerminalOutput } from '../../../components/TerminalOutput.tsx';
import { type RunSession, useKeystrokes, useOutput } from '../use-run.ts';
import { TERMINAL } from './texts.ts';

/** This size fits a wide dialog at the minimum window size. */
export const TERMINAL_SIZE = { columns: 108, rows: 24 };

export function TerminalDialog({
  run,
  runId,
  command,
  onClose,
}: {
  run: RunSession;
  runId: string;
  command: CommandView;
  onClose(): void;
}) {
  const name = terminalName(command.number);
  const source = useOutput(runId, name, 1, 0);
  const type = useKeystrokes(runId, name);
  const title = TERMINAL.title(command);
  return (
    <DialogBox
      title={title}
      wide
      escape={TERMINAL.escape}
      error={run.error}
      onClose={onClose}
      actions={
        <Button look="danger" onPress={() => run.send({ do: 'stop-command' })}>
          {TERMINAL.close}
        </Button>
      }
    >
      <div className="term asks own-terminal" role="region" aria-label={TERMINAL.label} tabIndex={-1}>
        <header>
          <span>{TERMINAL.hint}</span>
          <span className="typing end">{TERMINAL.typing}</span>
        </header>
        <TerminalOutput source={source} label={title} onType={type} size={TERMINAL_SIZE} />
      </div>
    </DialogBox>
  );
}
