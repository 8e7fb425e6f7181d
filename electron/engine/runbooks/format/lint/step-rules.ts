/** Lint rules for steps and checks that lack verification, confirmation, waits or budgets. */
import type { Step } from '../../../../contract/runbook.ts';
import { needsStepOutput } from '../../../../contract/assertion.ts';
import { programBaseName } from '../../../base/shell/placed-command.ts';
import { commandLinesOf, destructiveEffect, destructiveEffectOfKind, kubectlVerb } from '../commands.ts';
import { isPsqlScript } from './database-rules.ts';
import { findPlaceholder } from './shell-rules.ts';
import {
  type LintSubject,
  type ParsedCommandLine,
  isMain,
  assertionsOf,
  hasOption,
  hasWait,
  hasOutputAssertion,
  optionValue,
  positionalArguments,
  type SubjectAdvice,
  mainPrograms,
} from './subject.ts';
import { rolloutCheck } from './rollout-rules.ts';
import { vacuous } from './vacuous-rules.ts';
import { isPartOfRebuild, stageRequestOf } from '../../../../contract/step.ts';
import { isImported } from '../drafts/imported-steps.ts';
import { isSecretLabel } from '../../../../contract/secret-names.ts';

function* unreviewed({ step }: LintSubject): SubjectAdvice {
  if (step?.block.unreviewed !== true) return;
  yield {
    message: 'This imported step has not been reviewed, so the runbook cannot run.',
    fix: 'Review the step, then delete this line.',
    path: ['unreviewed'],
  };
}

function* noBudget({ step, draft }: LintSubject): SubjectAdvice {
  // Many plans state no times, and the import invents none.
  if (isImported(draft.runbook)) return;
  if (step === null || step.block.budget !== undefined || step.block.teardown === true) return;
  yield {
    message: `Step ${step.id} has no budget, so an overrun cannot be detected.`,
    fix: 'Set budget to the time that the step took in the last exercise.',
  };
}

/** Returns the name of the restore command in a command line, or null if there is none. */
function restores(subject: LintSubject, used: ParsedCommandLine): string | null {
  for (const command of used.commands) {
    const { program } = command;
    if (program === 'psql' && isPsqlScript({ subject, used, command })) return 'psql';
    if (
      ['mysql', 'mariadb'].includes(program) &&
      (used.use === 'pipe' || (subject.step?.block.kind === 'run' && subject.step.block.stdin !== undefined))
    )
      return program;
    const found = restoresBySubcommand(command);
    if (found !== null) return found;
  }
  return null;
}

function restoresBySubcommand({ program, args }: ParsedCommandLine['commands'][number]): string | null {
  if (args.some((arg) => /^--dry-?run$/iu.test(arg))) return null;
  const [first = '', second = ''] = positionalArguments(args);
  if (program === 'restic' && args.includes('--verify')) return null; // restic verifies the restored files itself.
  if (['restic', 'kopia', 'etcdctl', 'etcdutl', 'pgbackrest'].includes(program))
    return args.includes('restore') ? `${program} restore` : null;
  switch (program) {
    case 'pg_restore':
      return hasOption(args, '-l', '--list', '-f', '--file') ? null : program; // These options only write a listing or a script.
    case 'mongorestore':
    case 'pg_basebackup':
    case 'mysqlimport':
      return hasOption(args, '-l', '--list') ? null : program;
    case 'velero':
      return args.includes('restore') && args.includes('create') ? 'velero restore' : null;
    case 'borg':
      return first === 'extract' ? 'borg extract' : null;
    case 'barman':
      return first === 'recover' || first === 'restore' ? 'barman recover' : null;
    case 'aws':
      return /^restore-/u.test(second) ? `aws ${first} ${second}` : null;
    case 'sqlite3':
      return args.some((arg) => /^\.restore\b/u.test(arg)) ? 'sqlite3 .restore' : null;
    default:
      return null;
  }
}

function* restoreWithoutVerify(subject: LintSubject): SubjectAdvice {
  if (subject.step === null || assertionsOf(subject).length > 0 || isPartOfRebuild(subject.step.block)) return;
  if (subject.step.block.kind === 'run' && subject.step.block.wait_until?.expect !== undefined) return;
  const what = subject.argvs
    .filter(isMain)
    .map((used) => restores(subject, used))
    .find((program) => program !== null);
  if (what !== undefined)
    yield {
      message: `${what} can exit with 0 without restoring the data, and the result is not verified.`,
      fix: 'Add "verify:" to this step, and check the row count and the date of the latest row.',
    };
}

/**
 * An `approve` step covers the next step or a series of consecutive restores, because a system can have many databases.
 */
function isApprovedBefore(step: Step, steps: readonly Step[]): boolean {
  const isRestore = ({ block }: Step): boolean => block.at?.does === 'restore';
  const earlier = steps.slice(0, steps.indexOf(step)).filter(({ id }) => step.needs.includes(id));
  return earlier.some(
    (one) => one.block.kind === 'approve' || (isRestore(step) && isRestore(one) && isApprovedBefore(one, steps)),
  );
}

function* ungated({ step, argvs, draft }: LintSubject): SubjectAdvice {
  if (step === null) return;
  const { block } = step;
  if (
    block.point_of_no_return === true ||
    block.confirm_first === true ||
    block.approve !== undefined ||
    block.teardown === true ||
    stageRequestOf(block)?.replace === false ||
    isPartOfRebuild(block) ||
    isApprovedBefore(step, draft.runbook.steps) ||
    stageRequestOf(block)?.is_new === true ||
    block.modes?.live === 'skip' ||
    block.modes?.live === 'simulate'
  )
    return;
  for (const used of argvs.filter((each) => isMain(each) || each.use === 'alternate')) {
    const why = destructiveEffectOfKind(block) ?? used.commands.map(destructiveEffect).find((found) => found !== null);
    if (why !== undefined && why !== null) {
      yield {
        message: `This step runs without confirmation, although ${why}.`,
        fix: 'Add point_of_no_return: true, or add approve with the required roles.',
        path: used.path,
      };
      return;
    }
  }
}

function* pipeHidesExit(subject: LintSubject): SubjectAdvice {
  const block = subject.step?.block;
  if (block?.kind !== 'run' || block.pipe === undefined || hasOutputAssertion(subject)) return;
  const end = block.pipe.at(-1) ?? [];
  const last = programBaseName(end[0] ?? '');
  if (last === 'sort' && hasOption(end, '-o', '--output')) return;
  // `grep -q` fails when nothing matches, so it already acts as an assertion.
  if (last === 'grep' && end.some((word) => /^(?:-[a-zA-Z]*q[a-zA-Z]*|--quiet|--silent)$/u.test(word))) return;
  if (['head', 'tail', 'grep', 'cut', 'less', 'more', 'sort', 'uniq', 'wc'].includes(last))
    yield {
      message: `The exit code of ${last} at the end of a pipeline does not show whether the other commands succeeded.`,
      fix: 'Add verify with the expected output.',
      path: ['pipe'],
    };
}

const ASYNC_AWS =
  /^(?:failover-(?:db-cluster|global-cluster)|restore-db-(?:cluster|instance)-.*|change-resource-record-sets|create-db-(?:cluster|instance).*|promote-read-replica.*|reboot-db-instance|start-restore-job|copy-db-(?:cluster-)?snapshot)$/u;

function* awsAsync(subject: LintSubject): SubjectAdvice {
  const { step, draft } = subject;
  if (step === null || hasWait(subject)) return;
  const action = mainPrograms(subject)
    .filter(({ program }) => program === 'aws')
    .flatMap(({ args }) => positionalArguments(args))
    .find((word) => ASYNC_AWS.test(word));
  if (action === undefined) return;
  const later = draft.runbook.steps.slice(draft.runbook.steps.indexOf(step) + 1, draft.runbook.steps.indexOf(step) + 3);
  const waits = later.some(
    ({ block }) =>
      ((block.kind === 'run' || block.kind === 'wait') &&
        block.wait_until?.run[0] !== undefined &&
        block.wait_until.run.includes('aws')) ||
      (block.kind === 'run' && block.run?.includes('aws') === true && block.run.includes('wait')),
  );
  if (!waits)
    yield {
      message: `aws … ${action} returns before the operation has finished.`,
      fix: 'Add a wait_until that polls the status, or a step with aws … wait.',
    };
}

const CLUSTER_RESTORES = /^restore-db-cluster-(?:from-snapshot|from-s3|to-point-in-time)$/u;

/**
 * An Aurora cluster is restored without an instance. Multi-AZ clusters (which specify an instance class) and serverless
 * clusters provide their own.
 */
function* rdsNoInstance(subject: LintSubject): SubjectAdvice {
  const { step, draft } = subject;
  if (step === null) return;
  const restored = mainPrograms(subject).find(
    ({ program, args }) => program === 'aws' && positionalArguments(args).some((word) => CLUSTER_RESTORES.test(word)),
  );
  if (
    restored === undefined ||
    hasOption(restored.args, '--db-cluster-instance-class') ||
    optionValue(restored.args, '--engine-mode') === 'serverless'
  )
    return;
  const made = draft.runbook.steps
    .slice(draft.runbook.steps.indexOf(step) + 1)
    .some(({ block }) => commandLinesOf(block).some(({ argv }) => argv.includes('create-db-instance')));
  if (!made)
    yield {
      message: 'The restored cluster has no instance, so it cannot accept connections.',
      fix: 'Add a step with aws rds create-db-instance --db-cluster-identifier …, and wait until it is available.',
    };
}

/** `kubectl cp` streams a tar archive through the pod, and can exit with 0 after a partial copy. */
function* copyUnverified(subject: LintSubject): SubjectAdvice {
  if (subject.step === null || assertionsOf(subject).length > 0) return;
  const copies = mainPrograms(subject).some(
    ({ program, args }) => (program === 'kubectl' || program === 'oc') && kubectlVerb(args) === 'cp',
  );
  if (copies)
    yield {
      message: 'kubectl cp can truncate a file and still exit with 0.',
      fix: 'Add verify to compare the size or checksum of the source and destination.',
    };
}

function* terraformInit({ step, argvs, draft }: LintSubject): SubjectAdvice {
  if (step === null) return;
  const runs = (verb: string, all: readonly (readonly string[])[]): boolean =>
    all.some(
      (argv) =>
        ['terraform', 'tofu'].includes(programBaseName(argv[0] ?? '')) &&
        positionalArguments(argv.slice(1))[0] === verb,
    );
  const own = argvs.filter(isMain).map(({ argv }) => argv);
  if (!runs('apply', own) && !runs('plan', own)) return;
  const earlier = draft.runbook.steps
    .slice(0, draft.runbook.steps.indexOf(step))
    .flatMap(({ block }) => (block.kind === 'run' && block.run !== undefined ? [block.run] : []));
  if (!runs('init', earlier))
    yield {
      message: 'No earlier step runs terraform init, which is required first.',
      fix: 'Add a step with terraform init.',
    };
}

/**
 * An output assertion can never pass on a step without output. Manual alternates are exempt, because the run reports
 * the assertions that it could not evaluate.
 */
function* silentVerify({ step }: LintSubject): SubjectAdvice {
  if (step === null || (step.block.kind === 'run' && step.block.background === undefined)) return;
  const { kind, verify = [] } = step.block;
  const first = verify.findIndex(needsStepOutput);
  if (first < 0) return;
  yield {
    message: `A ${kind === 'run' ? 'background' : kind} step has no output, so this check can never pass.`,
    fix: 'Give the assertion its own source: {run: [argv…], expect: …} or {file: path, …}.',
    path: ['verify', first],
  };
}

function* lostDependency({ step, check, draft }: LintSubject): SubjectAdvice {
  const lost = new Set(draft.runbook.front.lost ?? []);
  const down = (step?.block.needs_alive ?? check?.needs_alive ?? []).filter(
    (name) => lost.has(name) && step?.block.alternate?.when_dead.includes(name) !== true,
  );
  if (down.length !== 0)
    yield {
      message: `This depends on ${down.join(' and ')}, which ${down.length === 1 ? 'is' : 'are'} assumed to be down.`,
      fix:
        step === null
          ? 'Keep a copy of the checked resource on this laptop or outside the lost systems.'
          : 'Add an alternate to use when the dependency is down.',
      path: ['needs_alive'],
    };
}

const DANGEROUS_ENV =
  /^(?:LD_(?:PRELOAD|LIBRARY_PATH|AUDIT)|DYLD_.*|NODE_OPTIONS|ELECTRON_RUN_AS_NODE|PYTHON(?:PATH|STARTUP)|PERL5(?:LIB|OPT)|RUBYOPT|BASH_ENV|ENV|IFS|GIT_SSH_COMMAND|PATH)$/u;

function* dangerousEnv({ step }: LintSubject): SubjectAdvice {
  if (step === null || (step.block.kind !== 'run' && step.block.kind !== 'secret')) return;
  yield* Object.keys(step.block.env ?? {})
    .filter((name) => DANGEROUS_ENV.test(name))
    .map((name) => ({
      message: `${name} can cause a program to load different code.`,
      fix: "Remove it, and use the program's absolute path instead.",
      path: ['env', name],
    }));
}

function* secretInEnvText({ step }: LintSubject): SubjectAdvice {
  if (step === null || (step.block.kind !== 'run' && step.block.kind !== 'secret')) return;
  for (const [name, value] of Object.entries(step.block.env ?? {}))
    if (
      typeof value === 'string' &&
      isSecretLabel(name) &&
      value !== '' &&
      !value.includes('{{') &&
      !value.startsWith('/')
    )
      yield {
        message: `${name} contains a plaintext secret, and runbooks are copied and printed.`,
        fix: 'Use {secret: NAME}.',
        path: ['env', name],
      };
}

function* emptyPlaceholder({ check }: LintSubject): SubjectAdvice {
  if (check === null) return;
  for (const [key, value] of Object.entries(check))
    if (
      typeof value === 'string' &&
      !['title', 'remedy', 'statement', 'id', 'kind'].includes(key) &&
      findPlaceholder(value) !== null
    )
      yield {
        message: `"${value}" contains a placeholder: ${findPlaceholder(value) ?? ''}.`,
        fix: 'Replace it with a value or a parameter.',
        path: [key],
      };
}

export const SUBJECT_RULES: Readonly<Record<string, (subject: LintSubject) => SubjectAdvice>> = {
  unreviewed,
  'no-budget': noBudget,
  'restore-without-verify': restoreWithoutVerify,
  'destructive-ungated': ungated,
  'pipe-hides-exit': pipeHidesExit,
  'aws-async': awsAsync,
  'rollout-check': rolloutCheck,
  'rds-no-instance': rdsNoInstance,
  'copy-unverified': copyUnverified,
  'terraform-init': terraformInit,
  'vacuous-assertion': vacuous,
  'verify-without-output': silentVerify,
  'lost-dependency': lostDependency,
  'dangerous-env': dangerousEnv,
  'plain-secret': secretInEnvText,
  placeholder: emptyPlaceholder,
};
