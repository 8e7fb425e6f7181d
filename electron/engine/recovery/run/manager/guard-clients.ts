/**
 * Database clients execute meta-commands such as `\!` in their input. In a rehearsal, that input is an untrusted dump.
 */
import { basename, isAbsolute, relative, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { findProgram } from '../../../base/tool/find-program.ts';
import type { ToolRequest } from '../../../base/tool/tool.ts';
import type { RunContext } from '../steps/run-context.ts';

const FILTERED_PSQL = fileURLToPath(new URL('./filtered-psql-child.ts', import.meta.url));
const WITHOUT_SUPERUSER = ['owner', 'privileges', 'tablespaces', 'publications', 'subscriptions', 'security-labels'];
/** Matches `-f FILE`, combined flags such as `-Xqf FILE`, and `--file=FILE`. */
const FILE_OPTION = /^(?:--file(?:=|$)|(?<flags>-[1aAbeEHnqStwxXz0]*)f)(?<file>.*)$/su;

export interface TemporaryServer {
  /** The path that clients use to connect to the server. */
  address: string;
  isSuperuser: boolean;
}

type GuardContext = Pick<RunContext, 'nodePath' | 'runState'>;

/** Rewrites only the pipeline stages that run a standard client against one of these servers. */
export function guardClients(
  context: GuardContext,
  servers: readonly TemporaryServer[],
  request: ToolRequest,
): ToolRequest {
  if (servers.length === 0) return request;
  const { stdin, env } = request;
  const stages = request.stages.map((argv, index) => {
    const server = servers.find(({ address }) => [...argv, env['PGHOST'] ?? ''].some((arg) => arg.includes(address)));
    if (server === undefined) return argv;
    const [program = '', ...args] = argv;
    const readsDump = index > 0 || (stdin !== undefined && 'file' in stdin && !isOwnScript(context, stdin.file));
    switch (basename(program)) {
      case 'psql':
        return guardPsql(context, request, argv, { readsDump, isSuperuser: server.isSuperuser });
      case 'pg_restore':
        return server.isSuperuser ? argv : [program, ...WITHOUT_SUPERUSER.map((name) => `--no-${name}`), ...args];
      case 'mariadb':
      case 'mysql':
        return readsDump ? [...argv, '--binary-mode'] : argv;
      default:
        return argv;
    }
  });
  return { names: request.stages.map(([program = '']) => basename(program)), ...request, stages };
}

function guardPsql(
  context: GuardContext,
  { env, cwd }: ToolRequest,
  argv: readonly string[],
  { readsDump, isSuperuser }: { readsDump: boolean; isSuperuser: boolean },
): readonly string[] {
  const { files, args } = takeFiles(argv.slice(1));
  const inputs = files.length === 0 ? ['-'] : files;
  const isUntrusted = (file: string): boolean => (file === '-' ? readsDump : !isOwnScript(context, resolve(cwd, file)));
  const psql = findProgram(argv[0] ?? '', env, cwd);
  if (!inputs.some(isUntrusted) || 'problem' in psql) return argv;
  const child = [context.nodePath, '--disable-warning=ExperimentalWarning', FILTERED_PSQL];
  return [...child, isSuperuser ? 'superuser' : 'restricted', JSON.stringify(inputs), psql.path, ...args];
}

/** Replaces the first file option with one that reads stdin, and removes the others. */
function takeFiles(given: readonly string[]): { files: string[]; args: string[] } {
  const files = new Array<string>();
  const args = new Array<string>();
  const rest = [...given];
  for (let arg = rest.shift(); arg !== undefined; arg = rest.shift()) {
    const option = FILE_OPTION.exec(arg)?.groups;
    if (option === undefined) {
      args.push(arg);
      continue;
    }
    const { flags = '-', file = '' } = option;
    args.push(...(flags === '-' ? [] : [flags]), ...(files.length === 0 ? ['--file=-'] : []));
    files.push(file === '' ? (rest.shift() ?? '') : file);
  }
  return { files, args };
}

/**
 * A file next to the runbook that a step references literally is the author's script. Backups are referenced through
 * parameters.
 */
function isOwnScript({ runState }: GuardContext, path: string): boolean {
  const { root, calls } = runState.plan.snapshot;
  return [root, ...Object.values(calls)].some(({ folder, runbook }) => {
    const name = relative(folder, path);
    if (name.startsWith('..') || isAbsolute(name)) return false;
    const blocks = JSON.stringify(runbook.steps.map(({ block }) => block));
    return ['"', '=', '{{runbook_dir}}/', './'].some((before) => blocks.includes(`${before}${name}"`));
  });
}
