/** Infers the sources and destinations of common backup commands from their arguments. */
import { posix } from 'node:path';
import type { StartedProgram } from '../../runbooks/format/commands.ts';
import { readArguments } from './read-arguments.ts';

export interface Dump {
  /** Null means all databases on the server. */
  databases: string[] | null;
  host: string | undefined;
  port: string;
  target: string | undefined;
  isPartial: boolean;
}

export function readDump({ program, args }: StartedProgram): Dump | null {
  if (['pg_dump', 'pg_dumpall', 'pg_basebackup'].includes(program)) {
    const { operands, option } = readArguments(
      args,
      '-h -p -U -d -f -F -Z -j -n -N -t -T -E -D -W --password --host --port --username --dbname --file --format --compress --jobs --schema --table --exclude-table --exclude-table-data --role',
    );
    return {
      databases:
        program === 'pg_dump'
          ? [option('-d', '--dbname') ?? operands.at(-1) ?? option('-U', '--username') ?? '']
          : null,
      host: option('-h', '--host'),
      port: option('-p', '--port') ?? '5432',
      target: option('-f', '--file', '-D'),
      isPartial:
        option('-s', '-a', '-t', '-T', '-n', '-N', '-g', '-r') !== undefined ||
        args.some((arg) => /^--(?:\w+-only|table|schema|exclude|section|filter|no-data)/u.test(arg)),
    };
  }
  if (program === 'mysqldump' || program === 'mariadb-dump') {
    // The client treats the argument after -p as a database name, but users often put their password there.
    const { operands, option } = readArguments(
      args,
      '-h -P -u -p -r -S -w --password --host --port --user --result-file --socket --ignore-table',
    );
    const isList = option('-B', '--databases') !== undefined;
    return {
      databases: option('-A', '--all-databases') === undefined ? (isList ? operands : [operands[0] ?? '']) : null,
      host: option('-h', '--host'),
      port: option('-P', '--port') ?? '3306',
      target: option('-r', '--result-file'),
      isPartial:
        (!isList && operands.length > 1) ||
        option('-d', '-w', '--no-data', '--where', '--tables', '--ignore-table', '--ignore-database') !== undefined,
    };
  }
  return program === 'mongodump' ? readMongodump(args) : null;
}

function readMongodump(args: readonly string[]): Dump {
  const { operands, option } = readArguments(
    args,
    '-h -d -o -u -p -c --host --port --db --out --username --password --uri --collection --authenticationDatabase',
  );
  const database = option('-d', '--db', '--uri') ?? operands.find((word) => word.includes('://'));
  return {
    databases: database === undefined ? null : [database],
    host: option('-h', '--host'),
    port: option('--port') ?? '27017',
    target: option('--archive', '-o', '--out') || undefined,
    isPartial: option('-c', '--collection', '--excludeCollection') !== undefined,
  };
}

export interface FileCopy {
  sources: string[];
  target: string | undefined;
}

const FILTERS =
  '--exclude --exclude-from --exclude-file --include --include-from --filter --files-from --log-file --password-file --password-command';

export function readFileCopy({ program, args }: StartedProgram): FileCopy | null {
  if (program === 'tar') {
    const [first = '', ...rest] = args;
    const flags = first.startsWith('-') ? first : `-${first.replace(/f(.*)/u, '$1f')}`;
    const { operands, option } = readArguments([flags, ...rest], `-f -C -X -T -g -I --file --directory ${FILTERS}`);
    const sources = operands.map((path) =>
      /^[/~$]/u.test(path) ? path : posix.join(option('-C', '--directory') ?? '', path),
    );
    const target = option('-f', '--file');
    return option('-c', '--create') === undefined ? null : { sources, target: target === '-' ? undefined : target };
  }
  if (!['rsync', 'restic', 'borg', 'rclone', 'aws'].includes(program)) return null;
  const valued =
    program === 'rsync'
      ? '-e -f --rsh --link-dest'
      : '-r -p -e -o -H -C --repo --tag --host --compression --config --profile';
  const { operands, option } = readArguments(args, `${valued} ${FILTERS}`);
  if (program === 'rsync') return { sources: operands.slice(0, -1), target: operands.at(-1) };
  const [verb = '', ...paths] = operands.slice(program === 'aws' ? 1 : 0);
  if (program === 'restic') return verb === 'backup' ? { sources: paths, target: option('-r', '--repo') } : null;
  if (program === 'borg')
    return verb === 'create' ? { sources: paths.slice(1), target: paths[0]?.split('::')[0] } : null;
  return ['sync', 'copy', 'cp'].includes(verb) ? { sources: paths.slice(0, 1), target: paths[1] } : null;
}
