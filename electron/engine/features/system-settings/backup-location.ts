/** Moves a backup to another location, or gives it a second one. The location need not be reachable now. */
import { existsSync, globSync, statSync } from 'node:fs';
import { isAbsolute, join, posix } from 'node:path';
import type { LocationEdit } from '../../../contract/system-settings.ts';
import { isPattern, seriesPattern } from '../../backups/names/series.ts';
import { attempt } from '../../base/platform/attempt.ts';
import { toSlashes } from '../../base/platform/paths.ts';
import type { RunbookFileEditor } from '../../data-folder/open/edit-own-files.ts';
import { withTopField } from '../../runbooks/authoring/extend-text.ts';
import { editSystemFile, invalid, readEditedSystem } from '../editing/edit-system.ts';
import { locationsOf } from './view-settings.ts';
import { isRepositoryAddress, splitRestLogin } from '../../../contract/repository-address.ts';

type Location = LocationEdit['location'];

const PARAMETER = /\{\{\w+\}\}/gu;
const hasWildcard = (path: string): boolean => isPattern(path.replace(PARAMETER, ''));

/** @returns Warnings. */
export function setLocation(files: RunbookFileEditor, { backup: name, field, location }: LocationEdit): string[] {
  const { backups = {} } = readEditedSystem(files);
  const backup = Object.hasOwn(backups, name) ? backups[name] : undefined;
  if (backup === undefined)
    throw invalid(
      `The system has no backup ${name}.`,
      `Its backups are: ${Object.keys(backups).join(', ') || 'none'}.`,
    );
  if (field === 'at' && location.at === '') throw invalid(`Backup ${name} needs a location.`, 'Enter a path or URL.');
  if (
    splitRestLogin(location.at).at !== location.at ||
    /:\/\/[^\s/:]*:[^\s/]*@/u.test(`${location.at} ${location.endpoint ?? ''}`)
  )
    throw invalid('The location contains a password.', 'Remove it, because the system file is not encrypted.');
  const at = location.at && withPattern(toSlashes(location.at), backup.at);
  if (field === 'or_at' && at === backup.at && location.endpoint === backup.endpoint)
    throw invalid(`Backup ${name} already has this location.`, 'Enter the location of another copy.');
  const next = withStoreSettings({ ...location, at }, locationsOf(backup)[field]);
  const isPlain = Object.values(next).filter(Boolean).length === 1;
  const change = field === 'at' ? next : { or_at: at === '' ? undefined : isPlain ? at : next };
  // Each database of a dump has its own entry.
  const sharing = Object.values(backups).filter((one) => one.at === backup.at && one.endpoint === backup.endpoint);
  for (const entry of sharing) Object.assign(entry, change);
  editSystemFile(files, (text) => withTopField(text, 'backups', backups));
  const isMissing = isAbsolute(at) && !at.includes('{{') && !existsSync(at) && globSync(at).length === 0;
  return isMissing ? [`No backup was found at ${at}. Check the path, or connect its disk.`] : [];
}

/** A folder usually has several series, and one dated file would never be followed by a newer backup. */
function withPattern(typed: string, known: string): string {
  if (hasWildcard(typed) || isRepositoryAddress(typed)) return typed;
  const parts = known.split('/');
  const ending = parts.slice(parts.findIndex(hasWildcard)).join('/');
  const inside = `${typed.replace(/\/+$/u, '')}/${ending}`;
  const isFile = (path: string): boolean => attempt(() => statSync(path).isFile()) === true;
  if (!hasWildcard(ending)) return !typed.endsWith(`/${ending}`) && existsSync(join(typed, ending)) ? inside : typed;
  // The name is all that is known of a remote file, or of one on a disconnected disk.
  const name = posix.basename(typed);
  const isOfSeries = !existsSync(typed) && seriesPattern(name) === ending;
  return isFile(typed) || isOfSeries ? typed.replace(/[^/]+$/u, (file) => seriesPattern(file)) : inside;
}

function withStoreSettings(typed: Location, old: Location | null): Location {
  const wal = (typed.wal ?? old?.wal) || undefined;
  const isRemote = isRepositoryAddress(typed.at) || /:\/\/|\{\{/u.test(`${typed.at} ${wal ?? ''}`);
  const location: Location = { at: typed.at, wal };
  for (const name of ['endpoint', 'region', 'credentials', 'ca'] as const)
    location[name] = (isRemote && (typed[name] ?? old?.[name])) || undefined;
  return location;
}
