/** Raises alarms for shares that an outsider may know: lost shares, and those of custodians who have left. */
import type { KeyAlarm } from '../../../contract/key-register.ts';
import { capitalize, joinWithAnd, pluralize } from '../../../contract/wording.ts';
import { backupSetsOf, isFresh } from './coverage-matrix.ts';
import {
  type KeyRegisterState,
  type KeyVersion,
  type RegisteredKey,
  type RegisteredShare,
  type ShareGeneration,
  currentGeneration,
  currentVersion,
  isOutstanding,
  isRevoked,
  nameShares,
} from './register-state.ts';

interface Response extends Pick<KeyAlarm, 'severity' | 'remedy'> {
  advice: string;
}

export function exposureAlarms(register: KeyRegisterState, key: RegisteredKey, now: number): KeyAlarm[] {
  return key.versions.toReversed().flatMap((version) =>
    version.generations.flatMap((generation) => {
      const exposed = listExposedShares(register, generation);
      const isQuorum = exposed.length >= generation.enrolled.threshold;
      const response = isQuorum ? respondToQuorum(key, version, now) : respondToShares(key, version, generation);
      if (response === null) return [];
      const { severity, remedy, advice } = response;
      const conclusion = `At present, ${countExposedShares(exposed.length, generation)}: ${advice}`;
      const of = `of version ${version.version}${generation.supersededAt === null ? '' : ` (${nameShares(generation)})`}`;
      // One conclusion covers both causes, so only the first alarm states it.
      return listCauses(register, exposed, of).map(({ kind, words }, index): KeyAlarm => {
        const alarm = { kind, severity, version: version.version, set: null, words };
        return index > 0 ? alarm : { ...alarm, words: `${words}. ${conclusion}`, ...(remedy && { remedy }) };
      });
    }),
  );
}

export function listExposedShares(register: KeyRegisterState, { shares }: ShareGeneration): RegisteredShare[] {
  return [...shares.values()].filter(
    (share) => share.destroyed === null && (share.lostAt !== undefined || formerHolder(register, share) !== undefined),
  );
}

/** Returns the end of a sentence, without its full stop. */
export function countExposedShares(count: number, { enrolled: { threshold, total } }: ShareGeneration): string {
  if (total === 1) return 'the key is outside your control';
  const outside = `${count} of ${total} shares ${count === 1 ? 'is' : 'are'} outside your control`;
  return count < threshold
    ? `${outside}, ${threshold - count} short of the ${threshold} that reconstruct the key`
    : `${outside}, and ${threshold} reconstruct the key, so a re-split does not help`;
}

function listCauses(
  register: KeyRegisterState,
  exposed: readonly RegisteredShare[],
  of: string,
): Pick<KeyAlarm, 'kind' | 'words'>[] {
  const holders = exposed.flatMap((share) => formerHolder(register, share) ?? []);
  const lost = exposed.filter(({ lostAt }) => lostAt !== undefined).map(({ slot }) => slot);
  const causes: Pick<KeyAlarm, 'kind' | 'words'>[] = [];
  if (holders.length > 0) {
    const held = pluralize(holders.length, 'share', 'shares');
    causes.push({
      kind: 'custodian-left',
      words: `${joinWithAnd([...new Set(holders)])} left while holding ${held} ${of}`,
    });
  }
  if (lost.length > 0)
    causes.push({
      kind: 'share-lost',
      words: `${capitalize(joinWithAnd(lost))} ${of} ${lost.length === 1 ? 'is' : 'are'} lost`,
    });
  return causes;
}

function formerHolder(register: KeyRegisterState, { custody, knownTo }: RegisteredShare): string | undefined {
  return custody !== null && isRevoked(register, custody.custodian) ? custody.custodian : knownTo;
}

/** A re-split makes fewer old shares than the threshold useless. */
function respondToShares(key: RegisteredKey, version: KeyVersion, generation: ShareGeneration): Response | null {
  if (version.retired !== null || generation.supersededAt !== null) return null;
  return currentVersion(key) === version
    ? {
        severity: 'warning',
        remedy: 'reshare',
        advice: 're-split the key, then destroy the old shares that you still have',
      }
    : { severity: 'warning', advice: 'retire this version once no backup needs it' };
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
  const secrets = 'If a copy is missing too, rotate all the secrets in it';
  if (key.opensKit)
    return currentVersion(key) === version
      ? {
          severity: 'bad',
          remedy: 'rotate',
          advice: `rotate the key, because they open every copy of the recovery kit. ${secrets}`,
        }
      : {
          severity: 'warning',
          advice: `they open the kits from before the rotation. Update or erase each copy, and then retire this version. ${secrets}`,
        };
  return currentVersion(key) === version
    ? {
        severity: 'bad',
        remedy: 'rotate',
        advice: 'replace it with a new key (rotate it), then remove the old key from every repository and backup job',
      }
    : {
        severity: 'warning',
        advice:
          'remove this exposed key from every repository and backup job, and test that it no longer decrypts the latest backup. Retire it once no backup needs it',
      };
}
