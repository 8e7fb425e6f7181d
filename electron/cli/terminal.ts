/** What a command may say, and where: answers on stdout, everything else on stderr. */
import type { ErrorEnvelope } from '../contract/errors.ts';
import { withDataFolder, withOwnCommands } from './own-command.ts';
import { toJsonLine, toPrintableLines, withColour } from './printable.ts';

/** The streams and surroundings of one command; tests hand in their own. */
export interface ProcessContext {
  argv: readonly string[]; // without node and script
  env: Readonly<Record<string, string | undefined>>;
  /** Folder that relative paths of the caller are relative to. */
  cwd: string;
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
  /** True when a person can be asked: stdin and stderr are terminals. */
  readonly interactive: boolean;
  /** The one JSON document of a `--json` command; silent without `--json`. */
  document(value: unknown): void;
  /** The answer for people; silent with `--json`. Each argument is one line: a line break inside it is printed as a space. */
  line(...lines: string[]): void;
  /** The same for progress and set-up text, always on stderr. */
  progress(...lines: string[]): void;
  paint(colour: Colour, text: string): string;
  error(envelope: ErrorEnvelope): void;
}

/** @param dataDir as `--data-dir` names it */
export function createTerminal(io: ProcessContext, json: boolean, dataDir?: string): Terminal {
  const colourful = io.stdout.isTTY && io.env['NO_COLOR'] === undefined;
  const paint = (colour: Colour, text: string): string => (colourful ? withColour(CODES[colour], text) : text);
  const format = (lines: readonly string[]): string =>
    withOwnCommands(withDataFolder(toPrintableLines(lines), dataDir), io);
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

/** `file:line:column: message`, then the hint on a line of its own. */
function errorLines({ message, hint, at }: ErrorEnvelope): string[] {
  const isNamed = at?.line === undefined && message.includes(at?.file ?? '');
  const place = isNamed ? '' : [at?.file, at?.line, at?.column].filter((part) => part !== undefined).join(':');
  return [`blackstart: ${place === '' ? '' : `${place}: `}${message}`, ...(hint === undefined ? [] : [`  ${hint}`])];
}
