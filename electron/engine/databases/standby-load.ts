/** In the refresh of a standby, a restore leaves its data in an item of the next state. */
import type { StepAction } from '../../contract/step.ts';
import { TAR_WITH_ATTRIBUTES } from '../base/files/attribute-rules.ts';
import { scriptFile } from '../base/shell/script-file.ts';
import { type LoadTarget, script } from './core/load-target.ts';
import { planLoad } from './plan-load.ts';
import { engineOf } from './registry.ts';

const CREATE_ITEM = scriptFile(new URL('./folder/create-item.sh', import.meta.url));
const MOUNT_LAYER = scriptFile(new URL('./folder/mount-layer.sh', import.meta.url));

/** A server's data directory is copied once, after all of its databases are restored. */
export function planStandbyLoad(target: LoadTarget, item: string): StepAction[] {
  const { into, name, fact, onMachine } = target;
  if (into === 'folder')
    return [
      { title: 'Create the folder on the standby', run: onMachine(script([CREATE_ITEM], name, item)) },
      ...planLoad({ ...target, name: item }),
      {
        title: 'Mount it under a layer that is discarded',
        run: onMachine(script([TAR_WITH_ATTRIBUTES, MOUNT_LAYER], name, item, fact('form'))),
      },
    ];
  if (engineOf(into).file === undefined) return planLoad(target);
  const copy = { title: 'Copy the database to the standby', run: onMachine(['cp', '-aT', '--', name, item]) };
  return [...planLoad(target), copy];
}
