/** Puts a key into escrow, whether it is held whole or in shares. */
import { EngineError } from '../../../contract/errors.ts';
import { KeyFormat, ShareScheme, type EscrowFormat } from '../../../contract/escrow.ts';
import type { ShareInput } from '../../escrow/quorum/quorum.ts';
import { setCustody } from '../../escrow/register/custodians.ts';
import {
  enrollFromShares,
  enrollKmsKey,
  enrollWholeKey,
  type EnrolmentDetails,
  type EnrolmentResult,
} from '../../escrow/register/enroll.ts';
import type { EscrowRegisterHost } from '../../escrow/register/register.ts';

export interface EnrolmentRequest extends EnrolmentDetails {
  scheme: EscrowFormat;
  /** Of a whole key, its one file. */
  shares: readonly ShareInput[];
  passphrase?: Uint8Array | undefined;
  threshold?: number | undefined;
  /** Default: as many as are given. */
  total?: number | undefined;
  diffusion: boolean;
  /** The key has 128 random bits or more, so a fast hash is safe. */
  generated?: boolean | undefined;
  kms?: Parameters<typeof enrollKmsKey>[3];
  custodians?: readonly [label: string, custodian: string][] | undefined;
}

/** The shares and the passphrase are overwritten in any case. */
export async function enrollEscrowKey(host: EscrowRegisterHost, request: EnrolmentRequest): Promise<EnrolmentResult> {
  try {
    const enrolled = await enrollByScheme(host, request);
    const { key, version, shares } = enrolled;
    for (const [label, custodian] of request.custodians ?? [])
      for (const { x } of shares.length === 0 ? [{ x: 1 }] : shares.filter(({ file }) => file === label))
        setCustody(host, { key, version, x }, { custodian }, request.by);
    return enrolled;
  } finally {
    for (const { bytes } of request.shares) bytes.fill(0);
    request.passphrase?.fill(0);
  }
}

async function enrollByScheme(host: EscrowRegisterHost, request: EnrolmentRequest): Promise<EnrolmentResult> {
  const { scheme, shares, passphrase, threshold = null, total = shares.length, diffusion, generated, kms } = request;
  const split = ShareScheme.safeParse(scheme).data;
  if (split !== undefined) {
    const set = { scheme: split, shares, threshold, diffusion, passphrase };
    return enrollFromShares(host, request, { set, total, method: generated === true ? 'sha256' : null });
  }
  const [file] = shares;
  if (file === undefined || shares.length > 1)
    throw new EngineError('usage', `A key held as ${scheme} is one file; ${shares.length} were given.`, {
      hint: 'Choose the file of the key.',
    });
  if (scheme !== 'kms-wrapped')
    return enrollWholeKey(host, request, { format: KeyFormat.parse(scheme), bytes: file.bytes, passphrase });
  if (kms !== undefined) return enrollKmsKey(host, request, file.bytes, kms);
  throw new EngineError('refused', `A key held as ${scheme} can only be enrolled on the command line.`, {
    hint: 'For help, run: blackstart escrow enroll --help',
  });
}
