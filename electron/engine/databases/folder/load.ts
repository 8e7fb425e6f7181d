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

const CARRY_OVER = scriptFile(new URL('./carry-over.sh', import.meta.url));
const CREATE_STAGING = scriptFile(new URL('./create-staging.sh', import.meta.url));
const EXTRACT = scriptFile(new URL('./extract.sh', import.meta.url));
const GIVE_OWNERS = scriptFile(new URL('./give-owners.sh', import.meta.url));
const SWAP = scriptFile(new URL('./swap.sh', import.meta.url));
/** The scripts call these, which their command lines do not show. */
export const FOLDER_PROGRAMS = ['find', 'mkdir', 'rm'];
const ENTRIES = ['-mindepth', '1', '-maxdepth', '1'];

/** Creates the folder with mode 700 if it is missing. An interrupted transfer does not count. */
const COUNT_IN_FOLDER = [
  'set -e',
  'mkdir -p -m 700 -- "$1"',
  `ls -A "$1/." | sed -E '/^[.]blackstart-(new|restore)_/d' | wc -l`,
];

/**
 * Each action is one command, which costs several round trips. A folder that the target has restored needs only two:
 * the one that creates the staging folder, and the swap. A run sends each of them for all such folders at once.
 */
export function intoFolder(target: LoadTarget): StepAction[] {
  const { name: path, named, fact, onMachine: there } = target;
  const fresh = `{{${named('room')}}}${fact('new')}`;
  const kept = `{{${named('room')}}}${fact('kept')}`;
  const ifAttributes = (is: boolean): StepAction['only_if'] => ({ name: named('attributes'), is: String(is) });
  const remove = there(['rm', '-rf', fresh, `${fresh}-rest`]);
  const incomplete = { run: remove, left: `The incomplete folder ${fresh} may still exist. Delete it.` };
  const halfMoved = {
    left: `The folder ${path} may be incomplete. The previous files are in ${kept}, and the restored files are in ${fresh}.`,
  };
  const writer = target.hasProductionOwner === true && target.owner === undefined ? fact('writer') : '';
  const owners = [fact('owners'), fact('main_owner'), target.owner ?? '', writer];
  const staging = [fact('new'), fact('transfer'), fact('restored'), fact('files')];
  return [
    ...(target.mode === 'new' ? [requireEmpty('The folder is empty', there(script(COUNT_IN_FOLDER, path)))] : []),
    {
      title: 'Create the staging folder on the same file system',
      run: there(script([`${GIVE_OWNERS}\n${CREATE_STAGING}`], path, ...staging, ...owners)),
      capture: {
        [named('room')]: { regex: String.raw`^/.*\.blackstart-$`, type: 'string' },
        [named('staging')]: { regex: '^Staging folder: (.+)$', type: 'string' },
      },
    },
    ...onFailure(incomplete, [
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
      {
        title: 'Set the owners, and count the files',
        only_if: { name: named('restored'), is: '' },
        run: there(script([GIVE_OWNERS, 'set -e', 'give_owners "$@"', 'count_files "$2"'], path, fresh, ...owners)),
        verify: [{ title: 'The file count matches the backup', number: { equals: fact('files') } }],
      },
      ...(target.databaseFiles ?? []).map((file) => ({
        title: 'Keep an existing database that the backup lacks',
        only_if: { name: named('form'), is: 'folder' },
        run: there(script([CARRY_OVER], path, fresh, file.path, ...file.companions)),
      })),
    ]),
    {
      title: 'Move the previous files aside, and the restored files into the folder',
      run: there(
        script([TAR_WITH_ATTRIBUTES, SWAP], path, fresh, kept, fact('form'), fact('mode'), fact('attributes')),
      ),
      capture: keptName(target),
      on_failure: halfMoved,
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
