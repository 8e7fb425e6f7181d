/** The programs that a command line certainly starts on this laptop: its own, those behind `sudo` and the like, and those of a plain script. */
import {
  ASSIGNMENT,
  programsStartedBy,
  isShell,
  programBaseName,
  inlineShellScript,
  isLocalWrapper,
} from './commands.ts';

/** Words that a shell does itself, or that begin something longer than a command. */
const OF_SHELLS: ReadonlySet<string> = new Set([
  '.',
  ':',
  '[',
  '[[',
  '!',
  '{',
  '}',
  'alias',
  'break',
  'case',
  'cd',
  'command',
  'continue',
  'do',
  'done',
  'echo',
  'elif',
  'else',
  'esac',
  'eval',
  'exec',
  'exit',
  'export',
  'false',
  'fi',
  'for',
  'function',
  'getopts',
  'hash',
  'if',
  'kill',
  'let',
  'local',
  'printf',
  'pwd',
  'read',
  'readonly',
  'return',
  'select',
  'set',
  'shift',
  'shopt',
  'source',
  'test',
  'then',
  'time',
  'times',
  'trap',
  'true',
  'type',
  'ulimit',
  'umask',
  'unalias',
  'unset',
  'until',
  'wait',
  'while',
]);
/** Quoted text in which a shell replaces nothing. */
const PLAIN_QUOTES = /'[^']*'|"[^"$`\\]*"/gu;
/** What is left of a script whose commands can be told apart for certain. */
const PLAIN_SCRIPT = /^[\w\s./:=@%+,~$<>&|;*?^-]*$/u;

/** As they are written, so that a path stays one. */
export function neededPrograms(argv: readonly string[]): string[] {
  const here = programsStartedBy(argv).filter(({ inside }) => inside.every(isLocalWrapper));
  return here.flatMap(({ program, args, index }) => {
    const script = isShell(program) ? inlineShellScript(program, args) : null;
    return [argv[index] ?? program, ...(script === null ? [] : programsOfScript(script))];
  });
}

/** Nothing of a script that has functions, loops or substitutions: what of it runs is not certain. */
function programsOfScript(script: string): string[] {
  const plain = script.replace(PLAIN_QUOTES, 'Q');
  if (!PLAIN_SCRIPT.test(plain)) return [];
  const commands = plain.split(/\n|;|&&|\|\|?|(?<![<>])&(?![<>\d])/u).map((text) =>
    text
      .trim()
      .split(/\s+/u)
      .filter((word) => word !== ''),
  );
  if (commands.some(([first = '']) => ['case', 'for', 'function', 'if', 'select', 'until', 'while'].includes(first)))
    return [];
  return commands.flatMap((words) => {
    const first = words.findIndex((word) => !ASSIGNMENT.test(word));
    const name = words[first];
    if (
      first < 0 ||
      name === undefined ||
      name.startsWith('$') ||
      /[<>*?~]/u.test(name) ||
      OF_SHELLS.has(programBaseName(name))
    )
      return [];
    return neededPrograms(words.slice(first));
  });
}
