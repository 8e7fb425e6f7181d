/**
 * Reads back printed share sheets, recording each as a separate verification. Matching shares stay in memory for the
 * backup test.
 */
import { createHash } from 'node:crypto';
import { EngineError } from '../../../contract/errors.ts';
import type { ShareResult, VerificationRecord } from '../../../contract/key-register.ts';
import type { SheetLayout, SheetProgress } from '../../../contract/share-sheets.ts';
import { KEY_LINE_DIGITS, SHARE_LINE_DIGITS } from '../../../contract/sheet-lines.ts';
import { toSentence } from '../../../contract/wording.ts';
import type { ShareInput } from '../quorum/quorum.ts';
import { isShareFault } from '../share/share.ts';
import { readUnnumberedSheet } from '../sheet/read-sheet.ts';
import { inspectNetwork } from './network.ts';
import { type ShareGeneration, currentGeneration, currentVersion } from './register-state.ts';
import { type KeyRegisterHost, requireKey } from './register.ts';
import { sheetProgress } from './sheet-progress.ts';
import { verifyKey, wholeKeyResult } from './verify.ts';

export interface SheetReading {
  /** Null if the sheet does not belong to this key. */
  x: number | null;
  result: ShareResult;
  detail: string;
}

export class SheetReadBack {
  readonly key: string;
  readonly #host: KeyRegisterHost;
  readonly #by: string | null;
  readonly #held = new Map<number, ShareInput>();

  /**
   * @param by the operator's name, if known
   * @throws EngineError `not-found`, or `refused` if the shares were not created by Blackstart
   */
  constructor(host: KeyRegisterHost, key: string, by: string | null = null) {
    this.#by = by;
    this.#host = host;
    this.key = key;
    this.progress();
  }

  get generation(): ShareGeneration {
    return currentGeneration(currentVersion(requireKey(this.#host.registerState(), this.key)));
  }

  /** Numbers of the sheets currently held in memory. */
  get held(): number[] {
    return [...this.#held.keys()];
  }

  /** Number of additional sheets required to reconstruct the key. */
  get needed(): number {
    return Math.max(0, this.generation.enrolled.threshold - this.#held.size);
  }

  progress(): SheetProgress {
    const progress = sheetProgress(this.generation);
    if (progress !== undefined) return progress;
    throw new EngineError(
      'refused',
      `Blackstart did not print share sheets for ${this.key}, so there is nothing to read back.`,
      {
        hint: `To verify the shares, run: blackstart keys verify --key ${this.key}`,
      },
    );
  }

  /**
   * Zeroes `bytes`.
   * @throws EngineError `refused` for a typo or missing lines; such attempts are not recorded
   */
  async read({ label, bytes }: ShareInput): Promise<SheetReading> {
    try {
      const { layout } = this.progress();
      const wrapped = requireWholeSheet({ label, bytes }, layout);
      if (wrapped !== null && createHash('sha256').update(wrapped).digest('hex') !== layout.wrapped_sha256)
        return {
          x: null,
          result: 'no-match',
          detail: 'The wrapped key on this sheet does not match the enrolled one.',
        };
      const isSealed = layout.share_lines === 0;
      const brought = isSealed ? { whole: bytes } : { shares: [{ label, bytes }] };
      const { record } = await verifyKey(this.#host, { ...this.#request(), brought, sharesOnly: !isSealed });
      const { x, result, detail } = record.shares[0] ?? { x: 1, ...wholeKeyResult(record.quorum) };
      if (x !== null && result === 'match') {
        this.#held.get(x)?.bytes.fill(0);
        this.#held.set(x, { label, bytes: Buffer.from(bytes) });
      }
      return { x, result, detail: toSentence(detail) };
    } finally {
      bytes.fill(0);
    }
  }

  /** Reconstructs the key using only the sheets that were read back, and tests it against the backups. */
  async prove(): Promise<VerificationRecord> {
    const shares = [...this.#held.values()];
    const [first] = shares;
    if (first === undefined || this.needed > 0)
      throw new EngineError('refused', 'Not enough share sheets were read to reconstruct the key.', {
        hint: `Read back ${this.needed} more.`,
      });
    const brought = this.progress().layout.share_lines === 0 ? { whole: first.bytes } : { shares };
    const network = inspectNetwork(this.#host.clock.now());
    // No kit has been packed with new sheets yet.
    const backups = !requireKey(this.#host.registerState(), this.key).opensKit;
    return (await verifyKey(this.#host, { ...this.#request(), brought, network, backups })).record;
  }

  forget(): void {
    for (const { bytes } of this.#held.values()) bytes.fill(0);
    this.#held.clear();
  }

  #request() {
    const { version } = this.generation.enrolled;
    return { key: this.key, version, trials: [], purpose: 'routine', operator: this.#by, network: null } as const;
  }
}

/** Verifies and records one sheet. Zeroes it, and keeps no copy. */
export async function verifySheet(host: KeyRegisterHost, key: string, sheet: ShareInput): Promise<SheetReading> {
  const readBack = new SheetReadBack(host, key);
  return readBack.read(sheet).finally(() => readBack.forget());
}

/** Requires every line, so that any misprint is caught now. Returns the wrapped key. */
function requireWholeSheet({ label, bytes }: ShareInput, layout: SheetLayout): Buffer | null {
  const refuse = (detail: string): never => {
    throw new EngineError('refused', `Cannot read back "${label}": ${detail}.`, {
      hint: 'Type the sheet again, or take a new photo that shows all its QR codes.',
    });
  };
  const sheet = readUnnumberedSheet(bytes);
  if (sheet !== null && isShareFault(sheet)) return refuse(sheet.detail);
  const isSealed = layout.share_lines === 0;
  const lines = Math.ceil((2 * ((isSealed ? sheet?.key : sheet?.wrapped)?.length ?? 0)) / KEY_LINE_DIGITS);
  if (lines < layout.key_lines) refuse(`line ${isSealed ? 'K' : 'W'}${lines + 1} is missing`);
  const shareLines = Math.ceil((sheet?.share?.replace(/^\d+-/u, '').length ?? Infinity) / SHARE_LINE_DIGITS);
  if (shareLines < layout.share_lines) refuse(`line ${shareLines + 1} is missing`);
  return sheet?.wrapped ?? null;
}
