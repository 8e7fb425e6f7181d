/**
 * Determines which systems can be recovered with only this laptop and the printed shares. Users record the location of
 * secrets that Blackstart cannot find.
 */
import { EngineError } from '../../../contract/errors.ts';
import type { EscrowAlarm, EscrowKeyView, KeyVersionView } from '../../../contract/escrow-register.ts';
import type { PaperAlone } from '../../../contract/paper-alone.ts';
import { readRegister } from '../../escrow/register/register.ts';
import { keyView } from '../../escrow/register/view-register.ts';
import { readWhereabouts, saveWhereabouts, type Whereabouts } from '../../record/credentials/whereabouts.ts';
import { ownRunbooksIn } from '../../runbooks/format/examples.ts';
import type { DataFolder } from '../data-folder/open-data-folder.ts';
import type { DataFolderReader } from '../data-folder/read-data-folder.ts';
import { judgePaperAlone, type PaperKey } from '../../system/status/judge-paper-alone.ts';
import { listRecoveryNeeds } from '../../system/status/recovery-needs.ts';
import { fillRunbook } from '../../system/status/filled-runbook.ts';
import { readMountTable } from '../../base/files/mount-table.ts';

type Folder = Pick<DataFolderReader, 'dataDir' | 'journal' | 'library' | 'credentials'>;

export function viewPaperAlone({ dataDir, journal, library, credentials }: Folder, now: number): PaperAlone {
  const register = readRegister(journal);
  const keys = [...register.keys.values()].flatMap((key) => toPaperKey(keyView(register, key, now)));
  const stored = credentials.list();
  // Exclude examples, because users cannot record a location for their secrets.
  const runbooks = ownRunbooksIn(library.list()).map((runbook) => fillRunbook(runbook, dataDir));
  const systems = listRecoveryNeeds(runbooks, {
    mounts: readMountTable(),
    isEscrowed: (key) => keys.some((one) => one.key === key),
    isInKeychain: (name) => stored.some((one) => one.name === name),
    keptOf: readWhereabouts(journal),
  });
  return judgePaperAlone({ systems, keys });
}

/**
 * KMS-held keys have no printed shares. Shares of temporarily absent custodians still count, but revoked shares do not.
 */
function toPaperKey({ key, versions, alarms }: EscrowKeyView): PaperKey[] {
  const version = versions.find(({ state }) => state === 'current');
  if (version === undefined || version.kms !== null) return [];
  const unseen = Array.from({ length: Math.max(0, version.total - version.shares.length) }, () => ({
    person: null,
    place: null,
  }));
  const shares = version.shares
    .filter(({ state }) => state !== 'revoked' && state !== 'failed')
    .map(({ custody }) => ({ person: custody?.custodian ?? null, place: custody?.place ?? null }));
  return [{ key, threshold: version.threshold, shares: [...shares, ...unseen], doubt: doubtOf(version, alarms) }];
}

function doubtOf({ version, quorum, sheets }: KeyVersionView, alarms: readonly EscrowAlarm[]): string | null {
  const has = (kind: EscrowAlarm['kind'], severity: EscrowAlarm['severity']): boolean =>
    alarms.some((one) => one.kind === kind && one.severity === severity && (one.version ?? version) === version);
  if (has('key-wrong', 'bad')) return 'its shares did not reconstruct the enrolled key';
  if (has('silent-rotation', 'bad')) return 'it does not decrypt one of the latest backups';
  if (quorum.verified.length < quorum.threshold)
    return quorum.total === 1 ? 'the escrowed copy is not verified' : 'too few of its shares are verified';
  return has('never-proven', 'warning') || sheets?.is_proven === false ? 'it has not decrypted a backup yet' : null;
}

/**
 * Records where a secret is stored. An empty list resets the location to unknown.
 * @throws EngineError `not-found`
 */
export function setSecretLocation({ journal, library }: DataFolder, said: Whereabouts): void {
  const runbooks = library.inUse.runbooks().filter(({ front }) => front.system === said.system);
  if (runbooks.length === 0)
    throw new EngineError('not-found', `System ${said.system} was not found on this laptop.`, {
      hint: 'To list systems, run: blackstart status',
    });
  const secrets = new Set(runbooks.flatMap(({ front }) => Object.keys(front.secrets ?? {})));
  if (!secrets.has(said.secret))
    throw new EngineError('not-found', `System ${said.system} has no secret ${said.secret}.`, {
      hint:
        secrets.size === 0
          ? 'This system uses no secrets. Specify another system.'
          : `Use one of: ${[...secrets].join(', ')}.`,
    });
  saveWhereabouts(journal, said);
}
