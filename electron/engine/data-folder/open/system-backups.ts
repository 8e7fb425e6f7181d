/** Exposes the backups of the user's systems and runbooks to the key register. */
import { existsSync } from 'node:fs';
import { resolve, sep } from 'node:path';
import { nullIfRefused } from '../../../contract/errors.ts';
import type { Runbook } from '../../../contract/runbook.ts';
import type { ProbeOf } from '../../../contract/check.ts';
import { escrowSourcesOf } from '../../../contract/front-matter.ts';
import type { StageRequest } from '../../../contract/stage-request.ts';
import { stageRequestOf } from '../../../contract/step.ts';
import { checkIdOfBackup } from '../../../contract/system.ts';
import type { StoredLocation, KeyRoute, SystemBackup } from '../../keys/register/backup-access.ts';
import { type NamedBackup, sourcesOf } from '../../detection/recognise/recognise-named.ts';
import { runbookFolder } from '../../recovery/run/manager/start.ts';
import { isExample } from '../../runbooks/format/examples.ts';
import { type CheckSources, fillCheck, valuesFor } from './run-readiness-checks.ts';
import type { RunbookLibrary } from './runbook-library.ts';
import { isRemoteLocation } from '../../../contract/repository-address.ts';

export type SystemSources = Pick<CheckSources, 'dataDir' | 'options'> & { readonly library: RunbookLibrary };

export interface PlacedSystemBackup extends SystemBackup {
  runbook: Runbook;
  check: ProbeOf<'backup'>;
  /** The filled request of the step that restores a Vault snapshot from it. */
  vaultRequest: StageRequest | undefined;
}

export function listOwnRunbooks({ library }: SystemSources): Runbook[] {
  return library
    .list()
    .filter((entry) => !isExample(entry) && entry.signature.state !== 'altered')
    .flatMap(({ runbook }) => runbook ?? []);
}

export function listSystemBackups(folder: SystemSources): PlacedSystemBackup[] {
  return listOwnRunbooks(folder).flatMap((runbook) => backupsOfRunbook(folder, runbook));
}

function backupsOfRunbook(folder: SystemSources, runbook: Runbook): PlacedSystemBackup[] {
  const blocks = runbook.checks.map(({ block }) => block).filter(({ kind }) => kind === 'backup');
  return blocks.flatMap((block) => {
    const check = nullIfRefused(() => fillCheck(block, valuesFor(folder, runbook))) ?? block;
    if (check.kind !== 'backup') return [];
    const [first] = sourcesOf(check);
    if (first === undefined) return [];
    const { id, title, secrets } = runbook.front;
    const { at, ...options } = placeOf(first, runbookFolder(runbook));
    const system = `${id}/${check.id}`;
    const name = blocks.length === 1 ? title : `${title}: ${check.id}`;
    // AEAD encryption cannot be detected from the file contents.
    const answer = check.cipher?.answer?.kind === 'aead' ? { answer: check.cipher.answer } : {};
    const set = { id: system, title: name, samples: at, oldest: null, newest: null, ...options, ...answer, system };
    const password = secrets?.[check.cipher?.secret ?? ''];
    const escrowed = escrowSourcesOf(password);
    const routes = new Map<string, KeyRoute>(
      escrowed.map(({ escrow, vault }) => [
        escrow,
        vault ? { by: 'vault-secret', secret: vault } : { by: 'decrypting' },
      ]),
    );
    const vault = findVaultRestore(runbook, check.id, check);
    for (const { escrow } of escrowSourcesOf(secrets?.[vault?.secret ?? ''])) routes.set(escrow, { by: 'unsealing' });
    const stored = password?.sources.filter((source) => source !== 'prompt') ?? [];
    const needsKit = escrowed.length === 0 || stored.length > escrowed.length;
    const dataKeys = Object.values(secrets ?? {}).flatMap((spec) => escrowSourcesOf(spec).map(({ escrow }) => escrow));
    return [{ set, routes, needsKit, dataKeys, runbook, check, vaultRequest: vault?.request }];
  });
}

/** `secret` names the unseal key. */
function findVaultRestore(
  { steps, system }: Runbook,
  id: string,
  check: ProbeOf<'backup'>,
): { request: StageRequest; secret: string | undefined } | undefined {
  for (const { block } of steps) {
    const written = stageRequestOf(block);
    const backup = system?.definition.backups?.[written?.name ?? ''];
    if (written?.into !== 'vault' || backup === undefined || checkIdOfBackup(written.name, backup) !== id) continue;
    const place = system?.definition.places?.[block.at?.name ?? ''];
    const request: StageRequest = {
      ...written,
      backup: { ...check, only: written.backup.only, rows: [], holds: [] },
      time: undefined,
      before: '',
      was_occupied: undefined,
      new_ids: undefined,
    };
    return { request, secret: typeof place === 'object' && 'vault' in place ? place.unseal_key : undefined };
  }
  return undefined;
}

export function placeOf({ at, endpoint, region, credentials, ca, stanza }: NamedBackup, base: string): StoredLocation {
  const absolute = (path: string): string => (isRemoteLocation(path) ? path : resolve(base, path).replaceAll(sep, '/'));
  const isFile = credentials !== undefined && existsSync(absolute(credentials));
  const files = { ca: ca && absolute(ca), credentials: isFile ? absolute(credentials) : credentials };
  return { at: absolute(at), endpoint, region, stanza, ...files };
}
