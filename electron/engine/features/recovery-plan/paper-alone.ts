/**
 * Determines which systems can be recovered with only this laptop and the printed shares. Users record the location of
 * secrets that Blackstart cannot find.
 */
import { EngineError } from '../../../contract/errors.ts';
import type { PaperAlone } from '../../../contract/paper-alone.ts';
import { readWhereabouts, saveWhereabouts, type Whereabouts } from '../../audit-log/credentials/whereabouts.ts';
import { readRestoreTestMarks } from '../../recovery/point-selection/test-results.ts';
import { ownRunbooksIn } from '../../runbooks/format/examples.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import type { DataFolderReader } from '../../data-folder/open/read-data-folder.ts';
import { judgePaperAlone } from '../status/judge-paper-alone.ts';
import { readEscrowedKeys } from '../status/read-escrowed-keys.ts';
import { listRecoveryNeeds } from '../status/recovery-needs.ts';
import { fillRunbook } from '../status/filled-runbook.ts';
import { readMountTable } from '../../base/files/mount-table.ts';
import { hasEnoughShares } from '../status/key-facts.ts';
import { readSecretsInKits } from '../../data-folder/open/kit-status.ts';

type Folder = Pick<DataFolderReader, 'dataDir' | 'journal' | 'library' | 'credentials'>;

export function viewPaperAlone({ dataDir, journal, library, credentials }: Folder, now: number): PaperAlone {
  const escrowed = readEscrowedKeys(journal, now).filter(({ paper }) => paper !== null);
  const stored = credentials.list();
  const marks = readRestoreTestMarks(journal);
  // Exclude examples, because users cannot record a location for their secrets.
  const runbooks = ownRunbooksIn(library.list()).map((runbook) => fillRunbook(runbook, dataDir));
  const systems = listRecoveryNeeds(runbooks, {
    mounts: readMountTable(),
    escrowed,
    isInKeychain: (name) => stored.some((one) => one.name === name),
    isLaptopKeyInDoubt: (backup) =>
      marks.findLast(({ runbook, check }) => `${runbook}/${check}` === backup.id)?.fault === 'wrong-key' ||
      escrowed.map(({ judge }) => judge(backup)).some(({ isOnLaptop, isOutdated }) => isOnLaptop && isOutdated),
    keptOf: readWhereabouts(journal),
    isInKit: readSecretsInKits(
      { journal, dataDir },
      escrowed.filter(hasEnoughShares).map(({ key }) => key),
    ),
  });
  return judgePaperAlone({ systems, keys: escrowed.flatMap(({ paper }) => paper ?? []) });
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
