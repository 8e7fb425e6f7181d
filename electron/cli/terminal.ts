/** Terminal output for commands. Results go to stdout, and everything else goes to stderr. */
import type { ErrorEnvelope } from '../contract/errors.ts';
import { topicOfError } from '../contract/troubleshooting.ts';
import { formatHelpLine } from './help-line.ts';
import { completeCommandHints } from './own-command.ts';
import { toJsonLine, toPrintableLines, withColour } from './printable.ts';

/** The streams and environment of a command. Tests inject their own. */
export interface ProcessContext {
  argv: readonly string[]; // Excludes the node executable and the script path.
  env: Readonly<Record<string, string | undefined>>;
  /** Directory against which the user's relative paths are resolved. */
  cwd: string;
  /** The value of `--data-dir`, once it has been parsed. */
  dataDirOption?: string;
  stdin: NodeJS.ReadStream;
  stdout: NodeJS.WriteStream;
  stderr: NodeJS.WriteStream;
}

export type Colour = 'green' | 'red' | 'amber' | 'blue' | 'dim' | 'bold';
const CODES: Readonly<Record<Colour, string>> = {
  green: '32',
  red: '31',
  amber: '33',
  blue: '34',
  dim: '2',
  bold: '1',
};

export interface Terminal {
  readonly json: boolean;
  /** True if the user can be prompted, meaning that stdin and stderr are both TTYs. */
  readonly interactive: boolean;
  /** Prints the command's single JSON document. Does nothing without `--json`. */
  document(value: unknown): void;
  /**
   * Prints human-readable output. Does nothing with `--json`. Each argument is one line, and embedded line breaks
   * become spaces.
   */
  line(...lines: string[]): void;
  /** Like `line`, for progress and setup messages. Always writes to stderr. */
  progress(...lines: string[]): void;
  paint(colour: Colour, text: string): string;
  error(envelope: ErrorEnvelope): void;
}

export function createTerminal(io: ProcessContext, json: boolean): Terminal {
  const colourful = io.stdout.isTTY && io.env['NO_COLOR'] === undefined;
  const paint = (colour: Colour, text: string): string => (colourful ? withColour(CODES[colour], text) : text);
  const format = (lines: readonly string[]): string => completeCommandHints(toPrintableLines(lines), io);
  return {
    json,
    interactive: io.stdin.isTTY && io.stderr.isTTY,
    document: (value) => {
      if (json) io.stdout.write(toJsonLine(value));
    },
    line: (...lines) => {
      if (!json) io.stdout.write(format(lines));
    },
    progress: (...lines) => void io.stderr.write(format(lines)),
    paint,
    error: (envelope) => void io.stderr.write(json ? toJsonLine({ error: envelope }) : format(errorLines(envelope))),
  };
}

/** Formats an error as `file:line:column: message`, with the hint and the help on separate lines. */
function errorLines(error: ErrorEnvelope): string[] {
  const { message, hint, at } = error;
  const isNamed = at?.line === undefined && message.includes(at?.file ?? '');
  const place = isNamed ? '' : [at?.file, at?.line, at?.column].filter((part) => part !== undefined).join(':');
  return [
    `blackstart: ${place === '' ? '' : `${place}: `}${message}`,
    ...(hint === undefined ? [] : [`  ${hint}`]),
    ...formatHelpLine(topicOfError(error)),
  ];
}

/** Returns whether the user can be prompted. Tabletop exercises are driven by the answers file regardless. */
export function isInteractiveSession({ terminal }: { terminal: Terminal }): boolean {
  return terminal.interactive && !terminal.json;
}
