/** Prevents parameter values from injecting database client meta-commands, some of which can start programs. */
import { EngineError } from '../../../../contract/errors.ts';
import { programsStartedBy } from '../../../runbooks/format/commands.ts';
import { variablesIn } from '../../../base/shell/template.ts';

/** Patterns that match the start of a meta-command in an argument, keyed by client. */
const META_COMMAND_PATTERNS: Readonly<Record<string, RegExp>> = {
  psql: /^(?:-c|--command=)?\s*\\/u,
  sqlite3: /^(?:-cmd=?)?\s*\./u,
  mysql: /^(?:-e|--execute=)?\s*(?:\\|system\b)/iu,
  mariadb: /^(?:-e|--execute=)?\s*(?:\\|system\b)/iu,
};
/** psql substitutes variables into the script verbatim, including backslash commands. */
const VARIABLE = /^(?:-v|--set|--variable)/u;

/**
 * @param written The command line with its templates.
 * @param filled The same command line with values substituted.
 * @throws EngineError `refused` if a value turns an argument into a meta-command.
 */
export function refuseMetaCommands(written: readonly string[], filled: readonly string[]): void {
  if (!written.some((element) => element.includes('{{'))) return;
  // Compare each nested program separately, so that a client invoked through ssh is also detected.
  const asWritten = programsStartedBy(written);
  for (const [index, { program, args }] of programsStartedBy(filled).entries()) {
    const begins = META_COMMAND_PATTERNS[program];
    if (begins === undefined) continue;
    for (const [at, element] of args.entries()) {
      const before = asWritten[index]?.args[at] ?? '';
      if (before === element) continue;
      const isVariable = program === 'psql' && (VARIABLE.test(element) || VARIABLE.test(args[at - 1] ?? ''));
      if (
        (begins.test(element) && !begins.test(before)) ||
        (isVariable && element.includes('\\') && !before.includes('\\'))
      )
        throw refusal(program, before);
    }
  }
}

/** Applies the same check to a client's stdin, where a meta-command can appear in the middle of a line. */
export function refuseMetaCommandsInStdin(
  text: string,
  values: Readonly<Record<string, string>>,
  argv: readonly string[],
): void {
  const client = programsStartedBy(argv).find(({ program }) => Object.hasOwn(META_COMMAND_PATTERNS, program));
  if (client === undefined) return;
  const isMeta = client.program === 'sqlite3' ? /^\s*\.|[\n;]\s*\./u : /\\/u;
  const name = variablesIn(text).find((each) => isMeta.test(values[each] ?? ''));
  if (name !== undefined) throw refusal(client.program, `{{${name}}}`);
}

function refusal(program: string, written: string): EngineError {
  return new EngineError(
    'refused',
    `The value in "${written}" contains a ${program} meta-command that could run arbitrary programs.`,
    { hint: 'No command was run. Correct the value.' },
  );
}
