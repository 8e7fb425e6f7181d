/** Records custody, absences, revocations, share destruction and other user-reported facts about recovery keys. */
import { EngineError } from '../../../contract/errors.ts';
import { type Custody, Custody as CustodySchema, NO_CUSTODY } from '../../../contract/key-register.ts';
import { Day } from '../../../contract/scalars.ts';
import { ShareLostEvent } from './events.ts';
import {
  type KeyVersion,
  type ShareGeneration,
  type RegisteredShare,
  type KeyRegisterState,
  currentGeneration,
  isOutstanding,
  nameShares,
  isRevoked,
} from './register-state.ts';
import { toKeyEvent, requireKey, requireKeyVersion, type KeyRegisterHost } from './register.ts';

/** A partial update of a share's custody. Omitted fields are unchanged. */
export type CustodyChange = { [K in keyof Custody]?: Custody[K] | undefined };

export interface ShareReference {
  key: string;
  version?: number | undefined;
  x: number;
}

/**
 * @throws EngineError `not-found` if the current generation has no such share, or `usage` if the custodian name is
 * missing
 */
export function setCustody(
  host: KeyRegisterHost,
  { key, version, x }: ShareReference,
  change: CustodyChange,
  by: string,
): Custody {
  const found = requireKeyVersion(requireKey(host.registerState(), key), version);
  const generation = currentGeneration(found);
  const before = shareOf(generation, x).custody;
  const isOther = change.custodian !== undefined && change.custodian !== before?.custodian;
  const given = Object.fromEntries(Object.entries(change).filter(([, value]) => value !== undefined));
  const read = CustodySchema.safeParse({
    ...(isOther
      ? { ...NO_CUSTODY, place: before?.place ?? null, bag: before?.bag ?? null, seal: before?.seal ?? null }
      : (before ?? NO_CUSTODY)),
    ...given,
  });
  if (!read.success)
    throw new EngineError(
      'usage',
      change.custodian === undefined && before === null
        ? `Share ${x} has no custodian yet, so a name is required.`
        : `Invalid custody details: ${read.error.issues[0]?.path.join('.') ?? ''} ${read.error.issues[0]?.message ?? ''}.`,
      { hint: 'Specify the custodian with --name.' },
    );
  host.journal.append(
    toKeyEvent('escrow.custody', {
      key,
      version: found.version,
      generation: generation.generation,
      x,
      custody: read.data,
      by,
    }),
  );
  return read.data;
}

function shareOf(generation: ShareGeneration, x: number): RegisteredShare {
  const found = generation.shares.get(x);
  if (found !== undefined) return found;
  throw new EngineError('not-found', `Share ${x} is not one of ${nameShares(generation)}.`, {
    hint: `Available shares: ${[...generation.shares.keys()].sort((a, b) => a - b).join(', ')}.`,
  });
}

/** @param until the last day of absence, or null for an open-ended absence */
export function setCustodianAway(
  host: KeyRegisterHost,
  custodian: string,
  { away, until, by }: { away: boolean; until: string | null; by: string },
): void {
  requireCustodian(host.registerState(), custodian);
  if (until !== null && !Day.safeParse(until).success)
    throw new EngineError('usage', `Invalid date "${until}".`, {
      hint: 'Use the format YYYY-MM-DD, for example 2026-04-25.',
    });
  host.journal.append(toKeyEvent('escrow.away', { custodian, away, until, by }));
}

/**
 * The custodian's shares stop counting towards the quorum. They must still be destroyed, and the key must be re-split.
 */
export function revokeCustodian(
  host: KeyRegisterHost,
  custodian: string,
  reason: string,
  by: string,
): { key: string; version: number; x: number }[] {
  requireCustodian(host.registerState(), custodian);
  host.journal.append(toKeyEvent('escrow.custodian-revoked', { custodian, reason, by }));
  return sharesOfCustodian(host.registerState(), custodian);
}

/** @throws EngineError `not-found` unless the custodian is revoked */
export function reinstateCustodian(host: KeyRegisterHost, custodian: string, reason: string, by: string): void {
  if (!isRevoked(host.registerState(), custodian))
    throw new EngineError('not-found', `No custodian "${custodian}" is revoked.`, {
      hint: 'Spell the name as "blackstart keys status" shows it.',
    });
  host.journal.append(toKeyEvent('escrow.custodian-reinstated', { custodian, reason, by }));
}

/**
 * The share stops counting towards the quorum, and is treated as known to an outsider.
 * @throws EngineError `not-found`, or `refused` if the share is already recorded as lost or destroyed
 */
export function recordShareLost(
  host: KeyRegisterHost,
  { key, version, generation, x }: ShareReference & { generation?: number | undefined },
  said: { reason: string; by: string },
): { version: number; generation: number } {
  const found = requireKeyVersion(requireKey(host.registerState(), key), version);
  const shares = generation === undefined ? currentGeneration(found) : requireGeneration(key, found, generation);
  const share = shareOf(shares, x);
  if (!isOutstanding(share))
    throw new EngineError(
      'refused',
      `Share ${x} of ${key} is already recorded as ${share.destroyed === null ? 'lost' : 'destroyed'}.`,
      { hint: 'Check the share number. For a share from before a re-split, add --generation.' },
    );
  if (!ShareLostEvent.shape.reason.safeParse(said.reason).success)
    throw new EngineError('usage', 'The reason is too long.', { hint: 'Use at most 500 characters.' });
  const place = { version: found.version, generation: shares.generation };
  host.journal.append(toKeyEvent('escrow.lost', { key, ...place, x, ...said }));
  return place;
}

function requireGeneration(key: string, { version, generations }: KeyVersion, generation: number): ShareGeneration {
  const found = generations.find((one) => one.generation === generation);
  if (found !== undefined) return found;
  throw new EngineError('not-found', `Version ${version} of ${key} has no shares for --generation ${generation}.`, {
    hint: `Use ${generations.map((one) => `${one.generation} for ${nameShares(one)}`).join(', ')}.`,
  });
}

export function sharesOfCustodian(
  register: KeyRegisterState,
  custodian: string,
): { key: string; version: number; x: number }[] {
  return [...register.keys.values()].flatMap(({ key, versions }) =>
    versions
      .filter(({ retired }) => retired === null)
      .flatMap((version) =>
        [...currentGeneration(version).shares.values()]
          .filter(({ custody }) => custody?.custodian === custodian)
          .map(({ x }) => ({ key, version: version.version, x })),
      ),
  );
}

function requireCustodian(register: KeyRegisterState, custodian: string): void {
  const known = [
    ...new Set(
      [...register.keys.values()].flatMap(({ versions }) =>
        versions.flatMap(({ generations }) =>
          generations.flatMap(({ shares }) => [...shares.values()].flatMap(({ custody }) => custody?.custodian ?? [])),
        ),
      ),
    ),
  ];
  if (!known.includes(custodian))
    throw new EngineError('not-found', `Custodian "${custodian}" not found.`, {
      hint:
        known.length === 0
          ? 'To assign a custodian, run: blackstart keys custodian set'
          : `Custodians: ${known.sort().join(', ')}.`,
    });
}

/**
 * Records superseded shares as destroyed. Current shares qualify only after the version is retired or the key is
 * re-split.
 */
export function recordSharesDestroyed(
  host: KeyRegisterHost,
  {
    key,
    version,
    generation,
    shares,
  }: { key: string; version?: number | undefined; generation: number; shares: readonly number[] },
  proof: { how: string; by: string; witness: string | null },
): void {
  const found = requireKeyVersion(requireKey(host.registerState(), key), version);
  const old = requireGeneration(key, found, generation);
  if (old.supersededAt === null && found.retired === null)
    throw new EngineError(
      'refused',
      `These are the current shares of ${key} version ${found.version}, which are still in use. Destroying them would make the key unrecoverable.`,
      {
        hint: 'For shares of an earlier version, add --key-version. Otherwise, re-split the key or retire the version first.',
      },
    );
  for (const x of shares) shareOf(old, x);
  host.journal.append(
    toKeyEvent('escrow.destroyed', { key, version: found.version, generation, shares: [...shares], ...proof }),
  );
}

/** @throws EngineError `refused` if the version is already retired */
export function retireKeyVersion(
  host: KeyRegisterHost,
  key: string,
  version: number,
  reason: string,
  by: string,
): void {
  const found = requireKeyVersion(requireKey(host.registerState(), key), version);
  if (found.retired !== null)
    throw new EngineError('refused', `Version ${version} of ${key} was already retired at ${found.retired.at}.`, {
      hint: 'Choose a version that is still in use.',
    });
  host.journal.append(toKeyEvent('escrow.retired', { key, version, reason, by }));
}

/** Records the key ID, recipient or fingerprint found in the latest backup of a set. */
export function recordKeyFingerprint(
  host: KeyRegisterHost,
  key: string,
  set: string,
  fingerprint: string,
  by: string,
): void {
  requireKey(host.registerState(), key);
  host.journal.append(toKeyEvent('escrow.fingerprint', { key, set, fingerprint, by }));
}

/** @param folder an absolute path, or null to clear the setting */
export function setShareFolder(host: KeyRegisterHost, key: string, folder: string | null, by: string): void {
  requireKey(host.registerState(), key);
  host.journal.append(toKeyEvent('escrow.place', { key, folder, by }));
}
