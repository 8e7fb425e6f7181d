/** Classifies a backup fault from the error messages of the tools that read the backup. */
import type { BackupFault } from '../../../../contract/readiness.ts';
import type { ObservedFault } from '../../../../contract/suspect.ts';
import { programsStartedBy } from '../../../runbooks/format/commands.ts';

/** Order matters: a wrong key makes the data look corrupt, and a truncated file also fails its checksum. */
const FAULT_PATTERNS: readonly (readonly [kind: BackupFault, words: RegExp])[] = [
  [
    'wrong-key',
    /\bbad decrypt\b|wrong (?:password|key|passphrase)|incorrect (?:password|key|passphrase)|no identity matched|decryption failed|unable to decrypt|no key could be found/iu,
  ],
  [
    'cut-off',
    /unexpected (?:end of (?:file|input|data|archive)|eof)|premature end|could not read from input file: end of file|truncated (?:gzip|input|archive|file|dump)|file (?:is|appears) truncated/iu,
  ],
  ['empty', /input file is too short \(read 0\b|archive is empty|dump is empty/iu],
  [
    'damaged',
    /crc error|invalid compressed data|not in gzip format|checksum (?:mismatch|error|failed|does not match)|did NOT match|disk image is malformed|file is not a database|did not find magic string|does not appear to be a valid archive|could not uncompress|data corruption|does not look like a tar archive|: FAILED$/iu,
  ],
  ['missing', /could not open input file .*no such file/iu],
];

/** Programs that restore or query data. Only for these does an empty result mean that nothing was restored. */
const DATA_PROGRAMS: ReadonlySet<string> = new Set([
  'pg_restore',
  'psql',
  'mysql',
  'mariadb',
  'sqlite3',
  'mongorestore',
  'mongosh',
  'restic',
  'pgbackrest',
]);
const NOTHING: ReadonlySet<string | undefined> = new Set(['0', '"0"', '""']);

/** Only the tail of the output is searched, because a failed restore prints its error last. */
const TAIL = 64 * 1024;

/**
 * @param texts The masked output of the step's commands.
 * @param reason Why the step failed. It only describes the data if the commands exited successfully.
 * @param measured The actual value of the first failed assertion.
 */
export function diagnoseBackupFault(
  stages: readonly (readonly string[])[],
  texts: readonly string[],
  { endedWell, reason, measured }: { endedWell: boolean; reason: string | null; measured?: string | undefined },
): ObservedFault | null {
  if (endedWell)
    return reason !== null &&
      NOTHING.has(measured) &&
      stages.some((argv) => programsStartedBy(argv).some(({ program }) => DATA_PROGRAMS.has(program)))
      ? { kind: 'empty', words: reason.slice(0, 500) }
      : null;
  const lines = texts.flatMap((text) => text.slice(-TAIL).split('\n')).map((line) => line.trim());
  for (const [kind, words] of FAULT_PATTERNS) {
    const line = lines.findLast((one) => words.test(one));
    if (line !== undefined) return { kind, words: line.slice(0, 500) };
  }
  return null;
}
