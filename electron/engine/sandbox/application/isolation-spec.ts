/** Parses the arguments of `blackstart isolated`, which `runbooks/system-file/isolation-args.ts` generates. */
import { VARIABLE_PREFIX } from '../../../contract/application.ts';
import { EngineError } from '../../../contract/errors.ts';
import { findProgramPath } from '../../base/tool/find-program.ts';
import { MissingPrerequisiteError } from '../throwaway-host.ts';

/** Maps each option to the number of arguments that it takes. */
const OPTIONS: Readonly<Record<string, number>> = {
  '--in': 1,
  '--address': 1,
  '--port': 1,
  '--host': 1,
  '--instead-of': 1,
  '--http': 0,
  '--service': 1,
  '--files': 4,
  '--postgres': 3,
  '--mysql': 3,
  '--compose': 2,
  '--project': 1,
  '--user': 1,
  '--cwd': 1,
  '--reads': 1,
  '--program': 1,
};

export interface RestoredFiles {
  place: string;
  /** The container that has the production path, or empty for a path on a host. */
  service: string;
  live: string;
  copy: string;
}

export interface RestoredDatabase {
  name: string;
  port: number;
  /** The socket folder for PostgreSQL, or the option file for MariaDB. */
  server: string;
}

export type IsolationSpec = ReturnType<typeof parseIsolationArgs>;

export function parseIsolationArgs(args: readonly string[], environment: Readonly<Record<string, string | undefined>>) {
  const { given, argv } = splitOptions(args);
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
    /** Working folder for sockets and generated files. */
    folder: one('--in') ?? '',
    address: URL.parse(one('--address') ?? ''),
    port: Number(one('--port')) || null,
    /** Host names and addresses that the application may use for its database. */
    hosts: all('--host').flat(),
    /** Compose services that are replaced by a temporary database. */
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
    /** Programs that the `works` health check runs in the application's environment. */
    programs: all('--program').flat(),
    isHttp: all('--http').length > 0,
    service: one('--service'),
    variables: Object.fromEntries(own.map(([name, value]) => [name.slice(VARIABLE_PREFIX.length), value])),
    /** Environment for the isolation tools. */
    tools: Object.fromEntries(entries.filter((entry) => !own.includes(entry))),
  };
}

function splitOptions(args: readonly string[]): { given: string[][]; argv: string[] } {
  const given: string[][] = [];
  let at = 0;
  while (at < args.length && args[at] !== '--') {
    const count = OPTIONS[args[at] ?? ''];
    if (count === undefined)
      throw new EngineError('usage', `Unknown option ${args[at] ?? ''}.`, { hint: 'Start a new rehearsal.' });
    given.push(args.slice(at, at + count + 1));
    at += count + 1;
  }
  return { given, argv: args.slice(at + 1) };
}

/** @throws MissingPrerequisiteError */
export function requireProgram({ tools }: IsolationSpec, name: string, inPackage: string): string {
  const path = findProgramPath(name, { ...tools, PATH: `${tools['PATH'] ?? ''}:/usr/sbin:/sbin` });
  if (path === null) throw new MissingPrerequisiteError(`Program ${name} on this laptop. Install ${inPackage}.`);
  return path;
}
