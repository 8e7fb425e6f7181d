/** Writes the backup of a demo with the program that the example uses, if this laptop has it. */
import { cpSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { EngineError } from '../../../../contract/errors.ts';
import { runAsAccount, serverAccount } from '../../../backups/contents/account.ts';
import { findPostgres } from '../../../databases/postgres/server/find-postgres.ts';
import { type TempPostgres, startTempPostgres } from '../../../databases/postgres/server/temp-postgres.ts';
import type { TempServerHost } from '../../../backups/contents/temp-server.ts';
import { lastErrorLine, runProgram } from '../../../backups/core/run-program.ts';
import { tempServerLimit } from '../../../backups/core/system-limits.ts';
import { createRedactor } from '../../../base/secrets/create-redactor.ts';
import { toolEnvironment } from '../../../base/tool/environment.ts';
import { findProgramPath } from '../../../base/tool/find-program.ts';
import { runTool } from '../../../base/tool/run-tool.ts';
import type { DataFolderOptions } from '../../../data-folder/open/folder-options.ts';
import { writeSqlite } from '../write-sqlite.ts';
import type { DemoFile, SampleFormat } from './demo-file.ts';

type Laptop = Pick<DataFolderOptions, 'env' | 'clock' | 'nodePath'>;

export const SAMPLE_FORMATS: Readonly<Record<SampleFormat, { title: string; ending: string }>> = {
  sqlite: { title: 'an SQLite database', ending: '.sqlite' },
  'postgres-plain': { title: 'a compressed PostgreSQL dump in SQL', ending: '.sql.gz' },
  'postgres-custom': { title: 'a PostgreSQL dump in custom format', ending: '.dump' },
  pgbackrest: { title: 'a pgBackRest repository with WAL', ending: '' },
};

const PROGRAM_MS = 120_000;

/** PostgreSQL runs the command in its data folder. */
const archivingTo = (stanza: string): Record<string, string> => ({
  wal_level: 'replica',
  archive_mode: 'on',
  archive_command: `pgbackrest --config="$(dirname "$PWD")/pgbackrest/conf" --stanza=${stanza} archive-push %p`,
});

export function canRunPostgres({ env }: Pick<Laptop, 'env'>): boolean {
  return tempServerLimit('PostgreSQL') === null && findPostgres(toolEnvironment(env, [])) !== null;
}

export function findPostgresClient(laptop: Pick<Laptop, 'env'>, name: string): string | null {
  const programs = canRunPostgres(laptop) ? findPostgres(toolEnvironment(laptop.env, [])) : null;
  return programs === null ? null : findProgramPath(name, { PATH: programs.folder });
}

/** Returns the format that is closest to the example's among those that this laptop can write. */
export function chooseFormat({ backup: { format } }: DemoFile, laptop: Laptop): SampleFormat {
  if (format === 'sqlite') return format;
  if (findPostgresClient(laptop, 'pg_dump') === null) return 'postgres-plain';
  const lacksProgram =
    format === 'pgbackrest' && findProgramPath('pgbackrest', toolEnvironment(laptop.env, [])) === null;
  return lacksProgram ? 'postgres-custom' : format;
}

export async function writeSampleBackup(
  laptop: Laptop,
  { format, database, path, sql }: { format: SampleFormat; database: string; path: string; sql: string },
): Promise<void> {
  if (format === 'sqlite') return writeSqlite(laptop.nodePath, path, sql);
  const pgDump = findPostgresClient(laptop, 'pg_dump');
  if (pgDump === null) return writeFileSync(path, gzipSync(asPlainDump(sql)));
  const env = toolEnvironment(laptop.env, []);
  const host: TempServerHost = {
    clock: laptop.clock,
    runTool,
    env,
    redactor: createRedactor([]),
    marker: 'demo/backup',
  };
  const server = await startTempPostgres(host, {
    database,
    settings: format === 'pgbackrest' ? archivingTo(database) : {},
  });
  try {
    await server.query(sql);
    if (format === 'pgbackrest') return await backUpWithPgBackRest(host, server, path);
    const login = [`--host=${server.host}`, `--port=${server.port}`, `--username=${server.user}`];
    const form = format === 'postgres-custom' ? '--format=custom' : '--compress=6';
    await run(host, server, [pgDump, ...login, form, '--no-owner', `--file=${path}`, database]);
  } finally {
    await server.stop();
  }
}

/** pg_dump begins and ends a dump with these comments. */
function asPlainDump(sql: string): string {
  return `--\n-- PostgreSQL database dump\n--\n\n${sql}\n--\n-- PostgreSQL database dump complete\n--\n\n`;
}

async function backUpWithPgBackRest(host: TempServerHost, server: TempPostgres, path: string): Promise<void> {
  const folder = server.makeFolder('pgbackrest');
  const config = join(folder, 'conf');
  const repository = join(folder, 'repo');
  const lines = [
    '[global]',
    `repo1-path=${repository}`,
    'repo1-bundle=y',
    'repo1-retention-full=1',
    'compress-level=1',
    `lock-path=${join(folder, 'lock')}`,
    'log-level-file=off',
    'start-fast=y',
    `[${server.database}]`,
    `pg1-path=${join(dirname(folder), 'data')}`,
    `pg1-socket-path=${server.host}`,
    `pg1-user=${server.user}`,
  ];
  writeFileSync(config, `${lines.join('\n')}\n`, { mode: 0o644 });
  const program = ['pgbackrest', `--config=${config}`, `--stanza=${server.database}`];
  for (const command of [['stanza-create'], ['--type=full', 'backup']])
    await run(host, server, runAsAccount(serverAccount(), [...program, ...command]));
  cpSync(repository, path, { recursive: true, verbatimSymlinks: true });
}

/** Returns the configuration for an example's own restore command, which keeps pgBackRest out of the system's folders. */
export function pgBackRestRestoreConfig(folder: string): string {
  const paths = ['lock', 'spool'].map((name) => `${name}-path=${join(folder, name)}`);
  return ['[global]', 'log-level-file=off', ...paths, ''].join('\n');
}

async function run(host: TempServerHost, { clientFolder }: TempPostgres, argv: string[]): Promise<void> {
  const outcome = await runProgram(host, { argv, cwd: clientFolder, timeoutMs: PROGRAM_MS });
  if (!outcome.ok)
    throw new EngineError('bad', `Failed to create the sample backup: ${lastErrorLine(outcome)}.`, {
      hint: 'Try the Kravn example, which needs no database server.',
    });
}
