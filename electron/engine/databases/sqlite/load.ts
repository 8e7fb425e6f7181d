/** Restores a SQLite file using only standard Linux utilities, including the BusyBox versions. */
import type { StepAction } from '../../../contract/step.ts';
import {
  ifOccupied,
  type LoadTarget,
  type ReplacedData,
  undoneName,
  stagedFile,
  keptName,
  onFailure,
  script,
} from '../core/load-target.ts';
import { requireEmpty } from '../core/require-empty.ts';
import { shellWord } from '../../../contract/quoting.ts';

const IF_ROOT = 'if [ "$(id -u)" = 0 ]; then';
const COUNT_FILE = [
  'set -e',
  'mkdir -p -m 700 -- "$(dirname -- "$1")"',
  'if [ -e "$1" ]; then echo 1; else echo 0; fi',
];

/** SQLite writes its journal next to the database, so the owner also needs write access to the folder. */
const MAKE_FOLDER = [
  'set -e',
  'umask 022',
  'd=$(dirname -- "$1")',
  'if [ ! -d "$d" ]; then mkdir -p -- "$d"; [ -z "$2" ] || chown -- "$2" "$d"; fi',
];

const OWN_THE_FILE = [
  'set -e',
  'if [ -e "$1" ]; then like=$1; chmod "$(stat -L -c %a "$1")" "$2"; else like=$(dirname -- "$1"); fi',
  `${IF_ROOT} chown "$(stat -L -c %u:%g "$like")" "$2"; fi`,
  '[ -z "$3" ] || chown -- "$3" "$2"',
];

/** The second argument is MODE, MODE/UID:GID or empty. The third is the target's own owner, which takes precedence. */
const LIKE_PRODUCTION = [
  'set -e',
  '[ -z "$2" ] || chmod "${2%/*}" "$1"',
  `[ -n "$3" ] || case $2 in */*) ${IF_ROOT} chown "\${2#*/}" "$1"; fi ;; esac`,
];

/** Copies rather than moves, so an interruption cannot separate the database from its journal. */
const KEEP_THE_FILE = [
  'set -e',
  'for end in "" -wal -shm -journal; do if [ -e "$1$end" ]; then [ ! -e "$2$end" ]; cp -p -- "$1$end" "$2$end"; fi; done',
];

const REPLACE_THE_FILE = [
  'set -e',
  'rm -f -- "$1-wal" "$1-shm" "$1-journal"',
  'mv -- "$2" "$1"',
  'if [ -e "$3" ]; then echo "Kept: $3"; else echo Kept: nothing; fi',
];

export function intoSqlite(target: LoadTarget): StepAction[] {
  const { name: path, owner = '', fact, onMachine: there } = target;
  const fresh = `${path}.${fact('new')}`;
  const kept = `${path}.${fact('kept')}`;
  const incomplete = {
    run: there(['rm', '-f', '--', fresh, ...['', '-wal', '-shm', '-journal'].map((end) => `${kept}${end}`)]),
    left: `The incomplete file ${fresh} may still exist. Delete it.`,
  };
  const likeProduction = {
    title: "Apply production's owner and mode, if they were measured",
    run: there(script(LIKE_PRODUCTION, fresh, fact('file_access'), owner)),
  };
  // On an empty target, the file can only have come with this run's restore of its folder. The check of the target does
  // not look at a path outside the system's volumes and folders.
  const ifProtected = target.isNewHost === true && target.isInFolder === true ? { only_if: ifOccupied(true) } : {};
  return [
    ...(target.mode === 'new'
      ? [requireEmpty('The database does not exist yet', there(script(COUNT_FILE, path)))]
      : []),
    { title: 'Create the database folder if it is missing', run: there(script(MAKE_FOLDER, path, owner)) },
    ...onFailure(incomplete, [
      {
        title: 'Write the database to a temporary file',
        // If cat were the last command, it would replace the shell and close stdout, and containerd would then close
        // stdin too.
        run: there(script(['set -e', 'umask 077', 'rm -f -- "$1"', 'cat > "$1"', 'echo written'], fresh), true),
        stdin: stagedFile(target, 'data'),
      },
      {
        title: 'Verify the checksum of the temporary file',
        run: there(['sha256sum', '--', fresh]),
        verify: [{ title: 'The checksum matches the verified backup', stdout: { contains: fact('staged_sha256') } }],
      },
      { title: "Set the file's owner and mode", run: there(script(OWN_THE_FILE, path, fresh, owner)) },
      ...(target.isNewHost === true ? [likeProduction] : []),
      {
        title: 'Save a copy of the existing database and its journal',
        ...ifProtected,
        run: there(script(KEEP_THE_FILE, path, kept)),
      },
    ]),
    {
      title: 'Swap in the restored database',
      run: there(script(REPLACE_THE_FILE, path, fresh, kept)),
      on_failure: { left: `The restored database may still be in ${fresh}, and the previous one in ${kept}.` },
      capture: keptName(target),
    },
  ];
}

export function describePutBack({ name, kept }: ReplacedData): string {
  const move = (from: string, to: string): string =>
    `for e in '' -wal -shm -journal; do [ ! -e ${from}"$e" ] || mv -- ${from}"$e" ${to}"$e"; done`;
  const paths = [name, kept, undoneName(kept)].map(shellWord).join(' ');
  return `run: (set -e -- ${paths}; test -e "$2"; ${move('"$1"', '"$3"')}; ${move('"$2"', '"$1"')})`;
}
