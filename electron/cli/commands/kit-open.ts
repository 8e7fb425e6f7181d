/** `kit open` reconstructs the key of the imported kit from key shares. */
import { describeError, EngineError } from '../../contract/errors.ts';
import { ShareScheme } from '../../contract/recovery-keys.ts';
import type { KitKey, OpenedKit } from '../../contract/kit.ts';
import { joinWithAnd, pluralize } from '../../contract/wording.ts';
import { bytesOf, openKit, type OpenRequest } from '../../engine/features/kit/open-kit.ts';
import { readImportedKit } from '../../engine/data-folder/open/kit-status.ts';
import { CliCommand } from '../cli-command.ts';
import { actorName, readKeyInput, readOrTypeShares } from '../keys-input.ts';
import { BY_OPTION } from '../option-values.ts';
import { QuestionCancelled } from '../question-cancelled.ts';
import { Questions } from '../run-in-terminal/questions.ts';
import type { Session } from '../session.ts';
import { readSealedCopy } from '../type-sheet.ts';
import { SIGNER_MATCH, SIGNER_MISMATCH } from '../../contract/kit-import.ts';

export interface OpenOptions {
  shares?: string[];
  secretFile?: string;
  by?: string;
  /** The shares, if they have already been read. */
  brought?: OpenRequest['brought'];
  /** The recovery follows at once, so no next steps are printed. */
  isRecovering?: boolean;
}

export const SHARES_OPTION = [
  '--shares <file...>',
  'share sheet photos or share files that open the kit, or a folder of them; - to type the shares',
] as const;

export const SECRET_FILE_OPTION = [
  '--secret-file <file>',
  'the snapshot key itself, instead of shares; - reads standard input',
] as const;

/** After one of these errors, the prompt is repeated. */
const INPUT_ERRORS = ['bad', 'refused', 'not-found', 'usage'];

export function kitOpenCommand(): CliCommand {
  return new CliCommand('open')
    .description('open the imported kit with key shares, so that its snapshots and secrets can be used')
    .option(...SHARES_OPTION)
    .option(...SECRET_FILE_OPTION)
    .option(...BY_OPTION)
    .example('blackstart kit open --shares sheet-1.jpg sheet-3.jpg sheet-4.jpg')
    .handle(async (session, options: OpenOptions) => {
      if (options.shares !== undefined && options.secretFile !== undefined)
        throw new EngineError('usage', '--shares and --secret-file cannot be used together.', {
          hint: 'Specify only one of them.',
        });
      const opened = (await openImportedKit(session, options)) ?? (await open(session, options, null));
      session.terminal.document({ opened });
    });
}

export function describeKitKey({ key, threshold, total, custodians }: KitKey): string {
  const what = total === 1 ? 'the sealed copy' : `any ${threshold} of the ${total} shares`;
  return `${what} of the key ${key}${custodians.length === 0 ? '' : ` (${joinWithAnd(custodians)})`}`;
}

/** Uses the options, or asks in a terminal. Returns null if the kit is not locked, or no shares were given. */
export async function openImportedKit(session: Session, options: OpenOptions): Promise<OpenedKit | null> {
  const status = readImportedKit(session.writer(), Date.now());
  const key = status?.opened_by ?? null;
  const { shares, secretFile, brought } = options;
  if (brought != null) return open(session, options, brought);
  if (secretFile !== undefined)
    return open(session, options, { whole: await readKeyInput(session, secretFile, 'age') });
  if (shares !== undefined) return open(session, options, await readShares(session, shares, key));
  if (status?.is_locked !== true || key === null || !session.terminal.interactive) return null;
  const questions = new Questions(session.io);
  questions.say(`The snapshots and secrets are encrypted. To open them, you need ${describeKitKey(key)}.`);
  let wanted: number | null = key.threshold;
  for (;;) {
    const named = await askForShares(session, questions);
    if (named.length === 0) return null;
    try {
      const given = await readShares(session, named, key, wanted);
      // Sheets that were printed after the kit may have a higher threshold, so the next attempt takes any number.
      if (bytesOf(given).length >= key.threshold) wanted = null;
      return await open(session, options, given);
    } catch (thrown) {
      if (!(thrown instanceof EngineError) || !INPUT_ERRORS.includes(thrown.code)) throw thrown;
      questions.say(describeError(thrown));
    }
  }
}

async function askForShares({ typedPath }: Session, questions: Questions): Promise<string[]> {
  questions.say('Enter the path of each photo or share file, or of their folder. To type the sheets, enter "-".');
  const named: string[] = [];
  for (;;) {
    const prompt =
      named.length === 0 ? 'Share sheet (Enter to open the kit later): ' : 'Next sheet (Enter when done): ';
    const answer = await questions.line(prompt).catch((thrown: unknown) => {
      if (thrown instanceof QuestionCancelled) return null;
      throw thrown;
    });
    if (answer === null) return [];
    if (answer.trim() === '') return named;
    if (answer.trim() === '-') return [...named, '-'];
    named.push(typedPath(answer));
  }
}

export async function readShares(
  session: Session,
  named: readonly string[],
  key: KitKey | null,
  wanted = key?.threshold ?? null,
): Promise<OpenRequest['brought']> {
  const sealed = key?.total === 1 ? await readSealedCopy(session, named[0] ?? '-', key.layout ?? undefined) : null;
  if (sealed !== null) return { whole: sealed };
  const scheme = ShareScheme.safeParse(key?.scheme).data ?? 'ssss';
  const printed = key?.layout == null ? undefined : { layout: key.layout, wanted };
  return { shares: await readOrTypeShares(session, named, scheme, printed) };
}

async function open(
  session: Session,
  { by, isRecovering }: OpenOptions,
  brought: OpenRequest['brought'],
): Promise<OpenedKit> {
  const { terminal } = session;
  const opened = await openKit(await session.signing(), { by: actorName(by), brought });
  if (opened.is_signer_on_sheets !== undefined)
    terminal.line(opened.is_signer_on_sheets ? SIGNER_MATCH : terminal.paint('amber', `! ${SIGNER_MISMATCH}`));
  for (const fault of opened.bad_shares) terminal.line(terminal.paint('amber', `! ${fault}`));
  terminal.line(
    `${terminal.paint('green', 'Opened')} kit ${opened.number}: ${joinWithAnd(opened.systems) || 'no systems'}, with ${pluralize(opened.secrets, 'secret', 'secrets')}. Its key is in the credential store.`,
  );
  if (isRecovering === true) return opened;
  terminal.line(
    `To test the backups on this laptop, run: ${session.command(['prove', '--all'])}`,
    `A live recovery needs an operator. To add yourself, run: ${session.command(['people', 'enroll', 'YOUR NAME', '--role', 'operator'])}`,
    `To recover, run: ${session.command(['recover'])}`,
  );
  return opened;
}
