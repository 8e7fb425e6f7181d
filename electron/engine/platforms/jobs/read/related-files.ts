/** Adds the files that a job uses without naming them in its shell code. */
import { posix } from 'node:path';
import type { SnapshotGap } from '../../../../contract/snapshot.ts';
import { gap, unreadableGap } from '../../../snapshots/sources/gaps.ts';
import { isInside, parseEntries } from '../../../snapshots/sources/host-files.ts';
import { applicationOf } from '../../systemd/read/classify-path.ts';
import { entryOf, type JobHost } from './job-host.ts';
import type { ScriptWalk } from './script-walk.ts';
import { INTERPRETER } from './shell-walk.ts';
import { pythonImportsOf } from './global-modules.ts';

const CODE: Readonly<Record<string, readonly string[]>> = {
  python: ['*.py'],
  php: ['*.php'],
  perl: ['*.pl', '*.pm'],
  ruby: ['*.rb', 'Gemfile*'],
  node: ['*.js', '*.[cm]js', '*.ts', 'package.json'],
};
const SETTINGS = ['.env', '*.env', 'config.*', 'settings.*', '*credentials*.json', '*.ini', '*.cfg', '*.toml'];
const MAX_CODE_FILES = 1_500;

/**
 * A script's folder is not stored as a whole, because it often holds the job's data too.
 * @returns The library folders, which are stored as programs.
 */
export async function addRelatedCode(
  on: JobHost,
  walk: ScriptWalk,
): Promise<{ libraries: string[]; gaps: SnapshotGap[] }> {
  const libraries = await findVirtualEnvironments(on, walk.pathsUsedAs('program'));
  const gaps: SnapshotGap[] = [];
  for (const [script, { language, folder }] of walk.foreignScripts) {
    if (libraries.some((library) => isInside(script, library))) continue;
    const family = INTERPRETER.exec(language)?.[0] ?? '';
    if (family === 'python') for (const path of modulesOf((await on.text(script)) ?? '')) walk.add(path, 'program');
    const root = applicationOf(script, folder);
    if (root === script || root.startsWith('/etc/cron.')) continue;
    const answer = await on.host.ask('job_code', [root, ...(CODE[family] ?? []), ...SETTINGS]);
    const entries = parseEntries(answer.stdout).filter(({ path }) => isInside(path, root));
    if (entries.length > MAX_CODE_FILES) {
      const fix = `If another system restores it, exclude "file:${root}".`;
      gaps.push(
        gap(
          'config',
          'warn',
          `A job runs the application in ${root}, which is too large to store. ${fix}`,
          `file:${root}`,
        ),
      );
      continue;
    }
    if (answer.stderr !== '')
      gaps.push(unreadableGap(root, { fault: answer.isRefused ? 'refused' : 'denied', detail: '' }));
    for (const { kind, path } of entries)
      if (kind === 'folder') libraries.push(path);
      else walk.add(path, 'argument');
  }
  return { libraries, gaps };
}

async function findVirtualEnvironments(on: JobHost, programs: readonly string[]): Promise<string[]> {
  const markers = programs.map((path) => posix.resolve(path, '../../pyvenv.cfg'));
  const traceOf = await on.tracer.trace(markers);
  return markers.flatMap((marker) => entryOf(traceOf(marker)) ?? []).map(({ path }) => posix.dirname(path));
}

/** Returns where Debian's packages would have the modules that a Python script imports. */
function modulesOf(script: string): string[] {
  return pythonImportsOf(script).map((name) => `/usr/lib/python3/dist-packages/${name}/__init__.py`);
}
