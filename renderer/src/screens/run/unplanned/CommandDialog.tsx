/** Runs ad-hoc commands. The dialog stays open and shows the output of each command. */
import { useEffect, useRef, useState } from 'react';
import type { RunView, StepView } from '../../../../../electron/contract/run.ts';
import { type CommandView, describeCommand, terminalName } from '../../../../../electron/contract/run/unplanned.ts';
import { Button } from '../../../components/Buttons.tsx';
import { PassphraseField, SelectField, TextArea, usePassphrase } from '../../../components/Fields.tsx';
import { FormDialog, firstMissing } from '../../../components/FormDialog.tsx';
import { Flag } from '../../../components/StatusLabels.tsx';
import { toPlainLines } from '../../../plain-lines.ts';
import { type RunSession, useKeystrokes, useOutput } from '../use-run.ts';
import { DialogBox } from '../../../components/DialogBox.tsx';
import { TerminalOutput } from '../../../components/TerminalOutput.tsx';
import { COMMAND, TERMINAL } from './texts.ts';

const TONES = { running: 'blue', succeeded: 'green', failed: 'red', unknown: 'amber' } as const;

// Shows an ad-hoc terminal. The session keeps running when the dialog is closed.

/** This size fits a wide dialog at the minimum window size. */
const TERMINAL_SIZE = { columns: 108, rows: 24 };

function TerminalDialog({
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

export function CommandDialog({
  run,
  view,
  step,
  onClose,
}: {
  run: RunSession;
  view: RunView;
  step: StepView | null;
  onClose(): void;
}) {
  const { targets, commands } = view;
  const [target, setTarget] = useState(commands.at(-1)?.target.id ?? targets[0]?.id ?? '');
  const [text, setText] = useState(''); // Not kept as a draft, because it may contain secrets.
  const password = usePassphrase();
  const needsPassword = text.includes('$PASSWORD');
  const isRunning = commands.some(({ state }) => state === 'running');
  const send = async (): Promise<void> => {
    const hidden = needsPassword ? { password: password.take() } : {};
    if (await run.send({ do: 'command', target, text: text.trim(), step: step?.id ?? null, ...hidden })) setText('');
  };
  const openTerminal = () =>
    run.send({ do: 'command', target, text: '', step: step?.id ?? null, terminal: TERMINAL_SIZE });
  const terminal = commands.find((one) => one.terminal === true && one.state === 'running');
  if (terminal !== undefined) return <TerminalDialog run={run} runId={view.id} command={terminal} onClose={onClose} />;
  return (
    <FormDialog
      title={COMMAND.title}
      wide
      escape={COMMAND.escape}
      onClose={onClose}
      id={`command ${commands.length}`}
      label={COMMAND.submit}
      missing={firstMissing(
        [!isRunning, COMMAND.needEnd],
        [text, COMMAND.needText],
        [!needsPassword || password.isTyped, COMMAND.needPassword],
      )}
      submit={{ run: send, busy: run.busy, error: run.error }}
      more={
        isRunning ? (
          <Button look="danger" onPress={() => run.send({ do: 'stop-command' })}>
            {COMMAND.stop}
          </Button>
        ) : (
          <Button onPress={openTerminal}>{TERMINAL.open}</Button>
        )
      }
    >
      {commands.length > 0 && <Transcript run={run} commands={commands} />}
      <SelectField
        label={COMMAND.where}
        value={target}
        onChange={setTarget}
        options={targets.map((one) => ({ value: one.id, label: COMMAND.target(one) }))}
      />
      <TextArea
        key={commands.length}
        {...COMMAND.text(targets.find(({ id }) => id === target))}
        mono
        submits
        autoFocus
        rows={2}
        value={text}
        onChange={setText}
      />
      {needsPassword && <PassphraseField label={COMMAND.password} {...password.field} />}
    </FormDialog>
  );
}

function Transcript({ run, commands }: { run: RunSession; commands: readonly CommandView[] }) {
  const list = useRef<HTMLOListElement>(null);
  useEffect(() => {
    list.current?.scrollTo({ top: list.current.scrollHeight });
  }, [commands]);
  return (
    <ol ref={list} className="transcript" tabIndex={0} aria-label={COMMAND.earlier}>
      {commands.map((command) => {
        const { number, state, kept } = command;
        const isTerminal = command.terminal === true;
        const output = command.output?.trimEnd() ?? '';
        return (
          <li key={number}>
            <div className="row wrap s12">
              <span className="t2 grow">{COMMAND.head(command)}</span>
              <Flag tone={isTerminal && state === 'succeeded' ? 'grey' : TONES[state]}>{COMMAND.state(command)}</Flag>
            </div>
            <pre translate="no">
              <b className="semi">{describeCommand(command)}</b>
              {output !== '' && `\n${toPlainLines(output)}`}
            </pre>
            {kept !== null && <span className="s12 t2">{COMMAND.kept}</span>}
            {kept === null && output !== '' && state !== 'running' && (
              <Button onPress={() => run.send({ do: 'keep-output', number })}>
                {isTerminal ? TERMINAL.keep : COMMAND.keep}
              </Button>
            )}
          </li>
        );
      })}
    </ol>
  );
}
