/**
 * Copies the files that a rebuild is about to replace. The copies are in a private folder of their own, because a copy
 * next to its original would be read as configuration in conf.d, sites-enabled or cron.d.
 */
import type { StepAction } from '../../../../contract/step.ts';
import { script } from '../../../databases/core/load-target.ts';
import { FIND_STATE_FOLDER, type RebuildSite } from './rebuild-target.ts';
import { scriptFile } from '../../../base/shell/script-file.ts';
import type { WithTask } from './declared-tasks.ts';
import { shellWord } from '../../../../contract/quoting.ts';

const FIND_COPIES = ['set -e', FIND_STATE_FOLDER, 'd=$d/blackstart-kept/$1'];

/** A link is kept as a file that names its target. A real link could lead other copies out of the private folder. */
export const LINK_SUFFIX = '.symlink';

const KEEP = [...FIND_COPIES, `link_suffix=${LINK_SUFFIX}`, scriptFile(new URL('./keep-files.sh', import.meta.url))];

const LIST = [...FIND_COPIES, '[ ! -d "$d" ] || find "$d" -mindepth 2 -type f -print0'];

export const keepCommand = (system: string): string[] => script(KEEP, system);

/** Also lists the copies of earlier attempts and rebuilds. */
export const listKeptScript = (system: string): string => [`set -- ${shellWord(system)}`, ...LIST].join('\n');

/** @param lister The task that lists the files which the next action extracts. */
export function keepFiles({ system, there }: RebuildSite, lister: WithTask): StepAction {
  return {
    title: 'Keep a copy of each file that will be replaced',
    run: there(keepCommand(system.system), true),
    by_hand: 'The input is one line for each file that the next command extracts: its SHA-256, a space, and its path.',
    ...lister,
  };
}
