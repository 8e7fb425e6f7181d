/** Sorts the paths that jobs use into stored files, programs, empty working folders, packages and data. */
import { posix } from 'node:path';
import type { HostJob } from '../../../../contract/host-jobs.ts';
import type { SnapshotGap } from '../../../../contract/snapshot.ts';
import { ALL_LEVELS, ConfigFiles } from '../../../snapshots/sources/config-files.ts';
import { unreadableGap, gap } from '../../../snapshots/sources/gaps.ts';
import { type HostEntry, isInside, parseEntries } from '../../../snapshots/sources/host-files.ts';
import { applicationOf, DATABASE_FILE, isShared } from '../../systemd/read/classify-path.ts';
import { CRON_FILE, HOST_FILE, VOLATILE } from '../../systemd/read/operating-system.ts';
import { pathsIn } from '../../systemd/read/references.ts';
import type { Trace } from '../../systemd/read/trace-paths.ts';
import { pausedPathOf, STATE_FOLDER } from '../paused-state.ts';
import { entryOf, type JobHost, LARGEST_TEXT } from './job-host.ts';
import { isContainerEngine, type PathUse, SEARCH_PATH, type ScriptWalk } from './script-walk.ts';
import { INTERPRETER } from './shell-walk.ts';
import { pythonImportsOf } from './global-modules.ts';

type Needs = Pick<HostJob, 'files' | 'programs' | 'mounts'>;

export interface Surroundings {
  mounts: HostJob['mounts'];
  /** The real paths of what any job writes, backs up, or uses as a repository. */
  output: readonly string[];
  source: readonly string[];
  repository: readonly string[];
  /** The periodic scripts, which are the only files of cron that a job may lead to. */
  scripts: readonly string[];
}

const DATA_FILE = /^\/var\/(?:log|cache)\/|\.(?:log|pid|lock|dump|bak|rdb|aof|tar|t?gz|bz2|xz|zst|zip|prom)$/u;
const ENGINE_STORAGE = /^\/var\/lib\/(?:docker|containerd|containers)(?:\/|$)/u;
/** Installing one of these links would enable a unit. */
const ENABLES_UNIT = /\/systemd\/.*\.(?:wants|requires)(?:\/|$)/u;
const SYSTEM_LINK = /^\/(?:(?:s?bin|lib\w*)$|usr\/(?!local\/)|etc\/alternatives\/|snap\/)/u;
const SETTINGS_FOLDER = /^(?:\/usr\/local)?\/etc\//u;
/** A line that is only a path belongs to a list of what to back up or exclude. */
const LIST_ITEM = /^[ \t+!-]*\/.*$/gmu;
const LARGEST_KEY = 16 * 1024;

export class JobFiles {
  readonly config: ConfigFiles;
  readonly programs = new Set<string>();
  readonly gaps: SnapshotGap[] = [];
  readonly #on: JobHost;
  readonly #around: Surroundings;

  constructor(on: JobHost, around: Surroundings) {
    this.#on = on;
    this.#around = around;
    this.config = new ConfigFiles(on.files);
  }

  async collect(walk: ScriptWalk): Promise<Needs> {
    const { libraries, gaps } = await addRelatedCode(this.#on, walk);
    const needs: Needs = { files: [...libraries], programs: [], mounts: [] };
    this.gaps.push(...gaps);
    for (const path of libraries) this.programs.add(path);
    for (const path of walk.pathsUsedAs('output')) walk.add(posix.dirname(path), 'output');
    // A settings file can add further paths, which the next round takes.
    const done = new Map<string, number>();
    for (;;) {
      const round = [...walk.paths].filter(([path, uses]) => done.get(path) !== uses.size);
      if (round.length === 0) return needs;
      for (const [path, uses] of round) done.set(path, uses.size);
      const traceOf = await this.#on.tracer.trace(round.map(([path]) => path));
      await Promise.all(round.map(([path, uses]) => this.#take({ path, uses, trace: traceOf(path), walk, needs })));
    }
  }

  async #take(used: Used): Promise<void> {
    const { path, uses, trace, needs } = used;
    const { target } = trace;
    const real = entryOf(trace)?.path ?? path;
    const mount = this.#around.mounts.find((one) => isInside(real, one.path));
    if (mount !== undefined) return void needs.mounts.push(mount);
    const isNeeded = uses.has('program') || uses.has('settings');
    if ('fault' in target) {
      if (target.fault === 'denied' && isNeeded) this.gaps.push(unreadableGap(path, target));
      return;
    }
    if (target.kind === 'other' || this.#isOfHost(path) || this.#isOfHost(real)) return;
    const { repository } = this.#around;
    if (!isNeeded && (ENGINE_STORAGE.test(real) || repository.some((folder) => isInside(real, folder)))) return;
    if (target.kind === 'folder') await this.#takeFolder(used, target);
    else if (uses.has('program')) await this.#takeProgram(used, target);
    else if (isNeeded || (await this.#isSettingsFile(used, target))) await this.#takeSettings(used, target);
  }

  #isOfHost(path: string): boolean {
    if (CRON_FILE.test(path)) return !this.#around.scripts.some((one) => [one, pausedPathOf(one)].includes(path));
    return [HOST_FILE, VOLATILE, ENABLES_UNIT].some((pattern) => pattern.test(path)) || isInside(path, STATE_FOLDER);
  }

  async #takeFolder(used: Used, folder: HostEntry): Promise<void> {
    const { uses, trace, walk } = used;
    const { path } = folder;
    if (isShared(path) || (trace.package !== null && !uses.has('settings'))) return;
    const isData = [...this.#around.source, ...this.#around.output].includes(path);
    if (uses.has('settings') || (SETTINGS_FOLDER.test(path) && !isData)) {
      const { entries, problem, isTruncated } = await this.#on.files.list(path, ALL_LEVELS);
      if (problem !== null) this.gaps.push(unreadableGap(path, problem));
      walk.isTruncated ||= isTruncated;
      for (const entry of entries)
        if (entry.kind !== 'folder') walk.add(entry.path, uses.has('settings') ? 'settings' : 'argument');
    }
    if (uses.has('argument') || uses.has('output')) await this.#store(used, [folder]);
  }

  async #takeProgram(used: Used, file: HostEntry): Promise<void> {
    const { path, trace, needs } = used;
    const isSnap = path.startsWith('/snap/');
    if (trace.package !== null || isSnap || isContainerEngine(path)) {
      const isCommand = [...SEARCH_PATH, '/bin', '/sbin'].includes(posix.dirname(path));
      const owner = isContainerEngine(path) ? posix.basename(path) : trace.package;
      needs.programs.push({ name: isCommand ? posix.basename(path) : file.path, package: isSnap ? null : owner });
      return isContainerEngine(path) ? undefined : this.#store(used, []);
    }
    // A script often contains a password, and programs are not encrypted.
    if (file.size <= LARGEST_TEXT || CRON_FILE.test(file.path)) return this.#store(used, [file]);
    const root = this.#rootOfProgram(file.path);
    this.programs.add(root);
    needs.files.push(root);
    await this.#store(used, []);
  }

  /** An installation with subfolders has its libraries beside the program, unless a job keeps data in it. */
  #rootOfProgram(path: string): string {
    const root = applicationOf(path, null);
    const { output, source, repository } = this.#around;
    const hasData = [...output, ...source, ...repository].some((data) => isInside(data, root));
    return /^\/(?:opt|usr)\//u.test(root) && root !== posix.dirname(path) && !hasData ? root : path;
  }

  async #isSettingsFile({ uses, trace }: Used, { path, size }: HostEntry): Promise<boolean> {
    const { output, source } = this.#around;
    if (output.includes(path) || DATA_FILE.test(path) || DATABASE_FILE.test(path)) return false;
    if (!uses.has('argument') && (source.includes(path) || trace.package !== null)) return false;
    if (trace.package !== null && !SETTINGS_FOLDER.test(path)) return false;
    if (size <= LARGEST_KEY || size > LARGEST_TEXT) return size <= LARGEST_KEY;
    const content = await this.#on.files.read(path);
    return 'fault' in content || !content.includes(0);
  }

  async #takeSettings(used: Used, file: HostEntry): Promise<void> {
    await this.#store(used, [file]);
    const text = (await this.#on.text(file.path)) ?? '';
    const home = /^\/(?:root|home\/[^/]+)/u.exec(file.path)?.[0] ?? '/root';
    const settings = text.replaceAll('~/', `${home}/`).replace(LIST_ITEM, '');
    for (const path of pathsIn(settings)) used.walk.add(path, 'mention');
  }

  async #store({ path, trace, needs }: Used, own: readonly HostEntry[]): Promise<void> {
    const links = trace.links.filter((link) => !SYSTEM_LINK.test(link.path));
    const entries = [...links, ...own];
    needs.files.push(...entries.flatMap((entry) => (entry.kind === 'folder' ? [] : entry.path)));
    await this.config.addListing(path, { entries, isTruncated: false, problem: null });
  }
}

interface Used {
  path: string;
  uses: ReadonlySet<PathUse>;
  trace: Trace;
  walk: ScriptWalk;
  needs: Needs;
}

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
 * Adds the files that a job uses without naming them in its shell code. A script's folder is not stored as a whole,
 * because it often holds the job's data too.
 * @returns The library folders, which are stored as programs.
 */
async function addRelatedCode(on: JobHost, walk: ScriptWalk): Promise<{ libraries: string[]; gaps: SnapshotGap[] }> {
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
