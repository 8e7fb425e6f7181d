/**
 * Attaches the operator's terminal to an ad-hoc terminal session. Keystrokes are forwarded, and the masked output is
 * written back unchanged.
 */
import { terminalName } from '../../contract/run/unplanned.ts';
import type { TerminalPrompt } from './terminal-prompt.ts';

/** Ctrl-] closes the session, because Ctrl-C is forwarded to the program and a hung host does not respond to `exit`. */
const CLOSE_KEY = '\u001d';
/**
 * Resets modes that a killed program may leave enabled: alternate screen, bracketed paste, hidden cursor and colours.
 */
const RESET_MODES = '\u001b[?1047l\u001b[?2004l\u001b[?25h\u001b[0m\r\n';

/** @param run starts the terminal session and resolves when it ends */
export async function attachTerminal(
  { folder: { runs }, questions }: TerminalPrompt,
  id: string,
  run: () => Promise<void>,
): Promise<void> {
  const step = terminalName(runs.view(id).commands.length + 1);
  const { write, release } = questions.takeOver((text) => {
    const command = text.includes(CLOSE_KEY)
      ? ({ do: 'stop-command' } as const)
      : ({ do: 'input', step, text } as const);
    // Keystrokes before the session starts or after it ends are dropped.
    runs.executeCommand(id, command).catch(() => undefined);
  });
  const unsubscribe = runs.subscribe((news) => {
    if (news.kind === 'output' && news.run === id && news.step === step) write(Buffer.from(news.bytes));
  });
  try {
    await run();
  } finally {
    unsubscribe();
    write(RESET_MODES);
    release();
  }
}
