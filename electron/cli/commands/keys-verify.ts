/** `keys verify` checks shares, a quorum or an unsplit key against the register. */
import { isWrongShare, judgeRecord } from '../../contract/judge-verification.ts';
import { EngineError } from '../../contract/errors.ts';
import { type CeremonyGoal, type ChainStep, listChainSteps, VerificationPurpose } from '../../contract/key-register.ts';
import { ShareScheme } from '../../contract/recovery-keys.ts';
import type { ShareInput } from '../../engine/keys/quorum/quorum.ts';
import { requireDualControl } from '../../engine/keys/register/require-people.ts';
import { newVerificationId } from '../../engine/keys/register/enroll.ts';
import { currentGeneration } from '../../engine/keys/register/register-state.ts';
import { inspectNetwork } from '../../engine/keys/register/network.ts';
import { signVerification } from '../../engine/keys/register/record-verification.ts';
import {
  toKeyEvent,
  requireKey,
  requireKeyVersion,
  requireVerification,
  type KeyRegisterHost,
} from '../../engine/keys/register/register.ts';
import type { SampleTrial } from '../../engine/keys/register/trials.ts';
import { verifyKey, type VerificationOutcome } from '../../engine/keys/register/verify.ts';
import { readKnownAnswers, passphraseFromVariable, readKeyInput, readOrTypeShares } from '../keys-input.ts';
import { EXIT } from '../../contract/exit-codes.ts';
import { printVerificationResult } from '../print-verification.ts';
import type { Session } from '../session.ts';
import { CliCommand } from '../cli-command.ts';
import { wholeNumber, parseChoice } from '../option-values.ts';
import { recordCeremonyStart } from '../../engine/keys/register/ceremony-start.ts';
import { listStandInCanaries, planCeremony } from '../../engine/keys/register/ceremony-plan.ts';
import { readVariable } from '../secret-input.ts';
import { describeCopy, TRIAL_VERDICTS, withoutRepeats } from '../../contract/tried-backups.ts';
import { readSealedCopy } from '../type-sheet.ts';

interface VerifyOptions {
  key: string;
  shares?: string[];
  secretFile?: string;
  passphraseEnv?: string;
  canary: string[];
  set?: string;
  sample?: string;
  backups?: boolean;
  keyVersion?: number;
  purpose: string;
  operator?: string;
  operatorEnv?: string;
  witness: string[];
  deviation: string[];
}

export function keysVerifyCommand(): CliCommand {
  return new CliCommand('verify')
    .description('hold a key ceremony: reconstruct the key from its shares, and decrypt its backups or else its canary')
    .requiredOption('--key <id>', 'ID of the key, from "keys status"')
    .option(
      '--shares <file...>',
      'share files or share sheet photos (one per share), or a folder of them; - to type the shares',
    )
    .option('--secret-file <file>', 'key file, if the key was not split; - reads standard input')
    .option(
      '--passphrase-env <variable>',
      'environment variable with the passphrase for the SLIP-39 shares or key file',
    )
    .repeatableOption(
      '--canary <file>',
      'YAML file that describes an encrypted sample, such as a backup, that the key must decrypt',
    )
    .option('--set <id>', 'ID of the backup that the sample belongs to')
    .option('--sample <which>', 'position of the sample in that backup: "oldest" or "newest"')
    .option(
      '--backups',
      'require a backup, and decrypt its oldest and latest restore points; default: do so if the key has one',
    )
    .option('--no-backups', 'verify only the shares and the key')
    .option('--key-version <n>', 'key version; default: detected from the shares', wholeNumber())
    .option('--purpose <purpose>', `purpose of the verification: ${VerificationPurpose.options.join(', ')}`, 'routine')
    .option('--operator <person>', 'person on this laptop who performs the verification')
    .option(
      '--operator-env <variable>',
      "environment variable with the operator's passphrase, used to sign the verification record",
    )
    .repeatableOption(
      '--witness <person=variable>',
      'person on this laptop who witnesses it; add =VARIABLE to sign the verification record with the passphrase in that environment variable',
    )
    .repeatableOption(
      '--deviation <text>',
      'something that did not follow the procedure, for the record of the ceremony',
    )
    .example('blackstart keys verify --key ampora-master --shares /media/stick/shares --backups')
    .handle(async (session, options: VerifyOptions) => {
      const done = await verify(session, options);
      if (session.terminal.json) session.terminal.document(documentOf(done));
      else printVerified(session, done);
      return judgeRecord(done.record) === 'passed' ? EXIT.good : EXIT.bad;
    });
}

async function verify(session: Session, options: VerifyOptions): Promise<VerificationOutcome> {
  const { host } = (await session.signing()).escrow; // The device key signs the verification record.
  const key = requireKey(host.registerState(), options.key);
  const people = namedPeople(session, host, options);
  const keyVersion = requireKeyVersion(key, options.keyVersion);
  const present = { operator: people.operator?.id ?? null, witnesses: people.witnesses.map(({ id }) => id) };
  requireDualControl(host, present, key, keyVersion);
  const given = trialsFor(session, options);
  const isDefault = given.length === 0 && options.backups === undefined;
  const trials = isDefault ? listStandInCanaries(host, key.key, keyVersion.version) : given;
  const goal = isDefault ? announceTest(session, host, key.key, keyVersion.version) : goalOf(options);
  const passphrase = passphraseFromVariable(session, options.passphraseEnv);
  const purpose = parseChoice(VerificationPurpose, options.purpose, `Unknown --purpose "${options.purpose}".`);
  const brought = await readKeyMaterial(session, options, currentGeneration(keyVersion).enrolled);
  const many = 'shares' in brought && brought.shares.length > 1;
  const network = many ? inspectNetwork(host.clock.now()) : null;
  if (network !== null && !network.off)
    session.terminal.progress(`${network.words} This will be noted in the verification record.`);
  const id = newVerificationId(host.clock.now());
  const witnesses = people.witnesses.map(({ id: person, name }) => ({ id: person, name }));
  if (network !== null)
    recordCeremonyStart(host, keyVersion, { ...present, key: options.key, id, purpose, goal, network });
  try {
    const done = await verifyKey(
      host,
      {
        key: options.key,
        version: options.keyVersion,
        brought,
        passphrase,
        trials,
        backups: options.backups ?? (isDefault && 'available'),
        purpose,
        operator: present.operator,
        witnesses,
        network,
        id,
        deviations: [...options.deviation, ...(network?.off === false ? ['The laptop was not offline'] : [])],
      },
      network === null ? [] : [toKeyEvent('escrow.ceremony-ended', { id, how: 'finished', reason: 'recorded' })],
    );
    for (const { id: person, passphrase: word, role } of [
      ...people.witnesses,
      ...(people.operator === null ? [] : [people.operator]),
    ])
      if (word !== null) await signVerification(host, id, { person, passphrase: word, role });
    return done;
  } finally {
    if ('shares' in brought) for (const { bytes } of brought.shares) bytes.fill(0);
    else brought.whole.fill(0);
    passphrase?.fill(0);
  }
}

/** This command always reconstructs the key, because `keys verify-share` is for single shares. */
function announceTest({ terminal }: Session, host: KeyRegisterHost, key: string, version: number): CeremonyGoal {
  const [strongest] = planCeremony(host, key, version).tests;
  if (terminal.interactive && strongest !== undefined) terminal.progress(strongest.description);
  return strongest?.goal ?? 'L3';
}

function goalOf({ backups, canary }: VerifyOptions): CeremonyGoal {
  return backups === true || canary.length > 0 ? 'L4' : 'L3';
}

async function readKeyMaterial(
  session: Session,
  { shares, secretFile }: VerifyOptions,
  { scheme, sheets, total }: ReturnType<typeof currentGeneration>['enrolled'],
): Promise<{ shares: ShareInput[] } | { whole: Uint8Array }> {
  if ((shares === undefined) === (secretFile === undefined))
    throw new EngineError(
      'usage',
      shares === undefined
        ? '--shares or --secret-file is required.'
        : '--shares and --secret-file cannot be used together.',
      {
        hint: 'Use --shares for a split key and --secret-file for an unsplit key.',
      },
    );
  if (secretFile !== undefined)
    return {
      whole: (await readSealedCopy(session, secretFile, sheets)) ?? (await readKeyInput(session, secretFile, scheme)),
    };
  const split = ShareScheme.safeParse(scheme).data;
  if (split === undefined)
    throw new EngineError(
      'usage',
      `This key was not split into shares (${scheme}). Provide the key with --secret-file.`,
    );
  const printed = sheets && { layout: sheets, wanted: total };
  return { shares: await readOrTypeShares(session, shares ?? [], split, printed) };
}

function trialsFor(session: Session, { canary, set, sample }: VerifyOptions): SampleTrial[] {
  if (sample !== undefined && sample !== 'oldest' && sample !== 'newest')
    throw new EngineError('usage', '--sample must be "oldest" or "newest".', {
      hint: 'Add --sample oldest or --sample newest.',
    });
  return readKnownAnswers(session, canary, { set: set ?? null, which: sample ?? 'given' });
}

interface Named {
  id: string;
  name: string;
  passphrase: string | null;
  role: 'operator' | 'witness';
}

function namedPeople(
  { io }: Session,
  host: KeyRegisterHost,
  { operator, operatorEnv, witness }: VerifyOptions,
): { operator: Named | null; witnesses: Named[] } {
  const named = (who: string, variable: string | undefined, role: Named['role']): Named => {
    const id = host.people.idOf(who);
    const passphrase = variable === undefined ? null : readVariable(io, variable, { mayBeEmpty: true });
    return { id, name: host.people.find(id)?.name ?? who, passphrase, role };
  };
  const witnesses = witness.map((text) => {
    const [who = '', variable] = text.split('=');
    return named(who, variable, 'witness');
  });
  return { operator: operator === undefined ? null : named(operator, operatorEnv, 'operator'), witnesses };
}

function documentOf({ record, sha256 }: VerificationOutcome) {
  const { id, key, version, generation, level, result, shares, agreement, quorum, proofs, deviations, next_due } =
    record;
  return {
    key,
    version,
    generation,
    ok: judgeRecord(record) === 'passed',
    level,
    result,
    shares: shares.map(({ label, x, slot, generation: of, result: found, detail }) => ({
      file: label,
      x,
      slot,
      generation: of,
      match: found === 'match',
      result: found,
      detail,
    })),
    bad_shares: shares
      .filter((share) => share.result !== 'match')
      .map(({ label, x, slot }) => ({ file: label, x, slot })),
    agreement,
    quorum,
    proofs,
    deviations,
    next_due,
    verification: { id, sha256, record },
  };
}

function printVerified({ terminal, writer }: Session, { record }: VerificationOutcome): void {
  const mark = (isGood: boolean): string => (isGood ? terminal.paint('green', '✓') : terminal.paint('red', '✕'));
  printVerificationResult(terminal, record);
  for (const share of record.shares) {
    const { label, slot, result, detail } = share;
    const sign = result === 'match' || isWrongShare(share) ? mark(result === 'match') : terminal.paint('amber', '!');
    terminal.line(`  ${sign} ${label}${slot === null ? '' : `, ${slot}`}: ${detail}`);
  }
  if (record.agreement !== null) terminal.line(`  shares: ${record.agreement.detail}`);
  if (record.quorum !== null) terminal.line(`  key: ${record.quorum.detail}`);
  const signOf = (verdict: ChainStep['verdict']): string =>
    verdict === 'cannot-tell' ? terminal.paint('amber', '?') : mark(verdict === 'opens');
  const steps = listChainSteps(record.proofs).map(
    ({ name, verdict, detail }) => `  ${signOf(verdict)} ${name}: ${detail}`,
  );
  for (const line of new Set(steps)) terminal.line(line);
  for (const proof of withoutRepeats(record.proofs)) {
    const { verdict, strength, detail } = proof;
    const sign = signOf(verdict);
    const answer = verdict === 'opens' ? `decrypts (${strength})` : TRIAL_VERDICTS[verdict];
    terminal.line(`  ${sign} ${describeCopy(proof, Date.parse(record.ended_at))} ${answer}: ${detail}`);
  }
  for (const warning of record.deviations) terminal.line(`  ${terminal.paint('amber', '!')} ${warning}`);
  if (record.witnesses.length > 0) terminal.line(`  witnesses: ${record.witnesses.map(({ name }) => name).join(', ')}`);
  const { signatures } = requireVerification(writer().escrow.host.registerState(), record.id);
  const unsigned = signatures.length === 0 ? ' No person signed it.' : '';
  terminal.line(
    `Recorded as ${record.id}.${unsigned} To sign it, run: blackstart keys sign ${record.id} --as PERSON --role ROLE`,
  );
}
