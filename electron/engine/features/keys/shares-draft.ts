/**
 * Holds an escrow's share sheets in memory. The register is only updated after printing, so a printer failure leaves it
 * unchanged.
 */
import { EngineError } from '../../../contract/errors.ts';
import { type Custody, NO_CUSTODY } from '../../../contract/key-register.ts';
import { MAX_SHEETS, type SheetLayout, type SheetTarget } from '../../../contract/share-sheets.ts';
import { KEY_LINE_DIGITS, SHARE_LINE_DIGITS } from '../../../contract/sheet-lines.ts';
import { createHash } from 'node:crypto';
import { obtainKey } from '../../keys/quorum/ask-quorum.ts';
import type { ShareSet } from '../../keys/quorum/quorum.ts';
import { checkBackupSet } from '../../keys/register/backup-sets.ts';
import {
  enrollFromShares,
  enrollWholeKey,
  type EnrolmentDetails,
  type EnrolmentResult,
} from '../../keys/register/enroll.ts';
import { currentGeneration, currentVersion, isRevoked } from '../../keys/register/register-state.ts';
import { type KeyRegisterHost, toKeyEvent } from '../../keys/register/register.ts';
import { requireFolderForSheets, sendToPrinter, writeToFolder } from '../../keys/sheet/print-sheets.ts';
import { type SheetContent, sheetContent, type SheetSecret } from '../../keys/sheet/sheet-content.ts';
import { sheetsAsHtml } from '../../keys/sheet/sheet-html.ts';
import { isAgeIdentity, isPlainKey, splitKey } from '../../keys/sheet/split-key.ts';
import { describeStockRestore } from '../../restore/staging/sheet-instructions.ts';
import { type ChosenKey, requireKeyForAction } from './choose-recovery-key.ts';
import { parsePersonName } from '../../audit-log/people/person-name.ts';
import { escapeInvisible, joinLines } from '../../../contract/escape-invisible.ts';

export interface SplitPlan {
  /** A threshold of 1 with one custodian is a sealed copy. */
  threshold: number;
  people: readonly string[];
  /** Where each sheet is stored. The sheets do not say, so that one does not lead to the others. */
  locations?: readonly (string | null)[] | undefined;
  organisation: string | null;
  by: string;
}

const NAME_LENGTH = 80;

/** @throws EngineError `usage` */
export function requireSplitPlan(
  host: KeyRegisterHost,
  { threshold, people }: Pick<SplitPlan, 'threshold' | 'people'>,
): void {
  const refuse = (message: string, hint: string): never => {
    throw new EngineError('usage', message, { hint });
  };
  if (people.length === 0 || people.length > MAX_SHEETS)
    refuse(
      `A key can have 1 to ${MAX_SHEETS} share sheets, but ${people.length} custodians were specified.`,
      'Specify one custodian per share sheet.',
    );
  requireThreshold(threshold, people.length);
  for (const [at, name] of people.entries()) {
    if (name.trim() === '' || name.length > NAME_LENGTH || escapeInvisible(joinLines(name)) !== name)
      refuse(
        `The name for share sheet ${at + 1} is empty or cannot be printed.`,
        `Enter a name of up to ${NAME_LENGTH} characters.`,
      );
    if (
      people.findIndex((other) => parsePersonName(other).toLowerCase() === parsePersonName(name).toLowerCase()) !== at
    )
      refuse(`"${name}" is listed twice.`, 'Assign each share sheet to a different person.');
    if (isRevoked(host.registerState(), name))
      refuse(
        `"${name}" was revoked as a custodian, so their share would not count towards the quorum.`,
        'Choose a different custodian. To undo the revocation, use "blackstart keys custodian reinstate".',
      );
  }
}

/** @throws EngineError `not-found` if ssss-split is not installed, or any error from `requireSplitPlan`. */
export async function draftShares(host: KeyRegisterHost, chosen: ChosenKey, plan: SplitPlan): Promise<SharesDraft> {
  requireSplitPlan(host, plan);
  const { secret: key } = chosen;
  if (plan.people.length === 1)
    return new SharesDraft(host, chosen, plan, [{ key, text: isPlainKey(key) ? key.toString('latin1') : null }]);
  const { shares, wrapped } = await splitKey(key, plan.threshold, plan.people.length, host.env);
  const draft = new SharesDraft(
    host,
    chosen,
    plan,
    shares.map((share) => ({ share, wrapped })),
  );
  await draft.requireRebuildsKey();
  return draft;
}

export class SharesDraft {
  readonly chosen: ChosenKey;
  readonly plan: SplitPlan;
  readonly layout: SheetLayout;
  readonly #host: KeyRegisterHost;
  readonly #sheets: SheetContent[];

  constructor(host: KeyRegisterHost, chosen: ChosenKey, plan: SplitPlan, secrets: readonly SheetSecret[]) {
    this.#host = host;
    this.chosen = chosen;
    this.plan = plan;
    this.layout = layoutOf(secrets[0] ?? { key: chosen.secret, text: null });
    const { key: id, title, restore, as, kitSigner } = chosen;
    const facts = { ...plan, id, title, restore, kitSigner, printedAt: host.clock.now(), isReplacement: as !== 'new' };
    this.#sheets = secrets.map((secret, at) => sheetContent(facts, at + 1, secret));
  }

  /**
   * Verifies that the QR codes, exactly as they will be printed, are consistent and reconstruct the key byte for byte.
   */
  async requireRebuildsKey(): Promise<void> {
    const { key, verdict } = await obtainKey(
      this.#shareSet(),
      {},
      { acceptUnproven: true },
      { nodePath: this.#host.nodePath },
    );
    const isSame = key !== null && this.chosen.secret.equals(key) && verdict.agreement?.state !== 'disagree';
    key?.fill(0);
    if (!isSame)
      throw new EngineError('refused', 'The shares generated by ssss-split do not reconstruct the key.', {
        hint: 'Nothing was printed. Install ssss version 0.5.',
      });
  }

  /**
   * @param printer Null for the default printer.
   * @param only The number of a single share sheet to reprint.
   */
  print(printer: string | null, only?: number): void {
    sendToPrinter(this.#release('printer', printer, only), printer, this.#host.env);
  }

  /** Returns the paths of the written files. */
  writePages(folder: string): string[] {
    requireFolderForSheets(folder);
    return writeToFolder(this.#release('folder', folder), folder);
  }

  /** The Electron shell converts this HTML to a PDF. */
  asHtml(only?: number): string {
    return sheetsAsHtml(this.#release('pdf', null, only));
  }

  /** Adds the shares to the register. Each share stays unverified until it is read back. */
  async enroll(): Promise<EnrolmentResult> {
    const host = this.#host;
    const { key, title, as, secret, backups, opensKit, activate } = this.chosen;
    const { people, locations, by } = this.plan;
    const before = requireKeyForAction(host, this.chosen);
    const sets = (backups === null ? [] : [backups]).map(({ at, ...options }) =>
      checkBackupSet({ ...options, samples: at }, before?.sets),
    );
    const earlier = before === null ? [] : [...currentGeneration(currentVersion(before)).shares.values()];
    const custodyOf = (custodian: string, at: number): Custody => {
      const { role, deputy } = earlier.find(({ custody }) => custody?.custodian === custodian)?.custody ?? NO_CUSTODY;
      return { ...NO_CUSTODY, custodian, role, deputy, place: locations?.[at] ?? null };
    };
    const alongside: EnrolmentDetails['alongside'] = (place) => [
      ...people.map((custodian, at) =>
        toKeyEvent('escrow.custody', {
          ...place,
          x: at + 1,
          custody: custodyOf(custodian, at),
          by,
        }),
      ),
      ...sets.map((set) => toKeyEvent('escrow.set', { key, set, by })),
      ...(opensKit ? [toKeyEvent('escrow.kit-key', { key })] : []),
    ];
    const details = { key, title, as, by, sheets: this.layout, alongside };
    // In the other order, an interruption would leave sheets that open nothing.
    await activate?.();
    const format = isAgeIdentity(secret) ? 'age' : isPlainKey(secret) ? 'passphrase' : 'raw';
    return people.length === 1
      ? enrollWholeKey(host, details, { format, bytes: secret })
      : enrollFromShares(host, details, {
          set: this.#shareSet(),
          total: people.length,
          method: this.#method(),
        });
  }

  /** Null lets the child process decide. It uses scrypt, because a user-chosen key may have low entropy. */
  #method(): 'sha256' | null {
    return this.chosen.made !== null || isAgeIdentity(this.chosen.secret) ? 'sha256' : null;
  }

  #shareSet(): ShareSet {
    const shares = this.#sheets.map(({ tables }, at) => ({
      label: `sheet ${at + 1}`,
      bytes: Buffer.from(tables.map(({ code }) => code).join('\n')),
    }));
    return { scheme: 'ssss', threshold: this.plan.threshold, shares };
  }

  #release(to: SheetTarget, place: string | null, only?: number): SheetContent[] {
    const numbers = this.#sheets.map((_, at) => at + 1).filter((number) => (only ?? number) === number);
    const { by, organisation } = this.plan;
    const printing = { key: this.chosen.key, sheets: numbers, to, place, by, organisation: organisation ?? undefined };
    this.#host.journal.append(toKeyEvent('escrow.printing', printing));
    return this.#sheets.filter((_, at) => numbers.includes(at + 1));
  }
}

function layoutOf(secret: SheetSecret): SheetLayout {
  const linesOf = (bytes: Buffer | null): number => Math.ceil((2 * (bytes?.length ?? 0)) / KEY_LINE_DIGITS);
  if ('key' in secret) return { share_lines: 0, key_lines: linesOf(secret.key), wrapped_sha256: null };
  const { share, wrapped } = secret;
  return {
    share_lines: Math.ceil(share.length / SHARE_LINE_DIGITS),
    key_lines: linesOf(wrapped),
    wrapped_sha256: wrapped === null ? null : createHash('sha256').update(wrapped).digest('hex'),
  };
}

/** Renders a share sheet with fictional names and digits. */
export function sampleSheetHtml(now: number): string {
  const facts = {
    id: 'sample',
    title: 'Sample backups',
    organisation: 'Sample only, not a real key',
    printedAt: now,
    threshold: 2,
    people: ['Ada Sample', 'Ben Sample', 'Cleo Sample'],
    isReplacement: false,
    restore: describeStockRestore({ at: '/mnt/backups' }, null, 'passphrase'),
  };
  const share = createHash('sha512')
    .update('sample')
    .digest('hex')
    .slice(0, 4 * SHARE_LINE_DIGITS);
  return sheetsAsHtml([sheetContent(facts, 1, { share, wrapped: null })]);
}

/** @throws EngineError `usage` if `threshold` of `total` shares is not a possible split */
export function requireThreshold(threshold: number, total: number): void {
  if (total === 1 ? threshold !== 1 : threshold < 2 || threshold > total)
    throw new EngineError('usage', `Invalid threshold: ${threshold} of ${total} shares.`, {
      hint: 'Use a threshold between 2 and the number of custodians. For a single sealed copy, specify one custodian.',
    });
}
