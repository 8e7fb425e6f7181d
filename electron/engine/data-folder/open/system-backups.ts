/** Exposes the backups of the user's systems and runbooks as backup sets for the escrow register. */
import { existsSync } from 'node:fs';
import { resolve, sep } from 'node:path';
import { nullIfRefused } from '../../../contract/errors.ts';
import type { Runbook } from '../../../contract/runbook.ts';
import type { BackupPlace, SystemBackup } from '../../keys/register/backup-access.ts';
import { type NamedBackup, sourcesOf } from '../../backups/recognise/recognise-named.ts';
import { runbookFolder } from '../../recovery/run/manager/start.ts';
import { isExample } from '../../runbooks/format/examples.ts';
import { type CheckSources, fillCheck, valuesFor } from './run-readiness-checks.ts';
import type { RunbookLibrary } from './runbook-library.ts';
import { isRemoteLocation } from '../../../contract/repository-address.ts';

export type SystemSources = Pick<CheckSources, 'dataDir' | 'options'> & { readonly library: RunbookLibrary };

export interface PlacedSystemBackup extends SystemBackup {
  runbook: Runbook;
  /** The second location is a fallback, used if the first has no backup. */
  places: BackupPlace[];
}

export function listSystemBackups(folder: SystemSources): PlacedSystemBackup[] {
  return folder.library
    .list()
    .filter((entry) => !isExample(entry) && entry.signature.state !== 'altered')
    .flatMap(({ runbook }) => (runbook === null ? [] : backupsOfRunbook(folder, runbook)));
}

function backupsOfRunbook(folder: SystemSources, runbook: Runbook): PlacedSystemBackup[] {
  const blocks = runbook.checks.map(({ block }) => block).filter(({ kind }) => kind === 'backup');
  return blocks.flatMap((block) => {
    const check = nullIfRefused(() => fillCheck(block, valuesFor(folder, runbook))) ?? block;
    if (check.kind !== 'backup') return [];
    const places = sourcesOf(check).map((source) => placeOf(source, runbookFolder(runbook)));
    if (places[0] === undefined) return [];
    const { id, title, secrets } = runbook.front;
    const { at, ...options } = places[0];
    const system = `${id}/${check.id}`;
    const name = blocks.length === 1 ? title : `${title}: ${check.id}`;
    // AEAD encryption cannot be detected from the file contents.
    const answer = check.cipher?.answer?.kind === 'aead' ? { answer: check.cipher.answer } : {};
    const set = { id: system, title: name, samples: at, oldest: null, newest: null, ...options, ...answer, system };
    const keys = (secrets?.[check.cipher?.secret ?? '']?.sources ?? []).flatMap((source) =>
      source !== 'prompt' && 'escrow' in source ? [source.escrow] : [],
    );
    return [{ set, keys, runbook, places }];
  });
}

function placeOf({ at, endpoint, region, credentials, ca, stanza }: NamedBackup, base: string): BackupPlace {
  const absolute = (path: string): string => (isRemoteLocation(path) ? path : resolve(base, path).replaceAll(sep, '/'));
  const isFile = credentials !== undefined && existsSync(absolute(credentials));
  const files = { ca: ca && absolute(ca), credentials: isFile ? absolute(credentials) : credentials };
  return { at: absolute(at), endpoint, region, stanza, ...files };
}
