/** The `dir` probe checks that a folder contains files, and verifies their size, age and checksums. */
import { createHash } from 'node:crypto';
import { statSync } from 'node:fs';
import { basename, relative } from 'node:path';
import type { Evidence } from '../../../../contract/readiness.ts';
import { sizeBytes } from '../../../../contract/scalars.ts';
import { pluralize, formatBytes } from '../../../../contract/wording.ts';
import { listFiles, type FoundFile, latestTime } from '../../../base/files/file-access.ts';
import { ageSeconds, judgeAge, ageFault } from '../../../backups/core/age.ts';
import { hashFile } from '../../../base/files/hash-file.ts';
import { judgeBackupSchedule } from '../../../backups/core/schedule.ts';
import { normalizeDigest, matchesChecksum, readChecksumFile, reportChecking } from '../../../backups/core/sums.ts';
import { toSlashes } from '../../../base/platform/paths.ts';
import { InconclusiveError, warn, fail, pass } from '../../../backups/core/outcome.ts';
import type { ProbeContext, ProbeRunner } from '../probe.ts';

/** Lists files recursively without following symlinks. The checksum file may be inside or next to the folder. */
export const probeDir: ProbeRunner<'dir'> = async (probe, context) => {
  const path = context.resolve(probe.path);
  const state = statSync(path, { throwIfNoEntry: false });
  if (state === undefined) return fail(`Folder ${path} does not exist.`, { path });
  if (!state.isDirectory()) return fail(`${path} is not a folder.`, { path });
  const files = listFiles(path);
  const size = files.reduce((sum, file) => sum + file.size, 0);
  if (files.length === 0) return fail(`Folder ${path} contains no files.`, { path, files: 0 });
  const newest = latestTime(files);
  const evidence: Evidence = { path, files: files.length, size, age_s: ageSeconds(newest, context.clock.now()) };
  const least = probe.min_size === undefined ? 1 : sizeBytes(probe.min_size);
  if (size < least)
    return fail(`${path} contains ${formatBytes(size)}; expected at least ${formatBytes(least)}.`, evidence);
  const age = judgeAge(`The latest file in ${basename(path)}`, newest, context.clock.now(), probe.max_age);
  if (!age.ok) return ageFault(age, evidence);
  const sums = probe.sums === undefined ? null : await verifySumsFile(context.resolve(probe.sums), context, files);
  if (sums !== null && sums.fault !== null) return fail(sums.fault, { ...evidence, checked: sums.checked });
  if (probe.sha256 !== undefined) {
    const digest = await folderDigest(path, files, context);
    if (digest !== normalizeDigest(probe.sha256))
      return fail(`${path} was modified: its digest does not match the expected value.`, {
        ...evidence,
        sha256: digest,
      });
    evidence['sha256'] = digest;
  }
  // Schedule and retention problems are only warnings, because the existing backups are intact.
  const times = files.map((file) => file.mtimeMs);
  const copies = judgeBackupSchedule(probe, times, context.clock.now());
  const found = { ...evidence, ...copies.evidence, ...(sums === null ? {} : { checked: sums.checked }) };
  if (copies.warnings.length > 0) return warn(`${basename(probe.path)}: ${copies.warnings.join(' ')}`, found);
  const matching = sums === null ? '' : `; ${pluralize(sums.checked, 'checksum matches', 'checksums match')}`;
  return pass(`${basename(probe.path)} contains ${pluralize(files.length, 'file', 'files')}${matching}.`, found);
};

/**
 * Verifies every entry in a checksum file. `fault` names the first missing or modified file and counts the others.
 * @param found Files that were already listed, to avoid another stat call.
 */
export async function verifySumsFile(
  path: string,
  context: ProbeContext,
  found: readonly FoundFile[] = [],
): Promise<{ checked: number; fault: string | null }> {
  const entries = readChecksumFile(path);
  const sizes = new Map(found.map((file) => [file.path, file.size]));
  const faults: string[] = [];
  for (const [index, entry] of entries.entries()) {
    if (entry.path === null)
      throw new InconclusiveError(
        'sums-ambiguous',
        `${basename(path)} contains a checksum without a file name. Add the file name after the checksum.`,
      );
    const size = sizes.get(entry.path) ?? sizeOfFile(entry.path);
    reportChecking(context, { name: entry.name, size: size ?? 0 }, index, entries.length);
    if (size === null) faults.push(`${entry.name} is missing`);
    else if (!(await matchesChecksum(entry, entry.path, { signal: context.signal, size })))
      faults.push(`${entry.name} is corrupt or was modified`);
  }
  const more = faults.length > 1 ? ` (${pluralize(faults.length - 1, 'other file', 'other files')} also failed)` : '';
  return {
    checked: entries.length,
    fault: faults[0] === undefined ? null : `${faults[0]}: its checksum in ${basename(path)} does not match${more}.`,
  };
}

/** Returns null if the path does not exist or is not a regular file. */
function sizeOfFile(path: string): number | null {
  const state = statSync(path, { throwIfNoEntry: false });
  return state?.isFile() === true ? state.size : null;
}

/** Returns the SHA-256 of the `sha256sum` output for all files, sorted by name. */
async function folderDigest(folder: string, files: FoundFile[], context: ProbeContext): Promise<string> {
  const hash = createHash('sha256');
  for (const file of files.toSorted((a, b) => (toSlashes(a.path) < toSlashes(b.path) ? -1 : 1))) {
    const { sha256 } = await hashFile(file.path, { signal: context.signal, size: file.size });
    hash.update(`${sha256}  ${toSlashes(relative(folder, file.path))}\n`);
  }
  return hash.digest('hex');
}
