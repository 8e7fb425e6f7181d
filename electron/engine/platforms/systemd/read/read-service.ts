/** Reads the settings of a unit, and what its processes use. */
import type { SnapshotGap, Workload } from '../../../../contract/snapshot.ts';
import { lastWords } from '../../../base/tool/last-words.ts';
import { gap, unreadableGap } from '../../../snapshots/sources/gaps.ts';
import type { ProductionHost } from '../../../snapshots/sources/production-host.ts';
import { type Endpoint, parseListen } from './sockets.ts';
import { Properties, splitWords, type Unit } from './units.ts';
import { ROOT_HINT } from '../../../comparison/root-hint.ts';

export interface Member extends Unit {
  role: Workload['role'];
  /** A timer or path unit starts it, so whether it runs at this moment means nothing. */
  isScheduled: boolean;
}

export interface Service extends Member {
  settings: Properties;
  /** The lines of the unit file and its drop-ins, without comments. */
  directives: [name: string, value: string][];
  /** The first word of each is the program. */
  commands: string[][];
  /** The main process. Null if there is none. */
  process: { program: string; isReplaced: boolean; libraries: string[]; environment: Record<string, string> } | null;
  writtenFiles: string[];
  endpoints: Endpoint[];
  gaps: SnapshotGap[];
}

const COMMANDS = [
  'ExecStart',
  'ExecCondition',
  'ExecStartPre',
  'ExecStartPost',
  'ExecReload',
  'ExecStop',
  'ExecStopPost',
];
const DELETED = / \(deleted\)$/u;

export const parseAssignments = (words: readonly string[]): Record<string, string> =>
  Object.fromEntries(
    words.flatMap((word) => [...word.matchAll(/^([^=]+)=(.*)$/gsu)]).map(([, name = '', value = '']) => [name, value]),
  );

export function parseDirectives(text: string): Service['directives'] {
  const joined = text.replace(/^[ \t]*[#;].*\n/gmu, '').replaceAll('\\\n', ' ');
  return [...joined.matchAll(/^[ \t]*(\w+)[ \t]*=[ \t]*(.*)$/gmu)].map(([, name = '', value = '']) => [
    name,
    value.trim(),
  ]);
}

/** Unlike in a shell, `#` and `$` in a value are literal, and quotes only count at its start. */
export function parseEnvironmentFile(text: string): Record<string, string> {
  const assignment = /^[ \t]*([A-Za-z_]\w*)[ \t]*=[ \t]*(?:'([^']*)'|"((?:[^"\\]|\\.)*)")?((?:[^\n\\]|\\.)*)/gmsu;
  return Object.fromEntries(
    [...text.replaceAll('\r\n', '\n').matchAll(assignment)].map(([, name = '', single, double = '', bare = '']) => [
      name,
      (single ?? double.replace(/\\(?:\n|(["\\`$]))/gu, '$1')) + bare.trim().replace(/\\(?:\n|(.))/gu, '$1'),
    ]),
  );
}

export async function readService(
  host: ProductionHost,
  member: Member,
  listeners: ReadonlyMap<string, Endpoint>,
): Promise<Service> {
  const { name } = member;
  const hasProcess = member.isActive && name.endsWith('.service') && !member.isScheduled && !member.isOneShot;
  const [shown, text, running, variables] = await Promise.all([
    host.ask('unit', [name]),
    host.ask('unit_text', [name]),
    hasProcess ? host.ask('process', [name]) : null,
    hasProcess ? host.ask('environment', [name]) : null,
  ]);
  const settings = new Properties(shown.stdout.toString());
  const lines = running?.stdout.toString() ?? '';
  const after = (start: RegExp): string[] => [...lines.matchAll(start)].map(([, rest = '']) => rest);
  const [program] = after(/^exe (\/.*)$/gmu);
  const gaps: SnapshotGap[] = [];
  if (shown.status !== 0)
    gaps.push(unreadableGap(name, { fault: shown.isRefused ? 'refused' : 'failed', detail: lastWords(shown.stderr) }));
  else if (running !== null && program === undefined && settings.text('MainPID') !== '0')
    gaps.push(
      gap(
        'images',
        'unknown',
        `The process of ${name} cannot be inspected, so its program and ports are unknown. ${ROOT_HINT}`,
      ),
    );
  return {
    ...member,
    settings,
    gaps,
    directives: parseDirectives(text.stdout.toString()),
    commands: COMMANDS.flatMap((kind) => settings.all(kind)).flatMap((value) => {
      const [, path, words = ''] = /^\{ path=(.*?) ; argv\[\]=(.*) ; ignore_errors=/u.exec(value) ?? [];
      return path === undefined
        ? []
        : [[path, ...splitWords(words.startsWith(path) ? `- ${words.slice(path.length)}` : words).slice(1)]];
    }),
    process:
      program === undefined
        ? null
        : {
            program: program.replace(DELETED, ''),
            isReplaced: DELETED.test(program),
            libraries: after(/^library (\/.*)$/gmu).map((path) => path.replace(DELETED, '')),
            environment: parseAssignments(variables?.stdout.toString().split('\0') ?? []),
          },
    writtenFiles: after(/^open l.w.{7} (\/.*)$/gmu).filter((path) => !DELETED.test(path)),
    endpoints: [
      ...settings.all('Listen').flatMap(parseListen),
      ...after(/^open \S+ socket:\[(\d+)\]$/gmu).flatMap((inode) => listeners.get(inode) ?? []),
    ],
  };
}
