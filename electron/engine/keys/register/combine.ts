/** Reconstructs the key to a file in an emergency. The intent is journaled before anything is written. */
import { capitalize } from '../../../contract/wording.ts';
import { existsSync } from 'node:fs';
import { EngineError } from '../../../contract/errors.ts';
import type { KeyTestVerdict, ShareScheme, ShareCommitment } from '../../../contract/recovery-keys.ts';
import { combineToFile, verifyShares } from '../quorum/ask-quorum.ts';
import type { ShareInput, ShareSet } from '../quorum/quorum.ts';
import { newVerificationId } from './enroll.ts';
import { type RegisteredKey, type KeyVersion, currentGeneration } from './register-state.ts';
import { toKeyEvent, requireKey, requireKeyVersion, type KeyRegisterHost } from './register.ts';
import { knownCommitments, toShareCommitments, toShareSet } from './verify.ts';
import type { KnownCommitment } from './verified-shares.ts';

export interface CombineRequest {
  scheme: ShareScheme;
  shares: readonly ShareInput[];
  /** Defaults to the enrolled key that the shares belong to, if any. */
  key?: string | undefined;
  version?: number | undefined;
  /** Threshold for a key that is not enrolled. Defaults to the number of shares provided. */
  threshold: number | null;
  diffusion?: boolean | undefined;
  passphrase?: Uint8Array | undefined;
  out: string; // An absolute path that must not exist.
  by: string;
}

export interface CombinedKey {
  id: string;
  key: string | null;
  version: number | null;
  path: string;
  bytes: number;
  /**
   * How the key was verified. `commitment`: it matches the enrolled key. `scheme`: the scheme's own integrity check
   * passed. `nothing`: it is unverified and may be wrong.
   */
  proven: 'commitment' | 'scheme' | 'nothing';
  detail: string;
  /** Labels of the shares that were skipped because they do not match the enrolled ones. */
  leftOut: string[];
}

/**
 * @throws EngineError `refused` if a share is unreadable or the file exists, `bad` if the shares do not reconstruct the
 * enrolled key, or `not-found` if the key is not enrolled
 */
export async function combineKeyToFile(host: KeyRegisterHost, request: CombineRequest): Promise<CombinedKey> {
  if (existsSync(request.out))
    throw new EngineError('refused', `${request.out} already exists and will not be overwritten with the key.`, {
      hint: 'Specify a different file with --output.',
    });
  const found = await ownerOf(host, request);
  const id = newVerificationId(host.clock.now());
  const { key, version } = found;
  host.journal.append(
    toKeyEvent('escrow.combining', {
      id,
      key: key?.key ?? null,
      version: version?.version ?? null,
      scheme: request.scheme,
      shares: found.shares.length,
      out: request.out,
      by: request.by,
      proven_by: version === null ? 'nothing' : 'commitment',
    }),
  );
  const ended = (ok: boolean, detail: string, bytes: number): void =>
    void host.journal.append(toKeyEvent('escrow.combined', { id, ok, detail: detail.slice(0, 500), bytes }));
  try {
    const { verdict, written } = await combineToFile(
      setOf(request, version, found.shares),
      {
        keyCommitment: version === null ? null : currentGeneration(version).enrolled.commitment,
        shareCommitments: found.commitments ?? [],
      },
      { path: request.out, acceptUnproven: version === null },
      { nodePath: host.nodePath },
    );
    if (written === null) throw notWritten(verdict, key, request);
    ended(true, verdict.detail, written.bytes);
    return {
      id,
      key: key?.key ?? null,
      version: version?.version ?? null,
      ...written,
      proven: verifiedBy(verdict),
      detail: verdict.detail,
      leftOut: found.leftOut,
    };
  } catch (thrown) {
    if (thrown instanceof EngineError) ended(false, thrown.message, 0);
    throw thrown;
  }
}

function verifiedBy({ key }: KeyTestVerdict): CombinedKey['proven'] {
  return key.state === 'match' ? 'commitment' : key.state === 'self-proven' ? 'scheme' : 'nothing';
}

function notWritten(
  verdict: KeyTestVerdict,
  key: RegisteredKey | null,
  { scheme, shares, threshold }: CombineRequest,
): EngineError {
  if (scheme === 'vault' && shares.length === 1 && threshold === null)
    return new EngineError('bad', `${capitalize(verdict.detail)}.`, {
      hint: 'Nothing was written. If HashiCorp Vault was initialised with a single share (-key-shares=1), add --threshold 1.',
    });
  const faulty = verdict.shares.find(({ fault }) => fault !== null);
  const hint =
    key === null
      ? 'Nothing was written. Verify each share with "blackstart keys verify-share".'
      : `Nothing was written. To find the bad share, run: blackstart keys verify --key ${key.key}`;
  return new EngineError(faulty === undefined ? 'bad' : 'refused', `${capitalize(verdict.detail)}.`, { hint });
}

function setOf(request: CombineRequest, version: KeyVersion | null, shares: readonly ShareInput[]): ShareSet {
  if (version !== null) return toShareSet(version, shares, request.passphrase);
  const { scheme, threshold, diffusion, passphrase } = request;
  return { scheme, shares, threshold, diffusion, passphrase };
}

interface Owner {
  key: RegisteredKey | null;
  version: KeyVersion | null;
  shares: readonly ShareInput[];
  /** Those that the shares match. They give each typed sheet its number. */
  commitments?: ShareCommitment[];
  leftOut: string[];
}

/** Finds the enrolled key that the shares belong to, and drops the shares that do not match it. */
async function ownerOf(host: KeyRegisterHost, request: CombineRequest): Promise<Owner> {
  const registerState = host.registerState();
  if (request.key !== undefined) return matching(host, request, requireKey(registerState, request.key));
  for (const key of registerState.keys.values()) {
    const owner = await matching(host, request, key);
    if (owner.version !== null && owner.shares.length > 0) return owner;
  }
  return { key: null, version: null, shares: request.shares, leftOut: [] };
}

async function matching(host: KeyRegisterHost, request: CombineRequest, key: RegisteredKey): Promise<Owner> {
  const known = knownCommitments(key, request.scheme);
  const named = request.key !== undefined;
  if (known.length === 0) {
    if (named)
      throw new EngineError('refused', `Key ${key.key} has no ${request.scheme} shares.`, {
        hint: 'Use the scheme that the key was enrolled with.',
      });
    return { key, version: null, shares: [], leftOut: [] };
  }
  const version = requireKeyVersion(key, request.version);
  const threshold = currentGeneration(version).enrolled.threshold === 1 ? 1 : request.threshold;
  const verdicts = await verifyShares(
    setOf({ ...request, threshold }, null, request.shares),
    toShareCommitments(known, version),
    {
      nodePath: host.nodePath,
    },
  );
  const faulty = verdicts.find(({ fault, matched }) => fault !== null && matched === null);
  if (faulty?.fault != null)
    throw new EngineError(
      'refused',
      `Cannot use share “${request.shares[faulty.index]?.label ?? ''}”: ${faulty.fault.detail}.`,
      { hint: 'Nothing was written. Correct or omit this share.' },
    );
  const hits = verdicts.map(({ matched }) => (matched === null ? undefined : known[matched]));
  const versionNumber =
    request.version ??
    mostFrequent(hits.flatMap((hit) => hit?.version ?? [])) ??
    (named ? requireKeyVersion(key, undefined).version : null);
  if (versionNumber === null) return { key, version: null, shares: [], leftOut: [] };
  return pick(request, key, requireKeyVersion(key, versionNumber), hits);
}

/** Generations cannot be mixed, so pick the generation with the most shares. */
function pick(
  request: CombineRequest,
  key: RegisteredKey,
  version: KeyVersion,
  hits: readonly (KnownCommitment | undefined)[],
): Owner {
  const generations = hits.flatMap((hit) => (hit?.version === version.version ? [hit.generation] : []));
  const best = mostFrequent(generations);
  const fits = request.shares.map(
    (_, index) => hits[index]?.version === version.version && hits[index]?.generation === best,
  );
  const shares = request.shares.filter((_, index) => fits[index]);
  const leftOut = request.shares.filter((_, index) => !fits[index]).map(({ label }) => label);
  const { threshold } = currentGeneration(version).enrolled;
  if (shares.length < threshold) {
    throw new EngineError(
      'bad',
      `Not enough shares: ${threshold} are required, but only ${shares.length} of the ${request.shares.length} provided belong to ${key.key} version ${version.version}.`,
      { hint: `Shares that do not match: ${leftOut.join(', ') || 'none'}. Nothing was written.` },
    );
  }
  const commitments = hits.filter((_, index) => fits[index]).flatMap((hit) => hit?.commitment ?? []);
  return { key, version, shares, commitments, leftOut };
}

/** Ties go to the higher number. */
function mostFrequent(numbers: readonly number[]): number | undefined {
  const count = (number: number): number => numbers.filter((one) => one === number).length;
  return [...new Set(numbers)].sort((a, b) => count(b) - count(a) || b - a)[0];
}
