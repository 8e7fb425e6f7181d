/**
 * The `manifests` probe checks that deployment manifests exist and render. It supports Git bundles, kustomizations and
 * files with checksums.
 */
import { rmSync, statSync } from 'node:fs';
import { basename, join, normalize } from 'node:path';
import type { ProbeOf } from '../../../../contract/check.ts';
import type { Evidence, ProbeResult } from '../../../../contract/readiness.ts';
import { pluralize } from '../../../../contract/wording.ts';
import { findProgramPath } from '../../../base/tool/find-program.ts';
import { createTemporaryFolder } from '../../../base/tool/temporary-folder.ts';
import { lastErrorLine, requireAnswer, runProgram } from '../../../backups/core/run-program.ts';
import { readChecksumFile, findChecksum } from '../../../backups/core/sums.ts';
import { verifySumsFile } from './dir.ts';
import { fail, unknown, pass } from '../../../backups/core/outcome.ts';
import type { ProbeContext, ProbeRunner } from '../probe.ts';

type Manifests = ProbeOf<'manifests'>;

const RENDER_MS = 120_000;

/** Renders and clones in temporary folders. The source is not modified, and nothing is fetched. */
export const probeManifests: ProbeRunner<'manifests'> = async (probe, context) => {
  const path = context.resolve(probe.path);
  if (statSync(path, { throwIfNoEntry: false }) === undefined) return fail(`${path} does not exist.`, { path });
  switch (probe.how) {
    case 'git-bundle':
      return judgeBundle(probe, path, context);
    case 'kustomize':
      return judgeKustomization(probe, path, context);
    case 'sums':
      return judgeSums(probe, path, context);
  }
};

/** `ref` is "COMMIT NAME". `wanted` is the start of a commit ID, a full ref name, or its last components. */
function isWanted(ref: string, wanted: string): boolean {
  return ref.startsWith(wanted) || ref.endsWith(` ${wanted}`) || ref.endsWith(`/${wanted}`);
}

/** Makes a bare clone, because `git bundle verify` does not read the objects. */
async function judgeBundle(probe: Manifests, path: string, context: ProbeContext): Promise<ProbeResult> {
  const git = findProgramPath('git', context.env);
  if (git === null) return unknown('tool-missing', "git was not found in the kit's toolbox or in PATH.", { path });
  const folder = createTemporaryFolder(context.scratchDir);
  const env = {
    GIT_CONFIG_NOSYSTEM: '1',
    GIT_CONFIG_GLOBAL: join(folder, 'none'),
    GIT_TERMINAL_PROMPT: '0',
    HOME: folder,
    LC_ALL: 'C',
  };
  const call = (args: string[]): ReturnType<typeof runProgram> =>
    runProgram(context, { argv: [git, ...args], cwd: folder, env }).then(requireAnswer);
  try {
    const clone = join(folder, 'clone');
    const cloned = await call(['clone', '--quiet', '--bare', '-c', 'transfer.fsckObjects=true', path, clone]);
    if (!cloned.ok) return fail(`${basename(path)} is not a complete Git bundle: ${lastErrorLine(cloned)}.`, { path });
    const heads = await call(['--git-dir', clone, 'for-each-ref', '--format=%(objectname) %(refname)']);
    const refs = heads.stdout.text.split('\n').filter((line) => line !== '');
    const evidence: Evidence = { path, refs: refs.slice(0, 50) };
    if (refs.length === 0) return fail(`${basename(path)} contains no branches or tags.`, evidence);
    const missing = (probe.contains ?? []).find((wanted) => !refs.some((ref) => isWanted(ref, wanted)));
    if (missing !== undefined) return fail(`${basename(path)} does not contain ${missing}.`, evidence);
    const checked = await call(['--git-dir', clone, 'fsck', '--full', '--no-dangling']);
    return checked.ok
      ? pass(`The Git bundle is complete: ${pluralize(refs.length, 'branch or tag', 'branches and tags')}.`, evidence)
      : fail(`${basename(path)} is corrupt: ${lastErrorLine(checked)}.`, evidence);
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

/** A kustomization with remote bases fails here, just as it would during an offline recovery. */
async function judgeKustomization(probe: Manifests, path: string, context: ProbeContext): Promise<ProbeResult> {
  const tool = ['kubectl', 'kustomize']
    .map((name) => ({ name, program: findProgramPath(name, context.env) }))
    .find(({ program }) => program !== null);
  if (tool === undefined || tool.program === null)
    return unknown(
      'tool-missing',
      "kubectl or kustomize is required, but neither was found in the kit's toolbox or in PATH.",
      { path },
    );
  const argv = tool.name === 'kubectl' ? [tool.program, 'kustomize', path] : [tool.program, 'build', path];
  const outcome = requireAnswer(await runProgram(context, { argv, cwd: context.scratchDir, timeoutMs: RENDER_MS }));
  if (!outcome.ok) return fail(`${basename(path)} failed to render: ${lastErrorLine(outcome)}.`, { path });
  const kinds = [...outcome.stdout.text.matchAll(/^kind: (\S+)/gmu)].map((match) => match[1] ?? '');
  const evidence: Evidence = { path, objects: kinds.length, kinds: [...new Set(kinds)].slice(0, 50) };
  if (kinds.length === 0) return fail(`${basename(path)} renders no objects.`, evidence);
  const missing = (probe.contains ?? []).find((text) => !outcome.stdout.text.includes(text));
  if (missing !== undefined)
    return fail(`The rendered output of ${basename(path)} does not contain "${missing}".`, evidence);
  return pass(`${basename(path)} renders ${pluralize(kinds.length, 'object', 'objects')}.`, evidence);
}

/**
 * The probe's `contains` field names files that the checksum file must list.
 * @param path A folder that contains SHA256SUMS, the checksum file itself, or a file listed in `sums`.
 */
async function judgeSums(probe: Manifests, path: string, context: ProbeContext): Promise<ProbeResult> {
  const sums =
    probe.sums === undefined
      ? statSync(path).isDirectory()
        ? join(path, 'SHA256SUMS')
        : path
      : context.resolve(probe.sums);
  const listed = readChecksumFile(sums);
  const { checked, fault } = await verifySumsFile(sums, context);
  const evidence: Evidence = { path, sums, checked };
  const isListed = statSync(path).isDirectory() || path === sums || findChecksum(listed, path) !== null;
  if (!isListed)
    return fail(`${basename(sums)} does not list ${basename(path)}, so its integrity cannot be verified.`, evidence);
  const missing = (probe.contains ?? []).find(
    (wanted) =>
      !listed.some(
        ({ name }) => normalize(name) === normalize(wanted) || normalize(name).endsWith(`/${normalize(wanted)}`),
      ),
  );
  if (missing !== undefined) return fail(`${basename(sums)} does not list ${missing}.`, evidence);
  return fault === null
    ? pass(`${pluralize(checked, 'file matches', 'files match')} ${basename(sums)}.`, evidence)
    : fail(fault, evidence);
}
