/** Replaces Blackstart's own staging in the recovery plan, so that the load actions can run with standard tools. */
import type { BackupFormatId } from '../../../contract/check.ts';
import type { StageFact } from '../../../contract/stage-request.ts';
import { scriptFile } from '../../base/shell/script-file.ts';

export interface ManualStaging {
  /**
   * A bash script that reads the whole backup, and fails if it is truncated. It must change neither the backup nor the
   * target. It runs on the operator's computer with `set -e` and `pipefail`, in an empty folder, where it writes the
   * files that the load actions read.
   *
   * Variables:
   * - `BACKUP`: the absolute path of a decrypted and decompressed file, or of a folder.
   * - `DATABASE`: the database to take from the backup. If empty, take `TARGET` or else the only one.
   * - `TARGET` and `OWNER`: the target's database name or path, and its owner, which may be empty.
   * - `ALL_DATABASES` and `HAS_OWNERS`: `true` or `false`. The latter is false for an archive without file owners.
   * - `USER_IDS` and `GROUP_IDS`, if set: the ids that differ on the target, as lines for tar's `--owner-map`.
   *
   * Functions: `fact NAME VALUE`, `fail MESSAGE`, and `client COMMAND…`, which runs one of `clients` on the target.
   */
  script: string;
  /** The facts that the script sets. `staged`, `new` and `kept` always exist. An action that needs another is a gap. */
  facts: readonly StageFact[];
  /** The formats that the script reads, each with the name endings that identify an untested backup. */
  formats: Partial<Record<BackupFormatId, readonly string[]>>;
  /** The programs that the script runs on the target. */
  clients: readonly string[];
  /** The programs that it runs on the operator's computer, apart from standard utilities. */
  programs: readonly string[];
  /** A query that returns 0 if the target has no data. Without it, a rebuild treats the target as occupied. */
  countTables?: string;
  /** A `sed -nE` script that turns the messages of an action with `hides_rows` into the text that its assertions read. */
  summary?: string;
}

/** Defines the shell function `select_database`, for a dump that can have several databases. */
export const SELECT_DATABASE = scriptFile(new URL('./select-database.sh', import.meta.url));
