/** Where an unplanned command can run, and the program that takes its text there. The text goes in as input, never as an argument. */
import { quoteValue } from '../../../../contract/quoting.ts';
import type { Runbook } from '../../../../contract/runbook.ts';
import type { CommandTarget } from '../../../../contract/run/unplanned.ts';
import { kindOf } from '../../../runbooks/format/system/places/behaviour-of.ts';
import { asWords } from '../../../runbooks/format/system/places/command-words.ts';
import { PlaceMistake, type ResolvedPlace } from '../../../runbooks/format/system/places/place-kind.ts';
import { describePlace, reach, Scene, THIS_LAPTOP } from '../../../runbooks/format/system/scene.ts';

export interface ReachableTarget extends CommandTarget {
  /** With templates, like its title. */
  argv: string[];
  quoting: '|sh' | '|sql' | '|mysql';
}

export const ON_SERVER = ':server';
const SHELL = ['sh', '-s'];
const INTERACTIVE_SHELL = ['sh', '-c', 'command -v bash >/dev/null && exec bash; exec sh'];

/** This laptop is last. @param hasTerminal for a person who types into the program */
export function listCommandTargets({ system }: Runbook, hasTerminal = false): ReachableTarget[] {
  const scene = new Scene(system?.definition ?? null, 'live');
  const places = Object.keys(system?.definition.places ?? {}).map((name) => scene.place(name));
  return [...places.filter(({ definition }) => definition !== 'laptop'), scene.place(THIS_LAPTOP)].flatMap((place) =>
    targetsAt(place, hasTerminal),
  );
}

function targetsAt(place: ResolvedPlace, hasTerminal: boolean): ReachableTarget[] {
  const { name, behaviour, definition } = place;
  const title = describePlace(place);
  const reached = (argv: string[]): string[] => asWords(reach(place, { argv, env: {}, readsInput: true, hasTerminal }));
  // The database tools of MongoDB have no interactive client.
  if (kindOf(definition) === 'mongodb') return [];
  try {
    if (behaviour.session === undefined)
      return kindOf(definition) === 'sqlite'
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
    const sql = { language: 'sql', quoting: kindOf(definition) === 'mysql' ? '|mysql' : '|sql' } as const;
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
    // No step can reach such a place either.
    if (thrown instanceof PlaceMistake) return [];
    throw thrown;
  }
}

/** The shell reads all of it before it starts, so a program in it cannot swallow the rest. It ends at the first error. */
export function inputFor({ language, quoting }: ReachableTarget, text: string, password: string | undefined): string {
  const literal = `'${quoteValue(password ?? '', quoting)}'`;
  if (language === 'sql')
    return `${password === undefined ? text : text.replace(/'\$PASSWORD'|\$PASSWORD\b/gu, () => literal)}\n;\n`;
  const variables =
    password === undefined ? '' : `export PASSWORD=${literal}; export PGPASSWORD="$PASSWORD" MYSQL_PWD="$PASSWORD"\n`;
  return `${variables}set -e; {\n${text}\n} </dev/null\n`;
}
