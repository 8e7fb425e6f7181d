/** Restores a folder using only standard Linux utilities, including the BusyBox versions. */
import type { StepAction } from '../../../contract/step.ts';
import { TAR_WITH_ATTRIBUTES } from '../../base/files/attribute-rules.ts';
import { scriptFile } from '../../base/shell/script-file.ts';
import {
  keptName,
  type LoadTarget,
  type ReplacedData,
  undoneName,
  onFailure,
  script,
  stagedFile,
} from '../core/load-target.ts';
import { requireEmpty } from '../core/require-empty.ts';
import { ATTRIBUTES_OUTCOME } from '../../../contract/run/lost-attributes.ts';
import { shellWord } from '../../../contract/quoting.ts';

export const IF_ROOT = 'if [ "$(id -u)" = 0 ]; then';
const CARRY_OVER = scriptFile(new URL('./carry-over.sh', import.meta.url));
const CREATE_STAGING = scriptFile(new URL('./create-staging.sh', import.meta.url));
const EXTRACT = scriptFile(new URL('./extract.sh', import.meta.url));
const TOP_ATTRIBUTES = scriptFile(new URL('./top-attributes.sh', import.meta.url));
const ADOPT_FILES = scriptFile(new URL('./adopt-files.sh', import.meta.url));
const ENTRIES = ['-mindepth', '1', '-maxdepth', '1'];
const moveInto = (folder: string): string[] => ['-exec', 'sh', '-c', 'mv -- "$@" "$0"', folder, '{}', '+'];

/**
 * Stages next to the folder, where the application cannot serve the files. Stages inside it if it is a mount point or
 * its parent is not writable.
 */
const FIND_ROOM = [
  'set -e',
  'umask 022',
  'mkdir -p -- "$1"',
  'cd -P -- "$1"',
  '[ "$PWD" != / ]',
  'if [ -w .. ] && [ "$(stat -c %d .)" = "$(stat -c %d ..)" ]; then echo "$PWD.blackstart-"; else echo "$PWD/.blackstart-"; fi',
];

/** When restoring individual files, the folder's owner and mode are only set if it was missing or empty. */
const OWN_THE_FOLDER = [
  'set -e',
  'if [ "$3" = files ] && [ -n "$(ls -A "$1/.")" ]; then exit; fi',
  `${IF_ROOT} chown "$(stat -c %u:%g "$2")" "$1/."; elif [ ! -O "$1" ]; then exit 0; fi`,
  '[ -z "$4" ] || chmod "$4" "$1/."',
];

/** Moved files keep the SELinux label of the staging folder. A folder with a label of its own is left alone. */
const RELABEL =
  'if PATH=$PATH:/usr/sbin && selinuxenabled 2>/dev/null && [ -z "$(restorecon -nv "$3/.")" ]; then restorecon -R "$3/."; fi';

const KEEP_NAMESAKES =
  'd=$1; shift; for f; do f=$d/${f##*/}; if [ -e "$f" ] || [ -L "$f" ]; then mv -- "$f" "$0" || exit; fi; done';

/** Creates the folder with mode 700 if it is missing. An interrupted transfer does not count. */
const COUNT_IN_FOLDER = [
  'set -e',
  'mkdir -p -m 700 -- "$1"',
  `ls -A "$1/." | sed -E '/^[.]blackstart-(new|restore)_/d' | wc -l`,
];

/** Moves the contents rather than the folder, which may be a mount point or be mounted into a container. */
export function intoFolder(target: LoadTarget): StepAction[] {
  const { name: path, named, fact, onMachine: there } = target;
  const fresh = `{{${named('room')}}}${fact('new')}`;
  const kept = `{{${named('room')}}}${fact('kept')}`;
  const form = (is: string): StepAction['only_if'] => ({ name: named('form'), is });
  const ifAttributes = (is: boolean): StepAction['only_if'] => ({ name: named('attributes'), is: String(is) });
  const others = ['!', '-name', 'lost+found', '!', '-name', '.blackstart-*'];
  const remove = there(['rm', '-rf', fresh, `${fresh}-rest`]);
  const incomplete = { run: remove, left: `The incomplete folder ${fresh} may still exist. Delete it.` };
  const halfMoved = {
    left: `The folder ${path} may be incomplete. The previous files are in ${kept}, and the restored files are in ${fresh}.`,
  };
  return [
    ...(target.mode === 'new' ? [requireEmpty('The folder is empty', there(script(COUNT_IN_FOLDER, path)))] : []),
    {
      title: 'Select a staging location on the same file system',
      run: there(script(FIND_ROOM, path)),
      capture: { [named('room')]: { regex: String.raw`^/.*\.blackstart-$`, type: 'string' } },
    },
    { title: 'Remove the files that an earlier attempt set aside', run: there(['rm', '-rf', `${fresh}-rest`]) },
    ...onFailure(incomplete, [
      {
        title: 'Create the staging folder',
        run: there(script([CREATE_STAGING], fresh, fact('transfer'))),
        capture: { [named('staging')]: { regex: '^Staging folder: (.+)$', type: 'string' } },
      },
      {
        title: 'Extract the files (if they have no extended attributes or ACLs)',
        only_if: ifAttributes(false),
        run: there(['tar', '-x', '-p', '--numeric-owner', '-f', '-', '-C', fresh], true),
        stdin: stagedFile(target, 'data'),
      },
      {
        title: 'Extract the files with their extended attributes and ACLs (if they have any)',
        only_if: ifAttributes(true),
        run: there(script([TAR_WITH_ATTRIBUTES, EXTRACT], fresh, fact('acl_option'), fact('transfer')), true),
        stdin: stagedFile(target, 'data'),
        capture: { [named(ATTRIBUTES_OUTCOME)]: { regex: '^Attributes: (.+)$', type: 'string' } },
      },
      ...giveFiles(target, fresh),
      {
        title: 'Count the files',
        run: there(script([String.raw`find "$1" -type f -print0 | tr -dc '\000' | wc -c`], fresh)),
        verify: [{ title: 'The file count matches the backup', number: { equals: fact('files') } }],
      },
      {
        title: "Set the folder's extended attributes and ACLs (if it has any)",
        only_if: ifAttributes(true),
        run: there(script([TAR_WITH_ATTRIBUTES, TOP_ATTRIBUTES], path, fresh, fact('form'))),
      },
      {
        title: "Set the folder's owner and mode",
        run: there(script(OWN_THE_FOLDER, path, fresh, fact('form'), fact('mode'))),
      },
      ...(target.databaseFiles ?? []).map((file) => ({
        title: 'Keep an existing database that the backup lacks',
        only_if: form('folder'),
        run: there(script([CARRY_OVER], path, fresh, file.path, ...file.companions)),
      })),
      { title: 'Create a folder for the previous files', run: there(['mkdir', '-m', '700', kept]) },
    ]),
    ...onFailure(halfMoved, [
      {
        title: 'Move all existing files aside (if restoring the whole folder)',
        only_if: form('folder'),
        run: there(['find', `${path}/.`, ...ENTRIES, ...others, ...moveInto(kept)]),
      },
      {
        title: 'Move conflicting files aside (if restoring individual files)',
        only_if: form('files'),
        run: there(['find', fresh, ...ENTRIES, '-exec', 'sh', '-c', KEEP_NAMESAKES, kept, path, '{}', '+']),
      },
      {
        title: 'Move the restored files into the folder',
        run: there(['find', fresh, ...ENTRIES, ...moveInto(`${path}/.`)]),
      },
    ]),
    {
      title: 'Remove the empty temporary folders',
      run: there(
        script(
          [
            RELABEL,
            'rmdir "$1" || exit',
            'if rmdir "$2" 2>/dev/null; then echo Kept: nothing; else echo "Kept: $2"; fi',
          ],
          fresh,
          kept,
          path,
        ),
      ),
      capture: keptName(target),
    },
  ];
}

/** On a rebuilt host, the application's UID may differ from the one in the backup. */
function giveFiles(target: LoadTarget, fresh: string): StepAction[] {
  const { name: path, owner, named, fact, onMachine } = target;
  const likeFolder: StepAction = {
    title: "Assign the files to the folder's owner (if the backup has no owners)",
    only_if: { name: named('owners'), is: 'present' },
    run: onMachine(script([`${IF_ROOT} chown -hR "$(stat -c %u:%g "$1/.")" "$2"; fi`], path, fresh)),
  };
  const likeProduction: StepAction = {
    title: "Assign the files to the folder's owner (if one other account owns the whole backup)",
    only_if: { name: named('owners'), is: 'backup' },
    run: onMachine(script([ADOPT_FILES], path, fresh, fact('main_owner'), fact('writer'))),
  };
  if (owner === undefined) return target.hasProductionOwner === true ? [likeFolder, likeProduction] : [likeFolder];
  const chown = ['-exec', 'chown', '-h', '--', owner, '{}', '+'];
  return [
    likeFolder,
    {
      title: "Reassign the main owner's files to the target's owner",
      only_if: { name: named('owners'), is: 'place' },
      run: onMachine(['find', fresh, '-user', fact('main_owner'), ...chown]),
    },
  ];
}

/** The name of a volume is no path, so the folder is derived from the kept one, which is next to it or inside it. */
export function describeFolderPutBack({ kept }: ReplacedData, isWhole: boolean): string {
  const paths = [kept.replace(/\/?\.blackstart-[^/.]*$/u, ''), kept, undoneName(kept)].map(shellWord).join(' ');
  const entries = ENTRIES.join(' ');
  const aside = isWhole
    ? `find . ${entries} ! -name lost+found ! -name '.blackstart-*' -exec mv -t "$3" {} +`
    : `(cd "$2"; find . ${entries} -print0) | xargs -0 mv -t "$3"`;
  return `run: (set -e -- ${paths}; cd "$1"; test -d "$2"; mkdir -m 700 "$3"; ${aside}; find "$2" ${entries} -exec mv -t . {} +)`;
}
