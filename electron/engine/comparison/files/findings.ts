/** Finds out what has become of each file of a measurement in another one. */
import { parentOf } from '../../backups/streamed/entry-tree.ts';
import { fingerprintsOf } from './fingerprints.ts';
import type { FileGroup, TreeEntry } from './measured.ts';
import { isRuntimeFile, isWithin } from './paths.ts';
import type { Presence, TreeIndex } from './tree-index.ts';

export type Loss = 'missing' | 'altered';
export type Explanation = 'newer' | 'changed' | 'moved' | 'cleaned' | 'unneeded';
export type Doubt = 'concurrent' | 'maybe-deleted' | 'undated' | 'unsampled' | 'unread' | 'replaced' | 'removed';
export type Fate = 'same' | Loss | Explanation | Doubt;

/** One named file, or those files of a group that share a fate. */
export interface Finding {
  fate: Fate;
  /** Whether the other measurement has the path. */
  isPresent: boolean;
  folder: string;
  file?: TreeEntry;
  files: number;
  bytes: number;
}

export interface FileRules {
  absent(file: TreeEntry): Fate;
  /** @param other Undefined if only its fingerprint is known. */
  differing(file: TreeEntry, other: TreeEntry | undefined): Fate;
  grouped(group: FileGroup, presence: 'absent' | 'resized', count: number): Fate;
  /** Whether an absent write-ahead log is a loss. */
  needsLog?(log: TreeEntry, database: TreeEntry): boolean;
}

const LOG_ENDING = '-wal';

/** @param unneeded Files and folders that may be absent. */
export function traceFiles(
  expected: TreeIndex,
  found: TreeIndex,
  rules: FileRules,
  unneeded: readonly string[],
): Finding[] {
  const isUnneeded = (path: string): boolean => unneeded.some((outer) => isWithin(path, outer));
  const hasSameKey = expected.tree.key_id === found.tree.key_id;

  const isNeededLog = (file: TreeEntry): boolean => {
    const database = file.path.endsWith(LOG_ENDING) ? expected.get(file.path.slice(0, -LOG_ENDING.length)) : undefined;
    return database !== undefined && !isUnneeded(database.path) && rules.needsLog?.(file, database) === true;
  };

  const fateOfFile = (file: TreeEntry, presence: Presence): Fate => {
    if (presence === 'unknown') return 'unsampled';
    const other = found.get(file.path);
    if (presence === 'present' && (file.digest === undefined || file.digest === other?.digest)) return 'same';
    if (presence === 'absent' && isNeededLog(file)) return 'missing';
    if (isRuntimeFile(file) || isUnneeded(file.path)) return 'unneeded';
    if (presence === 'absent') return rules.absent(file);
    const fate = rules.differing(file, other);
    const isUnread = presence === 'present' && (other?.digest === undefined || !hasSameKey);
    return isUnread && fate === 'altered' ? 'unread' : fate;
  };

  const fateOfGroup = (group: FileGroup, presence: Presence, count: number): Fate => {
    if (presence === 'present') return 'same';
    if (isUnneeded(group.folder)) return 'unneeded';
    return presence === 'unknown' ? 'unsampled' : rules.grouped(group, presence, count);
  };

  const findings = expected.files.map((file): Finding => {
    const presence = found.find(file);
    const isPresent = presence === 'present' || presence === 'resized';
    return {
      fate: fateOfFile(file, presence),
      isPresent,
      folder: parentOf(file.path),
      file,
      files: 1,
      bytes: file.size,
    };
  });
  for (const group of expected.tree.groups) {
    const counts = countPresences(group, found);
    for (const presence of ['present', 'resized', 'absent', 'unknown'] as const) {
      const files = counts[presence];
      if (files <= 0) continue;
      const fate = fateOfGroup(group, presence, files);
      const bytes = Math.round((group.bytes * files) / Math.max(files, group.files));
      findings.push({
        fate,
        isPresent: presence === 'present' || presence === 'resized',
        folder: group.folder,
        files,
        bytes,
      });
    }
  }
  return findings;
}

/** Well above the share of absent files whose fingerprints match another file's by chance. */
const CHANCE_MATCHES = 0.02;

export function countPresences(group: FileGroup, found: TreeIndex): Record<Presence, number> {
  const fingerprints = fingerprintsOf(group);
  const counts = { present: 0, resized: 0, absent: 0, unknown: group.files - fingerprints.length };
  for (const fingerprint of fingerprints) counts[found.findFingerprint(fingerprint)] += 1;
  const lacksFolder = group.folder !== '' && found.get(group.folder) === undefined;
  if (!lacksFolder || counts.present + counts.resized >= counts.absent * CHANCE_MATCHES) return counts;
  return { present: 0, resized: 0, absent: group.files, unknown: 0 };
}
