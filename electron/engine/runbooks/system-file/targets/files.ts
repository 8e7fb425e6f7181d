/** The target type for folders. */
import type { TargetOf } from '../../../../contract/system.ts';
import { type TargetBehaviour, MACHINE_ANSWERS, TEMPORARY_FOLDER } from '../../../base/shell/target-behaviour.ts';
import type { TargetSetting } from './target-behaviour.ts';

/** Resolves the path relative to the parent target's path, if it has one. */
export function wholePath(path: string, { parent }: TargetSetting): string {
  const above = parent?.behaviour.fields['path'];
  return above === undefined ? path : `${above}/${path}`;
}

/** Only the host is tested, because the folder may be what was lost. */
const test = MACHINE_ANSWERS;

export function folder(place: TargetOf<'folder'>, setting: TargetSetting): TargetBehaviour {
  const path = wholePath(place.folder, setting);
  return {
    title: `the folder ${path}`,
    fields: { path, owner: place.owner },
    takes: () => true,
    enter: (command) => ({ ...command, cwd: command.cwd ?? path }),
    test,
    temporary: (scratch) => ({ spec: TEMPORARY_FOLDER, place: { folder: `{{${scratch}.path}}/files` } }),
  };
}
