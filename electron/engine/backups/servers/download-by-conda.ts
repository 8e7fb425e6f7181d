/**
 * Downloads packages with an installed micromamba, mamba or conda, which is already configured to reach conda-forge.
 * Nothing is installed.
 */
import { basename, join } from 'node:path';
import { EngineError } from '../../../contract/errors.ts';
import { toolEnvironment } from '../../base/tool/environment.ts';
import { findProgramPath } from '../../base/tool/find-program.ts';
import type { FetchContext } from './fetch-package.ts';
import { seriesOf, SERVERS, splitPackageName, type PinnedBuild } from './pinned-builds.ts';
import { runSetupProgram } from './run-setup-program.ts';

export const CONDA_FORGE = ['--override-channels', '--channel', 'conda-forge'];

export interface Conda {
  name: string;
  /** Returns stdout. */
  run(args: string[]): Promise<string>;
  /** Downloads packages by name or URL, and returns the directory that contains them. */
  download(packages: string[]): Promise<string>;
}

/**
 * Returns null if no conda client is installed.
 * @param work An empty directory.
 */
export function findConda(work: string, context: FetchContext): Conda | null {
  const settings = Object.keys(context.env).filter((name) => /^(?:CONDA|MAMBA|XDG_)/u.test(name));
  const env = toolEnvironment(context.env, settings);
  // These commands are often shell functions, and the variables point to the real executables.
  const names = ['micromamba', 'mamba', env['MAMBA_EXE'] ?? '', 'conda', env['CONDA_EXE'] ?? ''];
  const [program] = names.flatMap((name) => findProgramPath(name, env) ?? []);
  if (program === undefined) return null;
  const cache = join(work, 'packages');
  const run: Conda['run'] = (args) =>
    runSetupProgram(
      [program, ...args],
      { cwd: work, env: { ...env, CONDA_PKGS_DIRS: cache }, signal: context.signal },
      'Check the network, or specify a conda-forge mirror or a folder with the packages: --from ADDRESS-or-FOLDER.',
    );
  const download: Conda['download'] = async (packages) => {
    await run([
      'create',
      '--yes',
      '--quiet',
      '--download-only',
      ...CONDA_FORGE,
      '--prefix',
      join(work, 'unused'),
      ...packages,
    ]);
    return cache;
  };
  return { name: basename(program), run, download };
}

/**
 * Returns the directory that contains the packages.
 * @param work An empty directory.
 */
export async function downloadByConda(
  build: PinnedBuild,
  work: string,
  context: FetchContext & { progress(doing: string): void },
): Promise<string> {
  const conda = findConda(work, context);
  if (conda === null) throw noSource(build);
  context.progress(`Downloading with ${conda.name}`);
  return conda.download(build.packages.map(splitPackageName).map((one) => `${one.name}=${one.version}=${one.build}`));
}

function noSource({ name, version }: PinnedBuild): EngineError {
  const series = seriesOf(name, version);
  return new EngineError('not-found', `No download source is available for ${SERVERS[name].title} ${series}.`, {
    hint: [
      'Do one of the following:',
      '1. Add --from ADDRESS with the URL of the conda-forge channel or your mirror.',
      '2. Install micromamba, mamba or conda, and run this command again.',
      `3. Offline: run \`blackstart kit add ${name}@${series} --save FOLDER\` on another laptop, copy the folder here, and add --from FOLDER.`,
    ].join('\n  '),
  });
}
