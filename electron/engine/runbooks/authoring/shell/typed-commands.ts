/** Extracts the commands from a code block by removing prompts and marking placeholders. */
import { PROMPT, startsWithProgram } from '../formats/recognise-words.ts';
import { listCronLines } from '../../../base/shell/cron-line.ts';

/** A shell parses `<name>` as two redirections, so placeholders use different delimiters during parsing. */
export const BLANK = /‹([^›]+)›/gu;

/** In a batch file or a Makefile, a command can start with @ too. */
const isSchedule = (times: string): boolean => !times.startsWith('@') || /^@(?:reboot|midnight|[a-z]+ly)$/u.test(times);

/** An argument such as NAME_OF_SNAPSHOT, or one that is cut short with dots. */
const UNBRACKETED = /(?<=[^\s#] +|-[\w-]+=)(?:(?:NAME_OF|YOUR|REPLACE|INSERT)_[A-Z\d_]+|\w[\w-]{3,40}\.{3})(?=\s|$)/gu;

export function markPlaceholders(text: string): string {
  const lines = text.split('\n').map((line) => (/^\s*(?:#|echo )/u.test(line) ? line : markUnbracketed(line)));
  return lines
    .join('\n')
    .replace(/(?<!<)<([A-Za-z](?:[\w .,:'’/()-]{0,100}[\w)])?)>/gu, (all, name: string) =>
      text.includes(`</${name.split(' ')[0]}>`) ? all : `‹${name.replace(/['’()]/gu, '').replaceAll(' ', '·')}›`,
    );
}

const markUnbracketed = (line: string): string =>
  line.replace(UNBRACKETED, (word: string, at: number) => (openQuote(line.slice(0, at)) === '' ? `‹${word}›` : word));

/** Returns the quote that is open at the end of a piece of shell code. */
function openQuote(code: string): string {
  const rest = code.replace(/\\.|'[^']*'|"(?:\\.|[^"\\])*"/gsu, '');
  return /["']/u.exec(rest)?.[0] ?? '';
}

/** Returns the code that inserts a variable as plain text, if it is appended to `before`. */
export function expandAfter(before: string, name: string): string {
  const quote = openQuote(before);
  return quote === '"' ? `\${${name}}` : `${quote}"\${${name}}"${quote}`;
}

export function unmarkPlaceholders(text: string): string {
  return text.replace(BLANK, (_all, name: string) => `<${name.replaceAll('·', ' ')}>`);
}

/**
 * Preserves line numbers. `doubt` is the reason the commands cannot be used as is, and `host` is the host shown in a
 * prompt.
 */
export function removePrompts(block: string): {
  text: string;
  doubt: string | null;
  host?: string | undefined;
} {
  const lines = block.split('\n');
  const prompts = lines.map((line) => PROMPT.exec(line)?.groups).filter((groups) => groups !== undefined);
  if (prompts.length === 0) {
    const isRoot =
      lines.every((line) => /^(?:#|\s|$)/u.test(line) || !startsWithProgram(line)) &&
      lines.some((line) => line.startsWith('# ') && startsWithProgram(line.slice(2)));
    const doubt = isRoot
      ? 'The "#" could be a root prompt or a comment.'
      : /^(?:[\w[\]() ]*>|\w+=[#>]) /u.test(block)
        ? 'This block contains a prompt from another program.'
        : null;
    const isCrontab = listCronLines(block).some(({ times }) => isSchedule(times)) && !block.includes('<<');
    return {
      text: block,
      doubt: isCrontab ? 'This block contains a crontab entry, which must not be run directly.' : doubt,
    };
  }
  let continues = false;
  const typed = lines.map((line) => {
    const command = continues ? line.replace(/^> /u, '') : PROMPT.test(line) ? line.replace(PROMPT, '') : '';
    continues = /(?:\\|\||&&)$/u.test(command);
    return command;
  });
  const text = typed.join('\n');
  const host = prompts.find((groups) => groups['host'] !== undefined)?.['host'];
  const isMixed = lines.some((line, index) => typed[index] === '' && !/^\s*(?:#|$)/u.test(line));
  const doubt =
    host !== undefined
      ? `The prompt shows that this command was run on ${host.trim()}.`
      : isMixed
        ? 'Cannot distinguish commands from output in this block.'
        : null;
  return { text, doubt, host };
}
