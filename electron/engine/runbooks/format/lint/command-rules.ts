/** Lint rules for a single command line. Each detects one mistake that is common in existing recovery documents. */
import {
  awsUnsorted,
  awsNone,
  listingUnasserted,
  objectLockUnasserted,
  rdsEngine,
  s3Glob,
  rdsStatusInfos,
  route53Region,
  terraformPlan,
} from './cloud-rules.ts';
import {
  followWithoutTimeout,
  movingTag,
  kubectlNamespace,
  kubectlRunOverrides,
  rolloutRestartSelector,
  rolloutUndoRevision,
  ttyFlag,
  veleroFromBackup,
  veleroWait,
} from './container-rules.ts';
import {
  psqlOnErrorStop,
  pgRestoreRecoveryTarget,
  pgbackrestTarget,
  psqlInPod,
  selectUnasserted,
  psqlSeveralStatements,
} from './database-rules.ts';
import { passwordByPattern, plainSecret, printsSecret } from './secret-rules.ts';
import {
  globInArgv,
  opaqueScript,
  placeholder,
  relativePath,
  shell,
  shellSyntaxInArgv,
  shellWord,
  substitutionInArgv,
} from './shell-rules.ts';
import { type CommandRule, isInnermost } from './subject.ts';
import { isLocalWrapper } from '../commands.ts';

/** In an imported kit, only the files in the toolbox are executable. */
const kitProgram: CommandRule = ({ subject, used, command }) => {
  if (used.use === 'rehearsal' || !command.inside.every(isLocalWrapper)) return null;
  const params = subject.draft.runbook.front.params ?? {};
  const filled = (text: string): string =>
    text.replace(/\{\{(\w+)\}\}/gu, (whole, name: string) => String(params[name]?.default ?? whole));
  const written = used.argv[command.index] ?? '';
  const block = subject.step?.block;
  const program = filled(written);
  const isRelative = /^[^/{][^/]*\//u.test(program);
  const path = isRelative && block?.kind === 'run' ? `${filled(block.cwd ?? '.')}/${program}` : program;
  if (!/^\/media\/kit\/(?!toolbox\/)/u.test(path)) return null;
  return {
    message: `${written} cannot be executed from an imported kit. Only the files in the kit's toolbox are executable.`,
    fix: `Run it through its interpreter, such as [bash, '${written}'], or move it to toolbox/.`,
  };
};

/** Allows pulling from a local bundle or path, whose contents are fixed. */
const gitPull: CommandRule = ({ command: { program, args } }) =>
  program === 'git' &&
  args.find((arg, at) => !arg.startsWith('-') && !/^-[cC]$/u.test(args[at - 1] ?? '')) === 'pull' &&
  !args.includes('--help') &&
  !args.some((arg, at) => /^(?:\/|\{\{)/u.test(arg) && args[at - 1] !== '-C')
    ? {
        message: 'git pull gets the latest commit, which may contain the fault.',
        fix: 'Use git fetch, then check out a specific commit. Keep a git bundle in case the remote is down.',
      }
    : null;

/** The log query language that AKKO's notation suggests accepts only a duration or two timestamps. */
const logsAgo: CommandRule = (found) =>
  isInnermost(found) && /_time:\s*\[[^\]]*\bago\b/u.test(found.used.argv.join(' '))
    ? {
        message: 'The log query language does not support "ago" in a time range.',
        fix: 'Write _time:72h, or _time:[now-72h, now].',
      }
    : null;

export const COMMAND_RULES: Readonly<Record<string, CommandRule>> = {
  'kit-program': kitProgram,
  'psql-several-statements': psqlSeveralStatements,
  'psql-on-error-stop': psqlOnErrorStop,
  'glob-in-argv': globInArgv,
  'substitution-in-argv': substitutionInArgv,
  'shell-syntax-in-argv': shellSyntaxInArgv,
  's3-glob': s3Glob,
  'rds-engine': rdsEngine,
  'pg-restore-recovery-target': pgRestoreRecoveryTarget,
  'pgbackrest-target': pgbackrestTarget,
  'tty-flag': ttyFlag,
  'velero-wait': veleroWait,
  'velero-from-backup': veleroFromBackup,
  'prints-secret': printsSecret,
  shell: shell,
  'opaque-script': opaqueScript,
  'shell-word': shellWord,
  'kubectl-run-overrides': kubectlRunOverrides,
  'moving-tag': movingTag,
  'follow-without-timeout': followWithoutTimeout,
  'rollout-undo-revision': rolloutUndoRevision,
  'rollout-restart-selector': rolloutRestartSelector,
  'terraform-plan': terraformPlan,
  'aws-unsorted': awsUnsorted,
  'aws-none': awsNone,
  'kubectl-namespace': kubectlNamespace,
  'relative-path': relativePath,
  'psql-in-pod': psqlInPod,
  'listing-unasserted': listingUnasserted,
  'select-unasserted': selectUnasserted,
  placeholder: placeholder,
  'object-lock-unasserted': objectLockUnasserted,
  'rds-status-infos': rdsStatusInfos,
  'route53-region': route53Region,
  'plain-secret': plainSecret,
  'git-pull': gitPull,
  'password-by-pattern': passwordByPattern,
  'logs-time-ago': logsAgo,
};
