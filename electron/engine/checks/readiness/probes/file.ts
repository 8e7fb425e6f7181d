/** The `file` probe checks a file's existence, size, age and checksum. */
import { accessSync, constants, statSync } from 'node:fs';
import { basename } from 'node:path';
import type { ProbeOf } from '../../../../contract/check.ts';
import type { Evidence, ProbeResult } from '../../../../contract/readiness.ts';
import { sizeBytes } from '../../../../contract/scalars.ts';
import { formatBytes } from '../../../../contract/wording.ts';
import { ageSeconds, judgeAge, ageFault } from '../../../backups/core/age.ts';
import { judgeBackupSchedule } from '../../../backups/core/schedule.ts';
import {
  normalizeDigest,
  matchesChecksum,
  readChecksumFile,
  formatAlgorithm,
  findChecksum,
  describeWeakness,
} from '../../../backups/core/sums.ts';
import { hashWithProgress } from '../../../backups/core/hash-with-progress.ts';
import { attempt } from '../../../base/platform/attempt.ts';
import { warn, fail, pass } from '../../../backups/core/outcome.ts';
import type { ProbeContext, ProbeRunner } from '../probe.ts';

/**
 * Runs the cheapest checks first and stops at the first failure. Only hashes the file if there is an expected digest.
 */
export const probeFile: ProbeRunner<'file'> = async (probe, context) => {
  const path = context.resolve(probe.path);
  const state = statSync(path, { throwIfNoEntry: false });
  if (state === undefined) return fail(`${path} does not exist.`, { path });
  if (!state.isFile()) return fail(`${path} is not a file.`, { path });
  const evidence: Evidence = { path, size: state.size, age_s: ageSeconds(state.mtimeMs, context.clock.now()) };
  if (!isReadable(path)) return fail(`Cannot read ${path}: permission denied.`, evidence);
  const least = probe.min_size === undefined ? 1 : sizeBytes(probe.min_size);
  if (state.size < least)
    return fail(
      state.size === 0
        ? `${basename(path)} is empty.`
        : `${basename(path)} is ${formatBytes(state.size)}; expected at least ${formatBytes(least)}.`,
      evidence,
    );
  const age = judgeAge(basename(path), state.mtimeMs, context.clock.now(), probe.max_age);
  if (!age.ok) return ageFault(age, evidence);
  const { fault, weakness } = await judgeContent(probe, path, evidence, context);
  if (fault !== null) return fault;
  const copies = judgeBackupSchedule(probe, [state.mtimeMs], context.clock.now());
  const found = { ...evidence, ...copies.evidence };
  const warnings = [
    ...(copies.warnings.length === 0 ? [] : [`${basename(path)}: ${copies.warnings.join(' ')}`]),
    ...(weakness === null ? [] : [`The checksum of ${basename(path)} matches. ${weakness}.`]),
  ];
  if (warnings.length > 0) return warn(warnings.join(' '), found);
  return pass(
    `${basename(path)} exists: ${formatBytes(state.size)}${evidence['sha256'] === undefined ? '' : ', checksum matches'}.`,
    found,
  );
};

/** Compares the file with the check's digest and with its entry in the checksum file, where these are set. */
async function judgeContent(
  probe: ProbeOf<'file'>,
  path: string,
  evidence: Evidence,
  context: ProbeContext,
): Promise<{ fault: ProbeResult | null; weakness: string | null }> {
  const name = basename(path);
  if (probe.sums === undefined && probe.sha256 === undefined) return { fault: null, weakness: null };
  const entries = probe.sums === undefined ? null : readChecksumFile(context.resolve(probe.sums));
  const sha256 = await hashWithProgress(path, context);
  evidence['sha256'] = sha256;
  const sum = entries === null ? undefined : findChecksum(entries, path, sha256);
  if (sum === null)
    return { fault: fail(`${probe.sums ?? ''} has no checksum for ${name}.`, evidence), weakness: null };
  const changed = (algorithm: string, expected: string): ProbeResult =>
    fail(`${name} is corrupt or was modified: ${algorithm} checksum mismatch.`, { ...evidence, expected });
  const pinned = probe.sha256 === undefined ? sha256 : normalizeDigest(probe.sha256);
  if (pinned !== sha256) return { fault: changed('SHA-256', pinned), weakness: null };
  if (sum === undefined || (await matchesChecksum(sum, path, { signal: context.signal, known: sha256 })))
    return { fault: null, weakness: sum === undefined || probe.sha256 !== undefined ? null : describeWeakness(sum) };
  return { fault: changed(formatAlgorithm(sum), sum.digest), weakness: null };
}

/** Tests access for this process instead of checking the mode bits, which do not apply to root. */
export function isReadable(path: string): boolean {
  return attempt(() => accessSync(path, constants.R_OK)) !== null;
}
