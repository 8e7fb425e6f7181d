/**
 * Lists the targets for ad-hoc commands and the client used for each. The command text is always passed on stdin, never
 * as an argument.
 */
import { quoteValue } from '../../../../contract/quoting.ts';
import type { Runbook } from '../../../../contract/runbook.ts';
import type { CommandTarget } from '../../../../contract/run/unplanned.ts';
import { toArgv } from '../../../base/shell/placed-command.ts';
import { TargetError, type ResolvedTarget } from '../../../runbooks/system-file/targets/target-behaviour.ts';
import {
  describePlace,
  wrapForTarget,
  ResolvedTargets,
  THIS_LAPTOP,
} from '../../../runbooks/system-file/resolved-targets.ts';
import { databaseOf } from '../../../databases/registry.ts';

export interface ReachableTarget extends CommandTarget {
  /** May contain templates, as may the title. */
  argv: string[];
  quoting: '|sh' | '|sql' | '|mysql';
}

export const ON_SERVER = ':server';
const SHELL = ['sh', '-s'];
const INTERACTIVE_SHELL = ['sh', '-c', 'command -v bash >/dev/null && exec bash; exec sh'];

/**
 * Returns the targets, with this laptop last.
 * @param hasTerminal True for an interactive session.
 */
export function listCommandTargets({ system }: Runbook, hasTerminal = false): ReachableTarget[] {
  const resolver = new ResolvedTargets(system?.definition ?? null, 'live');
  const places = Object.keys(system?.definition.places ?? {}).map((name) => resolver.place(name));
  return [...places.filter(({ definition }) => definition !== 'laptop'), resolver.place(THIS_LAPTOP)].flatMap((place) =>
    targetsAt(place, hasTerminal),
  );
}

function targetsAt(place: ResolvedTarget, hasTerminal: boolean): ReachableTarget[] {
  const { name, behaviour, definition } = place;
  const title = describePlace(place);
  const reached = (argv: string[]): string[] =>
    toArgv(wrapForTarget(place, { argv, env: {}, readsInput: true, hasTerminal }));
  const engine = databaseOf(definition)?.engine;
  // An ad-hoc command is either SQL or a shell command.
  if (engine !== undefined && engine.sql === undefined) return [];
  try {
    if (behaviour.session === undefined)
      return engine !== undefined
        ? [{ id: name, title, language: 'sql', quoting: '|sql', argv: reached(behaviour.ask?.([]) ?? []) }]
        : [
            {
              id: name,
              title,
              language: 'shell',
              quoting: '|sh',
              argv: reached(hasTerminal ? INTERACTIVE_SHELL : SHELL),
            },
          ];
    const sql = { language: 'sql', quoting: `|${engine?.sql?.quotes["'"] ?? 'sql'}` } as const;
    return [
      { ...sql, id: name, title, argv: reached(behaviour.session('database')) },
      {
        ...sql,
        id: `${name}${ON_SERVER}`,
        title: `the server of ${title}`,
        argv: reached(behaviour.session('server')),
      },
    ];
  } catch (thrown) {
    // Skip the invalid target. Steps cannot reach it either.
    if (thrown instanceof TargetError) return [];
    throw thrown;
  }
}

/**
 * Builds stdin. The shell parses the whole script before running it, so a command cannot consume the rest. The script
 * stops at the first error.
 */
export function inputFor({ language, quoting }: ReachableTarget, text: string, password: string | undefined): string {
  const literal = `'${quoteValue(password ?? '', quoting)}'`;
  if (language === 'sql')
    return `${password === undefined ? text : text.replace(/'\$PASSWORD'|\$PASSWORD\b/gu, () => literal)}\n;\n`;
  const variables =
    password === undefined ? '' : `export PASSWORD=${literal}; export PGPASSWORD="$PASSWORD" MYSQL_PWD="$PASSWORD"\n`;
  return `${variables}set -e; {\n${text}\n} </dev/null\n`;
}
