/** What `blackstart isolated` is told. The words come from `runbooks/format/system/application-order.ts`. */
import { VARIABLE_PREFIX } from '../../../contract/application.ts';
import { EngineError } from '../../../contract/errors.ts';
import { findProgramPath } from '../../base/tool/find-program.ts';

/** Each option with the number of words that follow it. */
const OPTIONS: Readonly<Record<string, number>> = {
  ...{ '--in': 1, '--address': 1, '--port': 1, '--host': 1, '--instead-of': 1, '--http': 0, '--service': 1 },
  ...{ '--files': 4, '--postgres': 3, '--mysql': 3, '--compose': 2, '--project': 1 },
  ...{ '--user': 1, '--cwd': 1, '--reads': 1, '--program': 1 },
};

export interface RestoredFiles {
  place: string;
  /** The container in which the live path lies; empty for a machine. */
  service: string;
  live: string;
  copy: string;
}

export interface RestoredDatabase {
  name: string;
  port: number;
  /** Of PostgreSQL the folder of its socket, of MariaDB its option file. */
  server: string;
}

export type Order = ReturnType<typeof readOrder>;

export function readOrder(words: readonly string[], environment: Readonly<Record<string, string | undefined>>) {
  const { given, argv } = splitOptions(words);
  const all = (name: string): string[][] => given.flatMap(([option, ...rest]) => (option === name ? [rest] : []));
  const one = (name: string): string | undefined => all(name)[0]?.[0];
  const databases = (option: string, usualPort: number): RestoredDatabase[] =>
    all(option).map(([name = '', port, server = '']) => ({ name, port: Number(port) || usualPort, server }));
  const entries = Object.entries(environment).flatMap(([name, value]) =>
    value === undefined ? [] : [[name, value] as const],
  );
  const own = entries.filter(([name]) => name.startsWith(VARIABLE_PREFIX));
  return {
    argv,
    /** For its sockets and its generated files. */
    folder: one('--in') ?? '',
    address: URL.parse(one('--address') ?? ''),
    port: Number(one('--port')) || null,
    /** Names and addresses under which it may look for its database. */
    hosts: all('--host').flat(),
    /** Services of its Compose file for which a temporary database stands in. */
    replaced: all('--instead-of').flat(),
    files: all('--files').map(([place = '', service = '', live = '', copy = '']): RestoredFiles => ({
      place,
      service,
      live,
      copy,
    })),
    postgres: databases('--postgres', 5432),
    mysql: databases('--mysql', 3306),
    compose: all('--compose').map(([file = '', sha256 = '']) => ({ file, sha256 }))[0],
    project: one('--project'),
    user: one('--user'),
    cwd: one('--cwd'),
    reads: all('--reads').flat(),
    /** What `works` runs beside it. */
    programs: all('--program').flat(),
    isHttp: all('--http').length > 0,
    service: one('--service'),
    variables: Object.fromEntries(own.map(([name, value]) => [name.slice(VARIABLE_PREFIX.length), value])),
    /** For the programs that isolate it. */
    tools: Object.fromEntries(entries.filter((entry) => !own.includes(entry))),
  };
}

function splitOptions(words: readonly string[]): { given: string[][]; argv: string[] } {
  const given: string[][] = [];
  let at = 0;
  while (at < words.length && words[at] !== '--') {
    const count = OPTIONS[words[at] ?? ''];
    if (count === undefined)
      throw new EngineError('usage', `There is no option ${words[at] ?? ''}.`, { hint: 'Start a new rehearsal.' });
    given.push(words.slice(at, at + count + 1));
    at += count + 1;
  }
  return { given, argv: words.slice(at + 1) };
}

/** This laptop cannot start the application in isolation. The message says what would make that possible. */
export class Lacking extends Error {
  override readonly name = 'Lacking';
}

/** @throws Lacking */
export function requireProgram({ tools }: Order, name: string, inPackage: string): string {
  const path = findProgramPath(name, { ...tools, PATH: `${tools['PATH'] ?? ''}:/usr/sbin:/sbin` });
  if (path === null) throw new Lacking(`The program ${name} on this laptop. Install ${inPackage}.`);
  return path;
}
