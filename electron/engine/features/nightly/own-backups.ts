/** The backups that the user's runbooks check. Built-in examples are always excluded, even when shown. */
import { existsSync } from 'node:fs';
import { posix, resolve, sep } from 'node:path';
import { HEALTH_CHECK } from '../../../contract/application.ts';
import type { CheckBlock } from '../../../contract/check.ts';
import { allIdsOfCheck } from '../../checks/readiness/current-check-id.ts';
import { EngineError, nullIfRefused } from '../../../contract/errors.ts';
import type { RestoreTest, DatedRestorePoint } from '../../../contract/restore-test.ts';
import { shellWord } from '../../../contract/quoting.ts';
import type { Runbook } from '../../../contract/runbook.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { fillCheck, valuesFor } from '../../data-folder/open/run-readiness-checks.ts';
import { runbookFolder } from '../../recovery/run/manager/start.ts';
import { isExample } from '../../runbooks/format/examples.ts';
import type { LibraryEntry } from '../../runbooks/format/library.ts';

export interface OwnBackup {
  runbook: Runbook;
  /** The check with default parameters and absolute paths. It is left unresolved if a parameter has no default. */
  check: Extract<CheckBlock, { kind: 'backup' }>;
}

export function listOwnEntries(folder: DataFolder): LibraryEntry[] {
  return folder.library.list().filter((entry) => !isExample(entry));
}

export function backupsOf(folder: DataFolder, runbook: Runbook | null): OwnBackup[] {
  if (runbook === null) return [];
  const absolute = (path: string): string =>
    /^[a-z][a-z\d]+:/u.test(path) ? path : resolve(runbookFolder(runbook), path).replaceAll(sep, '/');
  return runbook.checks.flatMap(({ block }) => {
    const check = nullIfRefused(() => fillCheck(block, valuesFor(folder, runbook))) ?? block;
    if (check.kind !== 'backup') return [];
    const { at, sums, credentials, ca, wal, restore } = check;
    const paths = {
      at: absolute(at),
      sums: sums && absolute(sums),
      ca: ca && absolute(ca),
      wal: wal && absolute(wal),
      credentials: credentials !== undefined && existsSync(absolute(credentials)) ? absolute(credentials) : credentials,
      restore: restore && { ...restore, config: restore.config && absolute(restore.config) },
    };
    return [{ runbook, check: { ...check, ...paths } }];
  });
}

export const findCheckResult = ({ readiness }: DataFolder, { runbook, check }: OwnBackup) =>
  readiness.view(runbook).checks.find(({ id }) => id === check.id);

/** @param skip Names in the format `RUNBOOK` or `RUNBOOK/CHECK`. */
export function isSkipped({ runbook, check }: OwnBackup, skip: readonly string[]): boolean {
  const { id } = runbook.front;
  return [id, ...allIdsOfCheck(runbook, check.id).map((one) => `${id}/${one}`)].some((name) => skip.includes(name));
}

/** A schedule outlives the runbooks and checks that it names. Returns null if every name still exists. */
export function warnOfUnknownSkips(folder: DataFolder, skip: readonly string[]): string | null {
  if (skip.length === 0) return null;
  const known = folder.library.list().flatMap(({ id, runbook }) => {
    const checks = runbook?.checks.flatMap((check) => allIdsOfCheck(runbook, check.id)) ?? [];
    return [id, ...[...checks, HEALTH_CHECK].map((check) => `${id}/${check}`)];
  });
  const unknown = skip.filter((name) => !known.includes(name));
  if (unknown.length === 0) return null;
  return `--skip names no runbook or check: ${unknown.join(', ')}. To replace an outdated schedule, run: blackstart timer set`;
}

/** Does not suggest the keyring, which stays locked until the user logs in. */
export function howToProvideSecret({ front }: Runbook, secret: string): string {
  const sources = front.secrets?.[secret]?.sources ?? [];
  const entry = sources.find((source) => typeof source === 'object' && 'keychain' in source)?.keychain;
  return entry === undefined
    ? 'Save the secret in a file, and add that file to its sources in the system file or runbook.'
    : `Save the credential store passphrase with the schedule (in a terminal, --vault-passphrase-file). Store the secret under Settings, or run: blackstart credentials set ${shellWord(entry)} --in vault`;
}

export function coversBackup(
  { check }: OwnBackup,
  { pattern, source }: RestoreTest['backup'],
  copy?: DatedRestorePoint,
): boolean {
  const at = copy?.at ?? pattern;
  const differs = (field: 'stanza' | 'database'): boolean =>
    check[field] !== undefined && source[field] !== undefined && check[field] !== source[field];
  return (
    ([pattern, at, posix.dirname(at)].includes(check.at.replace(/\/$/u, '')) || posix.matchesGlob(at, check.at)) &&
    !differs('stanza') &&
    !differs('database')
  );
}

/**
 * @param wanted A runbook id or path. If the runbook has only one backup check, that check is used even for a different
 * location.
 */
export function findOwnBackup(
  folder: DataFolder,
  backup: RestoreTest['backup'] & { copies: readonly DatedRestorePoint[] },
  wanted: string | undefined,
): OwnBackup | null {
  const entries = wanted === undefined ? listOwnEntries(folder) : [folder.library.find(wanted)];
  const all = entries.flatMap(({ runbook }) => backupsOf(folder, runbook));
  const [strictest] = all
    .filter((one) => coversBackup(one, backup, backup.copies[0]))
    .sort((a, b) => (b.check.assert?.length ?? 0) - (a.check.assert?.length ?? 0));
  if (strictest !== undefined || wanted === undefined) return strictest ?? null;
  if (all[0] !== undefined && all.length === 1) return all[0];
  throw new EngineError('usage', `Runbook ${wanted} has no check for this backup.`, {
    hint: 'Specify another runbook, or omit --runbook.',
  });
}
