import { escrowSourcesOf } from '../../contract/front-matter.ts';
import type { CheckResult, ReadinessReport } from '../../contract/readiness.ts';
import { EngineError } from '../../contract/errors.ts';
import { formatElapsed, formatEstimate, pluralize, formatBytes, systemName } from '../../contract/wording.ts';
import { valuesFor, runReadinessChecks } from '../../engine/data-folder/open/run-readiness-checks.ts';
import type { DataFolder } from '../../engine/data-folder/open/open-data-folder.ts';
import type { Runbook } from '../../contract/runbook.ts';
import { isReadyToRun, type ReadinessState } from '../../contract/vocabulary.ts';
import { findWindowContext, findWindowProblem } from '../../engine/data-folder/installation/find-window.ts';
import { findMissingPrograms } from '../../engine/checks/readiness/missing-programs.ts';
import { withLockedChecks } from '../../engine/checks/readiness/locked-checks.ts';
import { parseAnswers, type Answers } from '../../engine/recovery/run/manager/answers.ts';
import type { RecoveryKeyAccess } from '../../engine/audit-log/credentials/recovery-key-access.ts';
import { storeSecret } from '../../engine/audit-log/credentials/obtain-secret.ts';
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
import { readGivenParams } from '../given-params.ts';
import { chooseRunbook, SYSTEM_OR_RUNBOOK } from '../system-argument.ts';
import {
  type CheckPlan,
  checksNamed,
  chooseChecks,
  withCalledSecrets,
} from '../../engine/checks/readiness/plan-checks.ts';
import { formatParamOptions } from '../../engine/runbooks/format/invalid-params.ts';
import { withCurrentCheckIds } from '../../engine/checks/readiness/current-check-id.ts';
import { acceptNamedKeys, readNamedKeys } from '../accept-host-keys.ts';
import { HostKey, hostKeyAdvice } from '../../contract/host-key.ts';
import { factsOf } from '../../contract/backup-facts.ts';
import { FAILED_BACKUP, isFailedBackup } from '../../contract/failed-backup.ts';
import { describeAlarm, findAlarm } from '../../contract/comparison.ts';
import { describeSuspicion, findSuspicion } from '../../contract/suspicion.ts';
import { compareClockIfDue } from '../../engine/features/refresh/compare-clock.ts';
import { checkOtherBackups, withOtherBackups } from '../../engine/features/status/check-other-backups.ts';
import { readFindings } from '../../engine/features/status/collect-home.ts';
import { describeFinding, isOpen, worstFirst } from '../../contract/findings.ts';
import { VERDICT_LABELS } from '../../contract/prerequisites.ts';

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
    .description('run the readiness checks of a system or runbook')
    .argument(...SYSTEM_OR_RUNBOOK)
    .option(
      '--param <name=value>',
      'set a parameter of the runbook, such as a host or a path (repeatable)',
      appendParam,
    )
    .repeatableOption('--only <check>', 'run only this check')
    .repeatableOption(
      '--prove <check>',
      'run only this backup check, as thoroughly as possible: restore the backup locally, or on RDS, and query its contents',
    )
    .option('--answers <file>', 'read attestations, overrides and secrets from a YAML file instead of prompting')
    .repeatableOption('--accept-host-key <fingerprint>', 'accept a new or changed SSH host key')
    .option('--by <name>', 'your name, recorded in the audit log when accepting a host key')
    .example('blackstart ready ampora-total-loss --only newest-backup --json')
    .handle(async (session, wanted: string, options: Options) => {
      session.shareFolder();
      const report = await interruptible(['SIGINT'], (signal) => runChecks(session, wanted, options, signal));
      if (session.terminal.json) session.terminal.document(report);
      else printReadiness(session.terminal, report);
      const system = systemOf(session, report);
      warnOfSuspicion(session, system);
      if (!session.terminal.json && isReadyToRun(report.state)) await warnOfVerdict(session, system);
      return isReadyToRun(report.state) ? EXIT.good : EXIT.bad;
    });
}

function systemOf(session: Session, { runbook }: ReadinessReport): string {
  const runbooks = session.writer().library.runbooks();
  return runbooks.find(({ front }) => front.id === runbook.id)?.front.system ?? '';
}

/** A warning does not block a run, but it can decide the verdict that `status` shows. */
async function warnOfVerdict(session: Session, system: string): Promise<void> {
  const findings = await readFindings(session.folderOptions);
  const [worst] = worstFirst(findings.filter((finding) => finding.systems.includes(system) && isOpen(finding)));
  if (worst?.level !== 'at-risk' && worst?.level !== 'not-ready') return;
  const verdict = `${systemName(system)}: ${VERDICT_LABELS[worst.level]}`;
  session.terminal.progress(`The runbook can run, but the status is “${verdict}”. ${describeFinding(worst)}`);
}

/** The checks only judge the runbook's own backups, so they can pass on a host that was attacked. */
function warnOfSuspicion(session: Session, system: string): void {
  const folder = session.writer();
  const suspicion = findSuspicion(folder.suspicions().get(system) ?? [], Infinity);
  if (suspicion !== undefined && suspicion.system !== system)
    session.terminal.progress(`Its latest backups are suspect. ${describeSuspicion(suspicion)}`);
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
  const name = await chooseRunbook(session, folder.library, wanted);
  const { runbook } = folder.library.find(name);
  const secrets = createSecretStore();
  try {
    const params = readGivenParams(session, runbook, 'live', param);
    const plan = folder.readiness.plan(runbook, params);
    requireBackups(plan, only, prove);
    const named = [...only, ...prove];
    const chosen = chooseChecks(plan, named.length === 0 ? undefined : named).map(({ id }) => id);
    const request = { params, secrets, signal, prove: prove.length > 0 };
    await loadSecrets(session, folder, withCalledSecrets(plan), answers, secrets);
    for (const [check, said] of attestationsOf(plan, answers)) folder.readiness.attest(runbook, check, said, params);
    await compareClockIfDue(folder, runbook, chosen);
    // The parameters are those of one runbook, so the others would test the default locations.
    const isWholeSystem = name !== wanted && named.length === 0 && Object.keys(params).length === 0;
    const others = isWholeSystem ? await checkOtherBackups(folder, runbook, { secrets, signal }) : [];
    const runOnly = async (ids: string[]) =>
      (await runReadinessChecks(folder, runbook, { ...request, only: ids })).checks;
    let checks = await acceptNamedKeys(folder.journal, hostKeys, await runOnly(chosen), runOnly);
    if (file === undefined && !session.terminal.json) {
      const ran = checks.filter(({ id }) => chosen.includes(id));
      const again = await askMissingSecrets(session, withCalledSecrets(plan), ran, secrets);
      if (again.length > 0) {
        await runOnly(again);
        checks = checks.filter(({ id }) => !again.includes(id));
      }
    }
    // Apply overrides after the checks have run, so a check that now passes is not overridden.
    for (const [check, said] of Object.entries(withCurrentCheckIds(runbook, answers.overrides)))
      folder.readiness.override(runbook, check, said, params);
    const find = (id: string): Runbook => folder.library.find(id).runbook;
    const missing_programs = findMissingPrograms(runbook, { ...session.folderOptions, find });
    const report = withOtherBackups(withLockedChecks(folder.readiness.view(runbook, params), checks), others);
    const warnings = report.warnings.concat(findWindowProblem(findWindowContext(session.io.env)) ?? []);
    const unset = valuesFor(folder, runbook, params).questions.filter(
      ({ required, value }) => required && value === null,
    );
    if (unset.length > 0)
      warnings.push(
        `Required parameters are not set, so any check that uses one is not checked. Add ${formatParamOptions(unset)}.`,
      );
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

const canRestore = ({ kind }: { kind: string }): boolean => kind === 'backup' || kind === 'rds';

function requireBackups(plan: CheckPlan, only: readonly string[], prove: readonly string[]): void {
  if (only.length > 0 && prove.length > 0)
    throw new EngineError('usage', '--only and --prove cannot be used together.', {
      hint: 'Run the checks first, then test the backup in a separate command.',
    });
  const other = prove.find((name) => checksNamed(plan, name).some(({ block }) => !canRestore(block)));
  if (other !== undefined)
    throw new EngineError('usage', `--prove ${other}: not a backup check.`, {
      hint: `Backup checks in this runbook: ${plan.checks.flatMap(({ id, block }) => (canRestore(block) ? [id] : [])).join(', ') || 'none'}.`,
    });
}

async function loadSecrets(
  { io, path, read }: Session,
  { escrow }: DataFolder,
  runbook: Runbook,
  answers: Answers,
  secrets: SecretStore,
): Promise<void> {
  for (const [name, from] of Object.entries(answers.secrets ?? {})) {
    const spec = runbook.front.secrets?.[name];
    if (spec === undefined)
      throw new EngineError('refused', `answers: secrets.${name}: the runbook does not define a secret "${name}".`, {
        hint: 'Remove it from the answers file, or correct the name.',
      });
    if ('shares' in from) {
      const passphrase = from.passphrase_env === undefined ? undefined : readVariable(io.env, from.passphrase_env);
      await loadSecretFromShares(escrow.access, runbook, name, { files: from.shares.map(path), passphrase }, secrets);
    } else if ('file' in from)
      storeSecret(name, spec, read(from.file, SIZE_LIMITS.secret), `file ${path(from.file)}`, secrets);
    else storeSecret(name, spec, readVariable(io.env, from.env), `env ${from.env}`, secrets);
  }
}

/** @throws EngineError `refused` if the secret is not escrowed. Errors about the shares come from `RecoveryKeyAccess`. */
async function loadSecretFromShares(
  access: RecoveryKeyAccess,
  { front }: Runbook,
  name: string,
  { files, passphrase }: { files: string[]; passphrase: Uint8Array | undefined },
  secrets: SecretStore,
): Promise<void> {
  const spec = front.secrets?.[name];
  const { escrow: key, vault } = escrowSourcesOf(spec)[0] ?? {};
  if (spec === undefined || key === undefined)
    throw new EngineError(
      'refused',
      `answers: secrets.${name}: this secret is not escrowed and cannot be reconstructed from shares.`,
      { hint: 'Provide it in a file or an environment variable.' },
    );
  const answer = await access.obtain(key, {
    secret: name,
    for: `checks of ${front.id}`,
    run: null,
    mode: 'drill',
    vault,
    files,
    ...(passphrase === undefined ? {} : { passphrase }),
  });
  if (answer.kind === 'absent')
    throw new EngineError('refused', `Could not retrieve the key ${key} from escrow: ${answer.why}.`, {
      hint: 'Provide more shares, or verify them with: blackstart keys verify-share',
    });
  storeSecret(name, spec, answer.bytes, answer.source, secrets);
}

function readVariable(env: Session['io']['env'], name: string): Buffer {
  const value = env[name];
  if (value === undefined)
    throw new EngineError('refused', `answers: the environment variable ${name} is not set.`, {
      hint: `Set ${name}, or specify a different variable.`,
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
  NEEDS_VERIFICATION: ['Not verified', 'amber'],
  NOT_READY: ['Not ready', 'red'],
};

/** Describes the estimated time to restore the full backup on this laptop, or returns null if no restore was timed. */
function describeFullRestoreTime({ evidence }: CheckResult): string | null {
  const { projected_ms: time, full_size: size } = factsOf(evidence);
  return time === undefined
    ? null
    : `A full restore${size === undefined ? '' : ` (${formatBytes(size)})`} would take ${formatEstimate(time)} on this laptop.`;
}

function printCheck(terminal: Terminal, check: CheckResult): void {
  const [mark, tone] = MARK[check.outcome];
  const isUnchecked = check.outcome === 'unknown' && check.evidence['reason'] === 'not-filled';
  // A backup that fails its test can decide the verdict, whatever its severity.
  const isMinor = check.severity === 'warning' && check.kind !== 'backup';
  terminal.line(`  ${terminal.paint(tone, mark)} ${check.title}${isMinor ? ' (warning only)' : ''}`);
  terminal.line(
    `      ${isUnchecked ? 'Not checked. ' : ''}${check.summary}${check.duration_ms === null || isUnchecked ? '' : ` (${formatElapsed(check.duration_ms)})`}${check.expired ? ' — expired' : ''}`,
  );
  const full = describeFullRestoreTime(check);
  if (full !== null) terminal.line(`      ${full}`);
  const hostKey = HostKey.safeParse(check.evidence['host_key']);
  if (hostKey.success) terminal.line(`      ${hostKeyAdvice(hostKey.data)}`);
  else if (check.evidence['reason'] === 'not-attested')
    terminal.line(
      `      Confirm it in the window, or pass --answers FILE containing: attestations: { ${check.id}: { by: NAME, note: TEXT } }`,
    );
  else if ((check.outcome === 'fail' || check.outcome === 'unknown') && check.remedy !== null && !isUnchecked)
    terminal.line(`      Fix: ${check.remedy}`);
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
  for (const check of checks) printCheck(terminal, check);
  for (const { program, steps } of missing)
    terminal.line(
      `  ${terminal.paint('red', '✕')} ${program} not found (required by ${steps.length === 1 ? 'step' : 'steps'} ${steps.join(', ')}). Install it, or add it to the kit's toolbox.`,
    );
  for (const dependency of dependencies) printDependency(terminal, dependency);
  for (const warning of warnings) terminal.line(`  ! ${warning}`);
}
