/** Raises alarms for shares that an outsider may know: lost shares, and those of custodians who have left. */
import type { EscrowAlarm } from '../../../contract/escrow-register.ts';
import { capitalize, joinWithAnd, pluralize } from '../../../contract/wording.ts';
import { backupSetsOf, isFresh } from './coverage-matrix.ts';
import {
  type EscrowRegisterState,
  type KeyVersion,
  type RegisteredKey,
  type RegisteredShare,
  type ShareGeneration,
  currentGeneration,
  currentVersion,
  isOutstanding,
} from './register-state.ts';

interface Response {
  severity: EscrowAlarm['severity'];
  advice: string;
}

export function exposureAlarms(register: EscrowRegisterState, key: RegisteredKey, now: number): EscrowAlarm[] {
  return key.versions.toReversed().flatMap((version) =>
    version.generations.flatMap((generation) => {
      const existing = [...generation.shares.values()].filter(({ destroyed }) => destroyed === null);
      const lost = existing.filter(({ lostAt }) => lostAt !== undefined);
      const left = existing.filter((share) => formerHolder(register, share) !== undefined);
      const isQuorum = new Set([...lost, ...left]).size >= generation.enrolled.threshold;
      const response = isQuorum ? respondToQuorum(key, version, now) : respondToShares(key, version, generation);
      if (response === null) return [];
      const alarm = (kind: EscrowAlarm['kind'], what: string): EscrowAlarm => ({
        kind,
        severity: response.severity,
        version: version.version,
        set: null,
        words: `${what}: ${response.advice}`,
      });
      const of = `of version ${version.version}${generation.supersededAt === null ? '' : `, generation ${generation.generation}`}`;
      const names = [...new Set(left.flatMap((share) => formerHolder(register, share) ?? []))].join(', ');
      const held = pluralize(left.length, 'share', 'shares');
      const slots = capitalize(joinWithAnd(lost.map(({ slot }) => slot)));
      return [
        ...(left.length === 0 ? [] : [alarm('custodian-left', `${names} left while holding ${held} ${of}`)]),
        ...(lost.length === 0 ? [] : [alarm('share-lost', `${slots} ${of} ${lost.length === 1 ? 'is' : 'are'} lost`)]),
      ];
    }),
  );
}

function formerHolder({ revoked }: EscrowRegisterState, { custody, knownTo }: RegisteredShare): string | undefined {
  return custody !== null && revoked.has(custody.custodian) ? custody.custodian : knownTo;
}

/** A re-split makes fewer old shares than the threshold useless. */
function respondToShares(key: RegisteredKey, version: KeyVersion, generation: ShareGeneration): Response | null {
  if (version.retired !== null || generation.supersededAt !== null) return null;
  const isCurrent = currentVersion(key) === version;
  return {
    severity: 'warning',
    advice: isCurrent ? 're-split the key' : 'retire this version once no backup needs it',
  };
}

function hasEnoughShares(version: KeyVersion): boolean {
  const { shares, enrolled } = currentGeneration(version);
  return [...shares.values()].filter(isOutstanding).length >= enrolled.threshold;
}

/** A rotation does not revoke the old key, because a repository can accept several passwords. */
function respondToQuorum(key: RegisteredKey, version: KeyVersion, now: number): Response | null {
  const rotatedAt = key.versions.find((one) => one.version > version.version)?.since;
  const removeAndTest = `Remove it from the repository or the backup job, then test it again with “keys verify --key-version ${version.version} --backups”`;
  const decrypted = backupSetsOf(key).flatMap(({ id, title }) => {
    const tried = version.tried.get(id)?.get('newest');
    return tried?.opens === true ? { at: tried.at, title } : [];
  });
  const confirmed = decrypted.find(({ at }) => rotatedAt !== undefined && at >= rotatedAt && isFresh(at, version, now));
  if (confirmed !== undefined)
    return {
      severity: 'bad',
      advice: `on ${confirmed.at.slice(0, 10)}, this exposed key still decrypted the latest backup of “${confirmed.title}”. ${removeAndTest}`,
    };
  if (version.retired !== null) {
    const [last] = decrypted;
    // Without enough shares, no test could clear the warning.
    if (last === undefined || !hasEnoughShares(version)) return null;
    return {
      severity: 'warning',
      advice: `this exposed key decrypted the latest backup of “${last.title}” when it was last tested, on ${last.at.slice(0, 10)}. Retiring it does not revoke it. ${removeAndTest}`,
    };
  }
  return currentVersion(key) === version
    ? {
        severity: 'bad',
        advice: 'rotate the key, because the shares outside your control are enough to reconstruct it',
      }
    : {
        severity: 'warning',
        advice:
          'remove this exposed key from every repository and backup job, and test that it no longer decrypts the latest backup. Retire it once no backup needs it',
      };
}
