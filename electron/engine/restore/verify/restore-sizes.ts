/** Measures, during a restore test, what each `restore` step will send and store. One backup may serve several steps. */
import type { BackupFormatId, PartRestore } from '../../../contract/check.ts';
import type { RestoreSize } from '../../../contract/restore-size.ts';
import type { OpenedContent } from '../../backups/core/context.ts';
import type { BackupSpec } from '../../backups/core/spec.ts';
import { listRestoredPaths } from '../judge/judge-restored-parts.ts';
import { pathPattern } from '../../backups/names/selection.ts';
import type { BackupNode, OpenedNode } from '../read/node.ts';
import { folderOfInput } from '../../backups/core/backup-input.ts';
import { FORMATS } from '../../detection/formats/registry.ts';
import { sum } from '../../../contract/sum.ts';

const DISK_BLOCK = 4096;
const TAR_BLOCK = 512;

const roundUp = (size: number, block: number): number => Math.ceil(size / block) * block;

interface Selection {
  /** The path of the archive that has the files. Empty for the backup itself. */
  part: string;
  sent: number;
  restored: number;
}

export class RestoreSizes {
  readonly #spec: BackupSpec;
  /** The formats that were found as a folder instead of one file. */
  readonly #folders = new Set<BackupFormatId>();
  readonly #selections = new Map<PartRestore, Selection>();

  constructor(spec: BackupSpec) {
    this.#spec = spec;
  }

  /** An archive is reported after its parts, so the outermost match counts, as in a restore. */
  see({ name, isPart, engine, input, restored }: OpenedContent): void {
    if (input !== null && folderOfInput(input) !== null) this.#folders.add(engine);
    const above = isPart ? `${name}/` : '';
    for (const restore of this.#spec.restores ?? []) {
      const { into, only = '' } = restore;
      if (into !== 'folder' || restored?.files === undefined) continue;
      const pattern = ['', '.'].includes(only) ? null : pathPattern(only);
      const selection = { part: isPart ? name : '', sent: 0, restored: 0 };
      for (const file of restored.files.list) {
        if (pattern?.test(above + file.name) === false) continue;
        selection.sent += TAR_BLOCK + roundUp(file.size, TAR_BLOCK);
        selection.restored += roundUp(file.size, DISK_BLOCK);
      }
      if (selection.sent > 0 || !(isPart || this.#selections.has(restore))) this.#selections.set(restore, selection);
    }
  }

  /** Omits a step whose data the test has not reached. */
  list(tree: BackupNode): RestoreSize[] {
    if (tree.state !== 'opened') return [];
    return (this.#spec.restores ?? []).flatMap((restore) => {
      const files = this.#selections.get(restore);
      const part = files?.part ?? listRestoredPaths(tree, restore, this.#spec.database)[0] ?? '';
      const levels = levelsDownTo(tree, part);
      const { facts } = levels.at(-1) ?? tree;
      const staged = sum(levels.map((level) => stagedBytes(level, level !== tree, this.#folders.has(level.engine))));
      const isDump = facts.files_bytes === undefined && (facts.sent_bytes ?? facts.restored_bytes) !== undefined;
      // A backup that was too large to unpack still shows how much space is missing at least.
      if (files === undefined && !isDump && staged === 0) return [];
      return {
        into: restore.into,
        only: restore.only ?? '',
        sent: files?.sent ?? contentBytes({ facts }),
        restored: files?.restored ?? facts.database_bytes ?? null,
        staged,
      };
    });
  }
}

function levelsDownTo(outer: OpenedNode, path: string): OpenedNode[] {
  const part = outer.content?.parts.find(({ name }) => `${path}/`.startsWith(`${name}/`));
  return part?.node.state === 'opened'
    ? [outer, ...levelsDownTo(part.node, path.slice(part.name.length + 1))]
    : [outer];
}

const contentBytes = ({ facts }: Pick<OpenedNode, 'facts'>): number =>
  facts.sent_bytes ??
  facts.files_bytes ??
  Math.max(facts.restored_bytes ?? 0, facts.database_bytes ?? 0, facts.size ?? 0);

/** A format with random access is unpacked on the laptop, and is copied there first unless it is a local file. */
function stagedBytes(level: OpenedNode, isPart: boolean, isFolder: boolean): number {
  const { engine, facts } = level;
  const format = FORMATS[engine];
  if (engine === 'restic' || engine === 'folder' || ('isSequential' in format && !isFolder)) return 0;
  const copy = isPart || facts.fetch_ms !== undefined ? (facts.fetched_bytes ?? facts.size ?? 0) : 0;
  const isReadInPlace =
    ['borg', 'zip', '7z'].includes(engine) || (format.transfer !== undefined && engine !== 'mongodump');
  if (isReadInPlace) return copy;
  // These are checked in a second copy.
  const isDoubled = ['sqlite', 'sqlite-text', 'redis'].includes(engine);
  return copy + contentBytes(level) * (isDoubled ? 2 : 1);
}
