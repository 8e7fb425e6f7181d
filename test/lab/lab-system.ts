/** Uses an example the way a team would, by copying its folder and editing only the system file. */
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse, stringify } from 'yaml';
import { isRecord } from '../../electron/engine/base/files/plain-data.ts';
import { ROOT } from '../integration/command-line.ts';
import { giveToLab } from './lab-account.ts';
import type { Prepared, RehearsalPlace } from './rehearsal.ts';

/** @returns the CLI options that select the copy */
export function copySystem(room: RehearsalPlace, edit: Prepared['system']): string[] {
  if (edit === undefined) return [];
  const folder = join(room.folder, 'runbooks');
  const file = join(folder, 'system.yaml');
  cpSync(join(ROOT, 'runbooks', edit.name), folder, { recursive: true });
  writeFileSync(
    file,
    stringify(merged(parse(readFileSync(file, 'utf8')), edit.fields), { aliasDuplicateObjects: false }),
  );
  giveToLab(folder);
  return ['--runbooks', folder];
}

/** Deep-merges mappings. An `undefined` value removes the field. */
function merged(before: unknown, edit: unknown): unknown {
  if (!isRecord(before) || !isRecord(edit)) return edit;
  return {
    ...before,
    ...Object.fromEntries(Object.entries(edit).map(([key, value]) => [key, merged(before[key], value)])),
  };
}
