/**
 * Copies the files that a rebuild is about to replace. The copies are in a private folder of their own, because a copy
 * next to its original would be read as configuration in conf.d, sites-enabled or cron.d.
 */
import type { StepAction } from '../../../../contract/step.ts';
import { script } from '../../../databases/core/load-target.ts';
import { FIND_STATE_FOLDER, type RebuildSite, task } from './rebuild-target.ts';

const FIND_COPIES = ['set -e', FIND_STATE_FOLDER, 'd=$d/blackstart-kept/$1'];

/** A link is kept as a file that names its target. A real link could lead other copies out of the private folder. */
export const LINK_SUFFIX = '.symlink';

const KEEP_ONE = [
  // The dot protects a line break at the end of a name.
  String.raw`case $path in *\\*) path=$(printf '%b.' "$path"); ` + 'path=${path%.} ;; esac',
  `if [ -h "$path" ]; then suffix=${LINK_SUFFIX}; elif [ -f "$path" ]; then suffix=; else continue; fi`,
  'found=$(content | sha256sum)',
  '[ "${found%% *}$suffix" != "${line%% *}" ] || continue',
  // An earlier attempt may have made the copy, and failed before it replaced the file.
  'for copy in "$d"/before_*"$path$suffix"; do [ ! -f "$copy" ] || [ "$(sha256sum < "$copy")" != "$found" ] || continue 2; done',
  '[ -n "$batch" ] || { mkdir -p -- "$d"; batch=$(mktemp -d "$d/before_$(date -u +%Y%m%d_%H%M%S)_XXXXXX"); }',
  'mkdir -p -- "$batch${path%/*}"',
  'content > "$d/partial"',
  'mv -- "$d/partial" "$batch$path$suffix"',
  String.raw`printf 'Kept: %s\n' "$batch$path$suffix"`,
];

/** Each input line has the digest of a new file, and its path. A digest can reveal a short secret, so it is no argument. */
const KEEP = [
  ...FIND_COPIES,
  'umask 077',
  'batch=',
  'content() { if [ -h "$path" ]; then readlink -- "$path"; else cat -- "$path"; fi; }',
  `while IFS= read -r line; do path=\${line#* }; ${KEEP_ONE.join('; ')}; done`,
  '[ -z "$batch" ] || sync -f "$batch" 2>/dev/null || sync',
];

const LIST = [...FIND_COPIES, '[ ! -d "$d" ] || find "$d" -mindepth 2 -type f -print0'];

export const keepCommand = (system: string): string[] => script(KEEP, system);

/** Also lists the copies of earlier attempts and rebuilds. */
export const listKeptCommand = (system: string): string[] => script(LIST, system);

/** @param name The task that lists the files which the next action extracts. */
export function keepFiles({ system, there }: RebuildSite, name: string, args: Record<string, string> = {}): StepAction {
  return {
    title: 'Keep a copy of each file that will be replaced',
    run: there(keepCommand(system.system), true),
    by_hand: 'The input is one line for each file that the next command extracts: its SHA-256, a space, and its path.',
    ...task(name, args),
  };
}
