/** Lint rules for psql, pg_restore and pgbackrest. */
import { variablesIn } from '../../../base/shell/template.ts';
import {
  type ProgramUse,
  type CommandRule,
  hasOption,
  hasOutputAssertion,
  optionValue,
  optionValues,
  positionalArguments,
} from './subject.ts';

/** Returns the SQL passed to psql with `-c TEXT`, including combined flags such as `-Atc TEXT`. */
function sqlOf(args: readonly string[]): string[] {
  return [
    ...optionValues(args, '-c', '--command'),
    ...args.flatMap((arg, index) => (/^-[A-Za-z01]+c$/u.test(arg) ? [args[index + 1] ?? ''] : [])),
  ];
}

export const psqlSeveralStatements: CommandRule = ({ command }) => {
  if (command.program !== 'psql') return null;
  const crowded = sqlOf(command.args).find(
    (sql) =>
      /;\s*\S/u.test(sql.replace(/'(?:[^']|'')*'/gu, "''").replace(/--[^\n]*|\/\*[^]*?\*\//gu, '')) &&
      /\b(?:drop|create)\s+(?:database|tablespace)\b/iu.test(sql),
  );
  return crowded === undefined
    ? null
    : {
        message:
          'Multiple statements in one -c run in a single transaction, where databases cannot be created or dropped.',
        fix: 'Use a separate -c for each statement.',
      };
};

/** Returns true if psql reads a script from a file, a pipe or stdin. */
export function isPsqlScript({ subject, used, command }: ProgramUse): boolean {
  if (command.program !== 'psql') return false;
  if (hasOption(command.args, '-f', '--file') || command.args.some((arg) => /^-[A-Za-z01]+f$/u.test(arg))) return true;
  if (sqlOf(command.args).length > 0 || hasOption(command.args, '-l', '--list', '-V', '--version')) return false;
  const block = subject.step?.block;
  if (used.use === 'pipe') return used.path[1] !== 0;
  return (
    used.use === 'run' &&
    block !== undefined &&
    (block.kind === 'run' || block.kind === 'secret') &&
    block.stdin !== undefined
  );
}

export const psqlOnErrorStop: CommandRule = (found) => {
  if (!isPsqlScript(found)) return null;
  const set = found.command.args.some((arg) =>
    /\bON_ERROR_STOP=(?:1|on|true|yes)$/iu.test(arg.replace(/^-[a-zA-Z]*v/u, '')),
  );
  return set
    ? null
    : {
        message: 'psql continues after errors and exits with 0, even if the dump is incomplete.',
        fix: 'Add -v ON_ERROR_STOP=1 (and -1 for a single transaction).',
      };
};

export const pgRestoreRecoveryTarget: CommandRule = ({ command }) =>
  command.program === 'pg_restore' && command.args.some((arg) => arg.startsWith('--recovery-target'))
    ? {
        message: 'pg_restore has no recovery target option. A dump does not support point-in-time recovery.',
        fix: 'Restore a base backup and replay the WAL, for example with pgbackrest --type=time --target=….',
      }
    : null;

export const pgbackrestTarget: CommandRule = ({ subject, command }) => {
  if (command.program !== 'pgbackrest') return null;
  if (hasOption(command.args, '--target-time'))
    return {
      message: 'pgbackrest has no --target-time option, so the restore has no recovery target.',
      fix: 'Write --type=time --target="2026-04-25 14:30:00+00".',
    };
  const target = optionValue(command.args, '--target');
  if (target === undefined || !['time', undefined].includes(optionValue(command.args, '--type'))) return null;
  if (/\s?(?:UTC|GMT)$/iu.test(target))
    return {
      message: 'pgbackrest cannot select a backup for a recovery target that ends in UTC.',
      fix: 'Write the time zone as +00: --target="2026-04-25 14:30:00+00".',
    };
  const plain = variablesIn(target)
    .map((name) => subject.draft.runbook.front.params?.[name])
    .find((param) => param?.type === 'datetime' && param.format !== 'postgres');
  return plain === undefined
    ? null
    : {
        message: 'This recovery target uses a datetime format that pgbackrest does not accept.',
        fix: 'Set format: postgres on the parameter.',
      };
};

export const psqlInPod: CommandRule = ({ command, used }) => {
  const inPod =
    command.program === 'psql' &&
    command.inside.some((wrapper) => wrapper === 'kubectl exec' || wrapper === 'docker exec');
  const says =
    hasOption(command.args, '-h', '--host', '-U', '--username', '-d', '--dbname') ||
    positionalArguments(command.args).some((word) => /^postgres(?:ql)?:\/\/|=/u.test(word)) ||
    used.argv
      .slice(0, command.index)
      .some((word) => /^(?:--env=)?PG(?:USER|DATABASE|SERVICE)=|^(?:-u|--user)(?:=|$)/u.test(word));
  return inPod && !says
    ? {
        message: "psql in a pod connects with the pod's default user and database.",
        fix: 'Specify the user and database: -U … -d ….',
      }
    : null;
};

/** Queries that run for their side effects and fail on error: administrative functions and data-modifying CTEs. */
const ACTING_QUERY =
  /^\s*select\s+(?:\w+\.)?(?:pg_(?:wal_replay_\w+|switch_wal|create_\w+|drop_\w+|copy_\w+|reload_conf|rotate_logfile|promote|backup_\w+|start_backup|stop_backup|terminate_backend|cancel_backend|replication_\w+)|setval|set_config|lo_\w+|dblink_exec|timescaledb_\w+|create_\w+|schedule)\s*\(|^\s*with\b[^]*\b(?:insert\s+into|update|delete\s+from)\b/iu;

export const selectUnasserted: CommandRule = ({ subject, command, used }) => {
  if (subject.step?.block.kind !== 'run' || used.use !== 'run' || hasOutputAssertion(subject)) return null;
  return command.program === 'psql' &&
    sqlOf(command.args).some((sql) => /^\s*(?:select|with|show|table)\b/iu.test(sql) && !ACTING_QUERY.test(sql))
    ? {
        message: 'This query exits with 0 regardless of its result.',
        fix: 'Add verify, for example [{number: {min: 1}}] with psql -At.',
      }
    : null;
};
