import type { CheckResult, ReadinessReport } from '../../contract/readiness.ts';
import { EngineError } from '../../contract/errors.ts';
import { formatElapsed, formatEstimate, pluralize, formatBytes } from '../../contract/wording.ts';
import { valuesFor, runReadinessChecks } from '../../engine/console/data-folder/run-readiness-checks.ts';
import type { DataFolder } from '../../engine/console/data-folder/open-data-folder.ts';
import type { Runbook } from '../../contract/runbook.ts';
import { isReadyToRun, type ReadinessState } from '../../contract/vocabulary.ts';
import { findWindowPlace, findWindowProblem } from '../../engine/console/installation/find-window.ts';
import { findMissingPrograms } from '../../engine/proof/readiness/missing-programs.ts';
import { parseAnswers, type Answers } from '../../engine/recovery/run/manager/answers.ts';
import type { EscrowAccess } from '../../engine/record/credentials/escrow-access.ts';
import { storeSecret } from '../../engine/record/credentials/obtain-secret.ts';
import { createSecretStore } from '../../engine/base/secrets/secret-store.ts';
import type { SecretStore } from '../../engine/base/secrets/secret.ts';
import { EXIT } from '../../contract/exit-codes.ts';
import { askMissingSecrets } from '../ask-missing-secrets.ts';
import { SIZE_LIMITS } from '../../contract/limits.ts';
import { printDependency } from '../print-dependency.ts';
import type { Session } from '../session.ts';
import type { Colour, Terminal } from '../terminal.ts';
import { CliCommand } from '../cli-command.ts';
import { interruptible } from '../interruptible.ts';
import { appendParam } from '../option-values.ts';
import { readGivenParams, requireValidParams } from '../given-params.ts';
import {
  type CheckPlan,
  checksNamed,
  chooseChecks,
  withCalledSecrets,
} from '../../engine/proof/readiness/plan-checks.ts';
import { withCurrentCheckIds } from '../../contract/current-check-id.ts';
import { acceptNamedKeys, readNamedKeys } from '../accept-host-keys.ts';
import { HostKey, hostKeyAdvice } from '../../contract/host-key.ts';
import { factsOf } from '../../contract/backup-facts.ts';
import { FAILED_BACKUP, isFailedBackup } from '../../contract/failed-backup.ts';
import { describeAlarm, findAlarm } from '../../contract/comparison.ts';

interface Options {
  param?: Record<string, string>;
  only: string[];
  prove: string[];
  answers?: string;
  acceptHostKey: string[];
  by?: string;
}

export function readyCommand(): CliCommand {
  return new CliCommand('ready')
    .description('run the readiness checks of a runbook: would a recovery work?')
    .argument('<runbook>', 'its id, or the path of its file')
    .option('--param <name=value>', 'set a parameter (repeatable)', appendParam)
    .repeatableOption('--only <check>', 'run only this check')
    .repeatableOption(
      '--prove <check>',
      'check only this backup, as far as possible: restore it here and query its content',
    )
    .option('--answers <file>', 'YAML file with attestations, overrides and secrets, so that nobody is asked')
    .repeatableOption('--accept-host-key <fingerprint>', 'accept this new or changed key of an SSH host')
    .option('--by <name>', 'your name, for the record of an accepted host key')
    .example('blackstart ready ampora-total-loss --only newest-backup --json')
    .handle(async (session, wanted: string, options: Options) => {
      session.shareFolder();
      const report = await interruptible(['SIGINT'], (signal) => runChecks(session, wanted, options, signal));
      if (session.terminal.json) session.terminal.document(report);
      else printReadiness(session.terminal, report);
      return isReadyToRun(report.state) ? EXIT.good : EXIT.bad;
    });
}

async function runChecks(
  session: Session,
  wanted: string,
  { param, only, prove, answers: file, acceptHostKey, by }: Options,
  signal: AbortSignal,
): Promise<ReadinessReport> {
  const answers: Answers = file === undefined ? {} : parseAnswers(session.readText(file), file);
  const hostKeys = readNamedKeys(acceptHostKey, by, answers);
  const folder = session.writer();
  const { runbook } = folder.library.find(wanted);
  const secrets = createSecretStore();
  try {
    const params = readGivenParams(session, runbook, 'live', param);
    const plan = folder.readiness.plan(runbook, params);
    requireBackups(plan, only, prove);
    requireValidParams(
      valuesFor(folder, runbook, params).questions.filter(({ required, value }) => required && value === null),
    );
    const named = [...only, ...prove];
    const chosen = chooseChecks(plan, named.length === 0 ? undefined : named).map(({ id }) => id);
    const request = { params, secrets, signal, prove: prove.length > 0 };
    await takeSecrets(session, folder, withCalledSecrets(plan), answers, secrets);
    for (const [check, said] of attestationsOf(plan, answers)) folder.readiness.attest(runbook, check, said, params);
    const runOnly = async (ids: string[]) =>
      (await runReadinessChecks(folder, runbook, { ...request, only: ids })).checks;
    const checks = await acceptNamedKeys(folder.journal, hostKeys, await runOnly(chosen), runOnly);
    if (file === undefined && !session.terminal.json) {
      const ran = checks.filter(({ id }) => chosen.includes(id));
      const again = await askMissingSecrets(session, withCalledSecrets(plan), ran, secrets);
      if (again.length > 0) await runOnly(again);
    }
    // Apply overrides after the checks have run, so a check that now passes is not overridden.
    for (const [check, said] of Object.entries(withCurrentCheckIds(runbook, answers.overrides)))
      folder.readiness.override(runbook, check, said, params);
    const find = (id: string): Runbook => folder.library.find(id).runbook;
    const missing_programs = findMissingPrograms(runbook, { ...session.folderOptions, find });
    const report = folder.readiness.view(runbook, params);
    const warnings = report.warnings.concat(findWindowProblem(findWindowPlace(session.io.env)) ?? []);
    return { ...report, warnings, missing_programs };
  } finally {
    secrets.forgetAll();
  }
}

/**
 * A manual attestation may since have been replaced by an automated check. Attestations under its former ID are then
 * ignored.
 */
function attestationsOf(plan: CheckPlan, { attestations = {} }: Answers) {
  const isRunNow = (name: string): boolean =>
    checksNamed(plan, name).some(({ block }) => block.kind !== 'attest' && block.id !== name.split('/').at(-1));
  const needed = Object.fromEntries(Object.entries(attestations).filter(([name]) => !isRunNow(name)));
  return Object.entries(withCurrentCheckIds(plan.runbook, needed));
}

function requireBackups(plan: CheckPlan, only: readonly string[], prove: readonly string[]): void {
  if (only.length > 0 && prove.length > 0)
    throw new EngineError('usage', '--only and --prove cannot be used together.', {
      hint: 'Run the checks first, then prove the backup with a second command.',
    });
  const other = prove.find((name) => checksNamed(plan, name).some(({ block }) => block.kind !== 'backup'));
  if (other !== undefined)
    throw new EngineError('usage', `--prove ${other}: that check is not a backup check.`, {
      hint: `Its backups: ${plan.checks.flatMap(({ id, block }) => (block.kind === 'backup' ? [id] : [])).join(', ') || 'none'}.`,
    });
}

async function takeSecrets(
  { io, path, read }: Session,
  { escrow }: DataFolder,
  runbook: Runbook,
  answers: Answers,
  secrets: SecretStore,
): Promise<void> {
  for (const [name, from] of Object.entries(answers.secrets ?? {})) {
    const spec = runbook.front.secrets?.[name];
    if (spec === undefined)
      throw new EngineError('refused', `answers: secrets.${name}: this runbook has no secret "${name}".`, {
        hint: 'Remove it from the answers file, or correct the name.',
      });
    if ('shares' in from) {
      const passphrase = from.passphrase_env === undefined ? undefined : readVariable(io.env, from.passphrase_env);
      await takeQuorum(escrow.access, runbook, name, { files: from.shares.map(path), passphrase }, secrets);
    } else if ('file' in from)
      storeSecret(name, spec, read(from.file, SIZE_LIMITS.secret), `file ${path(from.file)}`, secrets);
    else storeSecret(name, spec, readVariable(io.env, from.env), `env ${from.env}`, secrets);
  }
}

/** @throws EngineError `refused` if the secret is not escrowed. Errors about the shares come from `EscrowAccess`. */
async function takeQuorum(
  access: EscrowAccess,
  { front }: Runbook,
  name: string,
  { files, passphrase }: { files: string[]; passphrase: Uint8Array | undefined },
  secrets: SecretStore,
): Promise<void> {
  const spec = front.secrets?.[name];
  const [key] = (spec?.sources ?? []).flatMap((source) =>
    source !== 'prompt' && 'escrow' in source ? [source.escrow] : [],
  );
  if (spec === undefined || key === undefined)
    throw new EngineError(
      'refused',
      `answers: secrets.${name}: this secret is not escrowed; it cannot be rebuilt from shares.`,
      { hint: 'Give it as a file or an environment variable.' },
    );
  const answer = await access.obtain(key, {
    secret: name,
    for: `checks of ${front.id}`,
    run: null,
    mode: 'drill',
    files,
    ...(passphrase === undefined ? {} : { passphrase }),
  });
  if (answer.kind === 'absent')
    throw new EngineError('refused', `The escrow ${key} did not give the key: ${answer.why}.`, {
      hint: 'Give more shares, or check them with: blackstart escrow verify-share',
    });
  storeSecret(name, spec, answer.bytes, answer.source, secrets);
}

function readVariable(env: Session['io']['env'], name: string): Buffer {
  const value = env[name];
  if (value === undefined)
    throw new EngineError('refused', `answers: the environment variable ${name} is not set.`, {
      hint: `Set ${name}, or name another variable.`,
    });
  return Buffer.from(value, 'utf8');
}

const MARK: Readonly<Record<CheckResult['outcome'], readonly [string, Colour]>> = {
  pass: ['✓', 'green'],
  warn: ['!', 'amber'],
  fail: ['✕', 'red'],
  unknown: ['?', 'amber'],
  overridden: ['◇', 'amber'],
};
const STATE: Readonly<Record<ReadinessState, readonly [string, Colour]>> = {
  READY: ['Ready', 'green'],
  READY_WITH_OVERRIDES: ['Ready with overrides', 'amber'],
  NEEDS_VERIFICATION: ['Not proven', 'amber'],
  NOT_READY: ['Not ready', 'red'],
};

/** Describes the estimated time to restore the full backup on this laptop, or returns null if no restore was timed. */
function fullSizeWords({ evidence }: CheckResult): string | null {
  const { projected_ms: time, full_size: size } = factsOf(evidence);
  return time === undefined
    ? null
    : `Restoring the full size${size === undefined ? '' : ` (${formatBytes(size)})`} would take ${formatEstimate(time)} on this laptop.`;
}

function printReadiness(
  terminal: Terminal,
  { runbook, state, checks, dependencies, missing_programs: missing = [], warnings }: ReadinessReport,
): void {
  const isReady = isReadyToRun(state);
  const verdict = isReady && checks.some(isFailedBackup) ? ([FAILED_BACKUP, 'amber'] as const) : STATE[state];
  const [alarm] = checks.flatMap(({ evidence, outcome }) => (outcome === 'fail' ? (findAlarm(evidence) ?? []) : []));
  if (alarm !== undefined) terminal.line(terminal.paint('red', describeAlarm(`a backup of ${runbook.id}`, alarm)));
  const [word, colour] =
    isReady && missing.length > 0
      ? [
          `${verdict[0]}, ${verdict === STATE[state] ? 'but' : 'and'} ${pluralize(missing.length, 'program is', 'programs are')} missing on this laptop`,
          'amber' as const,
        ]
      : verdict;
  terminal.line(`${terminal.paint('bold', runbook.id)}: ${terminal.paint(colour, word)}`);
  for (const check of checks) {
    const [mark, tone] = MARK[check.outcome];
    terminal.line(
      `  ${terminal.paint(tone, mark)} ${check.title}${check.severity === 'warning' ? ' (warning only)' : ''}`,
    );
    terminal.line(
      `      ${check.summary}${check.duration_ms === null ? '' : ` (${formatElapsed(check.duration_ms)})`}${check.expired ? ' — expired' : ''}`,
    );
    const full = fullSizeWords(check);
    if (full !== null) terminal.line(`      ${full}`);
    const hostKey = HostKey.safeParse(check.evidence['host_key']);
    if (hostKey.success) terminal.line(`      ${hostKeyAdvice(hostKey.data)}`);
    else if (check.evidence['reason'] === 'not-attested')
      terminal.line(
        `      To confirm it, use the window, or add --answers FILE with the line: attestations: { ${check.id}: { by: NAME, note: TEXT } }`,
      );
    else if ((check.outcome === 'fail' || check.outcome === 'unknown') && check.remedy !== null)
      terminal.line(`      What to do: ${check.remedy}`);
  }
  for (const { program, steps } of missing)
    terminal.line(
      `  ${terminal.paint('red', '✕')} ${program} is not on this laptop; ${steps.length === 1 ? 'step' : 'steps'} ${steps.join(', ')} ${steps.length === 1 ? 'needs' : 'need'} it. Install it, or put it into the kit's toolbox.`,
    );
  for (const dependency of dependencies) printDependency(terminal, dependency);
  for (const warning of warnings) terminal.line(`  ! ${warning}`);
}
