/** Follows everything that services refer to, and sorts it into config, programs, data and packages. */
import { posix } from 'node:path';
import type { SnapshotGap } from '../../../../contract/snapshot.ts';
import { ALL_LEVELS, type ConfigFiles } from '../../../snapshots/sources/config-files.ts';
import { gap, unreadableGap } from '../../../snapshots/sources/gaps.ts';
import {
  filesOn,
  type HostEntry,
  type HostFiles,
  isInside,
  parseEntries,
} from '../../../snapshots/sources/host-files.ts';
import type { ProductionHost } from '../../../snapshots/sources/production-host.ts';
import { textsOf } from '../../../snapshots/sources/text-files.ts';
import {
  applicationOf,
  canBeData,
  classifyPath,
  DATABASE_FILE,
  type Disposition,
  isShared,
  isWritable,
  LOGS,
  type PathUser,
} from './classify-path.ts';
import { CRON_FILE, HOST_FILE } from './operating-system.ts';
import { pathsIn, programsOf, type Reference, type Use } from './references.ts';
import { PathTracer, type Trace } from './trace-paths.ts';

/** The service on whose behalf paths are followed. */
export interface Subject extends PathUser {
  name: string;
  /** Its packages are not needed to start the system, and the folders that it names are not its data. */
  isScheduled: boolean;
  /** Paths that are left out of its configuration folders. */
  without?: readonly string[];
  /** Returns false for a file whose references to folders belong to other systems. */
  isOwnFile?: (path: string) => boolean;
}

type Pending = Reference & { namesFolders?: boolean };

const MAX_REFERENCES = 3_000;
const LARGEST_SCRIPT = 256 * 1024;
const DATA_NAME = /\/(?:attachments|data|instance|media|storage|uploads?)$/u;
const SYSTEM_LINK = /^\/(?:[^/]+|var\/(?:run|lock))$/u;
const PACKAGE_LINK = /^\/(?:usr\/(?!local\/)|etc\/alternatives\/)/u;
/** A rebuild adds this drop-in to the units that it keeps stopped. */
const PAUSE_FILE = /\.d\/blackstart-paused\.conf$/u;

export class Footprint {
  /** Each is keyed by path, and lists the units that use it. */
  readonly programs = new Map<string, Set<string>>();
  readonly data = new Map<string, Set<string>>();
  /** Folders that only need to exist. */
  readonly folders = new Set<string>();
  /** Data files that are directly in an application's folder. */
  readonly dataFiles = new Set<string>();
  readonly packages = { programs: new Set<string>(), libraries: new Set<string>(), optional: new Set<string>() };
  readonly gaps: SnapshotGap[] = [];
  readonly tracer: PathTracer;
  readonly #host: ProductionHost;
  readonly #files: HostFiles;
  readonly #config: ConfigFiles;
  readonly #excluded: readonly string[];
  readonly #seen = new Set<string>();
  readonly #declared = new Set<string>();
  readonly #doubtful: { path: string; unit: string }[] = [];
  readonly #links = new Map<string, HostEntry>();

  /** @param excluded Files and folders that a person has left out. */
  constructor(host: ProductionHost, config: ConfigFiles, excluded: readonly string[]) {
    this.#host = host;
    this.#files = filesOn(host);
    this.#excluded = excluded;
    this.#config = config;
    this.tracer = new PathTracer(host);
  }

  /** The order matters: what is inside a known data or application folder is not stored again. */
  async follow(subject: Subject, references: readonly Reference[]): Promise<void> {
    let pending: readonly Pending[] = references;
    while (pending.length > 0) {
      const fresh = pending.filter(
        ({ path, use }) => !PAUSE_FILE.test(path) && this.#isNew(`${subject.name} ${use} ${path}`),
      );
      if (this.#seen.size > MAX_REFERENCES)
        return void this.gaps.push(
          gap(
            'config',
            'unknown',
            `The configuration of ${subject.name} names too many paths to follow. Exclude the services that do not belong to the system.`,
          ),
        );
      const traceOf = await this.tracer.trace(fresh.map(({ path }) => path));
      const next: Pending[] = [];
      for (const reference of fresh) next.push(...(await this.#take(subject, reference, traceOf(reference.path))));
      pending = next;
    }
  }

  /** Adds the folders that a person has named. */
  async addNamedData(unit: string, named: readonly string[]): Promise<void> {
    const paths = named.map((path) => posix.resolve('/', path));
    const traceOf = await this.tracer.trace(paths);
    for (const path of paths) {
      const { target, links } = traceOf(path);
      if ('fault' in target) this.gaps.push(unreadableGap(path, target, 'backups'));
      else if (target.kind !== 'folder' || !canBeData(target.path))
        this.gaps.push(
          gap('backups', 'fail', `${path} is not a folder that a restore can replace. Name another data folder.`),
        );
      else {
        merge(this.data, target.path, unit);
        // Its backup brings it back, so it need not be stored in clear.
        this.programs.delete(target.path);
        for (const link of links) this.#links.set(link.path, link);
      }
    }
  }

  /**
   * Turns the folders in doubt into data. Call it once the programs that may contain them are known.
   * @param included These are stored as config.
   */
  settleDoubts(included: readonly string[]): void {
    const stored = [...this.programs.keys(), ...included];
    for (const { path, unit } of this.#doubtful.splice(0))
      if (!stored.some((root) => isInside(path, root))) merge(this.data, path, unit);
  }

  /** Stores the links and folders that lead to everything else. */
  async finish(): Promise<void> {
    const roots = [...this.programs.keys(), ...this.data.keys()];
    const paths = [...roots, ...this.folders]
      .flatMap((path) => [path, posix.dirname(path)])
      .filter((path) => !isShared(path) || path === '/var/lib/private');
    const traceOf = await this.tracer.trace(paths);
    const folders = paths.flatMap((path) => {
      const { target } = traceOf(path);
      return 'kind' in target && target.kind === 'folder' ? [target] : [];
    });
    const links = [...this.#links.values()].filter(({ path }) => !roots.some((root) => isInside(path, root)));
    await this.#config.addListing('/', { entries: [...folders, ...links], isTruncated: false, problem: null });
  }

  #isNew(key: string): boolean {
    return !this.#seen.has(key) && this.#seen.add(key).has(key);
  }

  /** Returns the references that the path leads to. */
  async #take(subject: Subject, reference: Pending, trace: Trace): Promise<Pending[]> {
    const { path, use, isRequired = false } = reference;
    const { target } = trace;
    if (this.#excluded.some((one) => isInside(path, one))) return [];
    if ('fault' in target) {
      if (isRequired || (target.fault === 'denied' && use !== 'mention'))
        this.gaps.push(unreadableGap(path, target, use === 'program' ? 'images' : 'config'));
      return [];
    }
    const found = classifyPath(target, use, trace.package !== null, subject);
    if (found === null) {
      if (isRequired) this.gaps.push(notStored(target.path));
      return [];
    }
    const isGuess = use === 'argument' || use === 'mention';
    const isForeign = subject.isScheduled || reference.namesFolders === false;
    const isData = ['data', 'doubtful'].includes(found.as);
    if (isGuess && isForeign && (isData || (found.as === 'program' && target.kind === 'folder'))) return [];
    const links = trace.links.filter((link) => !SYSTEM_LINK.test(link.path) || trace.package === null);
    const own = links.filter((link) => found.as !== 'package' || !PACKAGE_LINK.test(link.path));
    for (const link of own) if (!/^\/(?:s?bin|lib\d*)$/u.test(link.path)) this.#links.set(link.path, link);
    const next = await this.#keep(subject, found, use, { ...trace, target });
    // The interpreter of a virtual environment is a link to the packaged one.
    const [inApplication] =
      use === 'program' && found.as === 'package'
        ? own.filter((link) => path.endsWith(link.path.slice(link.path.lastIndexOf('/'))))
        : [];
    const root = inApplication === undefined ? null : applicationOf(inApplication.path, subject.cwd);
    return root === null || root === inApplication?.path ? next : [{ path: root, use: 'program' }, ...next];
  }

  async #keep(
    subject: Subject,
    { as, path }: Disposition,
    use: Use,
    trace: Trace & { target: HostEntry },
  ): Promise<Pending[]> {
    const { target } = trace;
    const within = (all: Iterable<string>): string | undefined => [...all].find((root) => isInside(target.path, root));
    const isMention = use === 'mention';
    switch (as) {
      case 'package': {
        const kind = subject.isScheduled ? 'optional' : use === 'library' || isMention ? 'libraries' : 'programs';
        this.packages[kind].add(trace.package ?? '');
        return [];
      }
      case 'folder':
        if (within(this.data.keys()) === undefined) this.folders.add(path);
        return [];
      case 'data':
        this.#addData(subject, path, use, target);
        return [];
      case 'doubtful':
        this.#doubtful.push({ path, unit: subject.name });
        return [];
      case 'config':
        // A file that the application keeps among its data comes back with the backup.
        return isMention && within(this.data.keys()) !== undefined ? [] : this.#addConfig(subject, target);
      case 'program': {
        const isInData = [...this.#declared].some((root) => isInside(path, root));
        if (isInData && (target.kind === 'folder' || use !== 'program')) return [];
        return this.#addProgram(subject, isInData ? target.path : path, target);
      }
    }
  }

  #addData({ name }: Subject, path: string, use: Use, target: HostEntry): void {
    if (isShared(path)) {
      const text = `${name} writes ${target.path}, which is in a folder of the host and cannot be restored with the system. Move it to a folder of its own.`;
      return void this.gaps.push(gap('backups', 'fail', text));
    }
    const containsProgram = [...this.programs.keys()].some((root) => isInside(root, path));
    // Hardened units list the whole application as writable, although only parts of it are.
    if (containsProgram && target.kind === 'folder' && use !== 'state') return;
    if (containsProgram && target.kind === 'file') this.dataFiles.add(target.path);
    if (use === 'state') this.#declared.add(path);
    merge(this.data, path, name);
  }

  async #addConfig(subject: Subject, target: HostEntry): Promise<Pending[]> {
    const { path, kind } = target;
    const listing =
      kind === 'file'
        ? { entries: [target], isTruncated: false, problem: null }
        : await this.#files.list(path, ALL_LEVELS);
    const ofHost = listing.entries.map((one) => one.path).filter((one) => HOST_FILE.test(one) || PAUSE_FILE.test(one));
    const without = [
      ...ofHost,
      ...this.#excluded,
      ...(kind === 'file' ? [] : (subject.without ?? []).filter((one) => one !== path)),
    ];
    await this.#config.addListing(path, listing, { without });
    const stored = listing.entries.filter((entry) => !without.some((one) => isInside(entry.path, one)));
    const linked = stored
      .filter((entry) => entry.kind === 'link')
      .map((link): Pending => ({ path: link.path, use: 'mention' }));
    const named = textsOf(this.#config)
      .filter((file) => stored.some((entry) => entry.path === file.path && entry.kind === 'file'))
      // systemd has already resolved the paths in its own files.
      .filter((file) => !file.path.includes('/systemd/system/') && !file.text.includes('-----BEGIN'))
      .flatMap((file) =>
        pathsIn(file.text).map((one): Pending => ({
          path: one,
          use: 'mention',
          namesFolders: subject.isOwnFile?.(file.path) ?? true,
        })),
      );
    return [...linked, ...named];
  }

  async #addProgram(subject: Subject, root: string, target: HostEntry): Promise<Pending[]> {
    const shebang =
      target.kind === 'file' ? (await this.#host.ask('interpreter', [target.path])).stdout.toString().trim() : '';
    const interpreter = shebang === '' ? [] : programsOf(shebang.split(/\s+/u));
    const isAlone = root === target.path && target.kind === 'file';
    // A script often contains a password, and programs are not encrypted.
    if (isAlone && shebang !== '' && target.size <= LARGEST_SCRIPT)
      return [...interpreter, ...(await this.#addConfig(subject, target))];
    const isKnown = [...this.programs.keys()].some((one) => isInside(root, one));
    merge(this.programs, root, subject.name);
    return isKnown || isAlone ? interpreter : [...interpreter, ...(await this.#survey(subject, root))];
  }

  /** Finds the settings and the data inside an application's folder. */
  async #survey(subject: Subject, root: string): Promise<Pending[]> {
    const entries = parseEntries((await this.#host.ask('survey', [root])).stdout);
    const isData = (entry: HostEntry): boolean =>
      entry.kind === 'folder' &&
      DATA_NAME.test(entry.path) &&
      entry.path.slice(root.length).split('/').length <= 3 &&
      (subject.uid === 0 || isWritable(entry, subject));
    const written = entries.filter(
      (entry) =>
        isData(entry) || (entry.kind === 'folder' && LOGS.test(entry.path) && posix.dirname(entry.path) === root),
    );
    return [
      ...written.map(({ path }): Pending => ({ path, use: 'writable' })),
      ...entries
        .filter(({ path, kind }) => kind !== 'folder' && !written.some((folder) => isInside(path, folder.path)))
        .filter((entry) => !DATABASE_FILE.test(entry.path) || subject.uid === 0 || isWritable(entry, subject))
        .map(({ path, kind }): Pending => ({
          path,
          use: kind === 'link' || DATABASE_FILE.test(path) ? 'mention' : 'config',
        })),
    ];
  }
}

/** Keeps only the outermost of nested paths. */
function merge(all: Map<string, Set<string>>, path: string, unit: string): void {
  const outer = [...all.keys()].find((root) => isInside(path, root)) ?? path;
  const users = all.get(outer) ?? new Set();
  for (const [inner, others] of all)
    if (inner !== outer && isInside(inner, outer)) {
      for (const other of others) users.add(other);
      all.delete(inner);
    }
  all.set(outer, users.add(unit));
}

function notStored(path: string): SnapshotGap {
  const why = CRON_FILE.test(path)
    ? 'cron would run it during a rebuild. Add the system host-jobs instead'
    : 'it belongs to the host or does not survive a reboot. Move what the service needs to a folder of its own';
  return gap('config', 'fail', `${path} is not stored, because ${why}.`);
}
