/**
 * Defines the commands that load a staged backup into a target. Shared by the restore step, the `restore` command and
 * printed instructions.
 */
import type { StepAction } from '../../contract/step.ts';
import { intoFolder } from './folder/load.ts';
import type { LoadTarget } from './core/load-target.ts';
import { engineOf } from './registry.ts';

/** Pure function. Anything that is unknown until the backup is opened is expressed with templates and `only_if`. */
export const planLoad = (target: LoadTarget): StepAction[] =>
  target.into === 'folder' ? intoFolder(target) : engineOf(target.into).load(target);
