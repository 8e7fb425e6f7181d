/**
 * The `tool` probe checks that a program is in the kit's toolbox or in PATH, with a matching version and the pinned
 * digest.
 */
import { basename } from 'node:path';
import semver from 'semver';
import type { ProbeOf } from '../../../../contract/check.ts';
import type { Evidence } from '../../../../contract/readiness.ts';
import { runWithTimeLimit } from '../../../base/assertion/within-limit.ts';
import { toolboxFolders } from '../../../base/files/kit-folder.ts';
import { findProgramPath } from '../../../base/tool/find-program.ts';
import { hashFile } from '../../../base/files/hash-file.ts';
import { lastErrorLine, requireAnswer, runProgram } from '../../../backups/core/run-program.ts';
import { normalizeDigest } from '../../../backups/core/sums.ts';
import { fail, pass } from '../../../backups/core/outcome.ts';
import type { ProbeRunner } from '../probe.ts';

const VERSION_MS = 20_000;
const ANY_VERSION = String.raw`(\d+\.\d+(?:\.\d+)?(?:-[0-9A-Za-z.-]+)?|\d+)`;

export const probeTool: ProbeRunner<'tool'> = async (probe, context) => {
  const path = findProgramPath(/[\\/]/u.test(probe.tool) ? context.resolve(probe.tool) : probe.tool, context.env);
  if (path === null) return fail(`${probe.tool} was not found in the kit's toolbox or in PATH.`, { tool: probe.tool });
  const evidence: Evidence = {
    path,
    from: toolboxFolders(context.dataDir).some((folder) => path.startsWith(folder)) ? 'toolbox' : 'PATH',
  };
  const pinned = probe.sha256 === undefined ? context.pinned?.get(probe.tool)?.sha256 : normalizeDigest(probe.sha256);
  if (pinned !== undefined) {
    const { sha256 } = await hashFile(path, { signal: context.signal });
    evidence['sha256'] = sha256;
    if (sha256 !== pinned)
      return fail(`${path} does not match the pinned SHA-256 for ${probe.tool}.`, { ...evidence, pinned });
  }
  if (probe.version === undefined && probe.version_run === undefined)
    return pass(`${probe.tool} is available${pinned === undefined ? '' : ' and matches the pinned digest'}.`, evidence);
  if (probe.version !== undefined && semver.validRange(probe.version) === null)
    return fail(`"${probe.version}" is not a valid version range. Use a range such as >=15.2 <17.`, evidence);
  const argv = versionArgv(probe, path);
  const outcome = requireAnswer(await runProgram(context, { argv, cwd: context.scratchDir, timeoutMs: VERSION_MS }));
  if (!outcome.ok) return fail(`${probe.tool} failed to run: ${lastErrorLine(outcome)}.`, evidence);
  const version = findVersion(`${outcome.stdout.text}\n${outcome.stderr.text}`, probe.version_match);
  if (version === null)
    return fail(
      `${basename(path)} did not print a version${probe.version_match === undefined ? '' : ` that matches /${probe.version_match}/`}.`,
      evidence,
    );
  evidence['version'] = version.written;
  if (probe.version === undefined) return pass(`${probe.tool} ${version.written} is available.`, evidence);
  evidence['wanted'] = probe.version;
  const fits = semver.satisfies(version.comparable, probe.version, { includePrerelease: true });
  return fits
    ? pass(`${probe.tool} ${version.written} is available.`, evidence)
    : fail(`${probe.tool} ${version.written} is installed, but ${probe.version} is required.`, evidence);
};

/** If `version_run` starts with the tool's name, that name is replaced with the resolved path. */
function versionArgv(probe: ProbeOf<'tool'>, path: string): string[] {
  const run = probe.version_run ?? [probe.tool, '--version'];
  return run[0] === probe.tool ? [path, ...run.slice(1)] : [...run];
}

/**
 * Uses the first capture group of `pattern`, or the whole match. Partial versions such as 15 and 2.45 become 15.0.0 and
 * 2.45.0.
 */
function findVersion(text: string, pattern = ANY_VERSION): { written: string; comparable: string } | null {
  const expression = new RegExp(pattern, 'mu');
  const found = runWithTimeLimit(() => expression.exec(text));
  const match = found.done ? found.value : null;
  const written = match?.[1] ?? match?.[0];
  if (written === undefined || written === '') return null;
  const comparable = semver.valid(written) ?? semver.coerce(written)?.version;
  return comparable === undefined ? null : { written, comparable };
}
