/** Reads what is to be added, and checks that its name and folder are free. Nothing is written. */
import { dirname, sep } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import type { ScanRequest } from '../../../contract/add-system.ts';
import { EngineError } from '../../../contract/errors.ts';
import type { RestoreTestProgress } from '../../../contract/restore-test.ts';
import { answerProblem } from '../../../contract/system-answers.ts';
import { isFromLocalFile, type Target, type SnapshotSettings } from '../../../contract/system.ts';
import { isExample } from '../../runbooks/format/examples.ts';
import { placeSystem, requireFreeRunbook, systemIdOf } from '../system-plan/own-systems.ts';
import { rebuildPathOf } from '../system-plan/plan-added.ts';
import type { Reading } from '../../snapshots/store/source.ts';
import type { Candidate } from '../../snapshots/sources/candidate.ts';
import { discover, type DiscoverFrom, parseFrom, type SiteDiscovery } from '../../platforms/discover.ts';
import type { HostAccess } from '../../snapshots/sources/host-access.ts';
import { openSource } from '../../platforms/open-source.ts';
import { selectCandidate } from '../../platforms/select-candidate.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { listOwnSystemFiles, type OwnSystemFile } from '../../data-folder/open/own-system-files.ts';
import { targetOfContext } from './cluster-targets.ts';
import type { SourceRequest, ServerCopy } from '../../snapshots/sources/source-request.ts';
import { platformOf } from '../../platforms/registry.ts';
import { measureProduction } from '../refresh/record-baseline.ts';
import type { MeasuredProduction } from '../../comparison/baseline.ts';
import { report } from './report-progress.ts';
import type { ExampleTemplate } from '../system-plan/adopt/read-example.ts';
import { readRequestedExample } from './propose-template.ts';
import { withMeasuredDatabases } from './measured-databases.ts';

export interface Work {
  signal: AbortSignal;
  onProgress(progress: RestoreTestProgress): void;
}

export interface Scan {
  /** The display name that was asked for, or else that of the project. */
  name: string;
  into: string;
  existing: OwnSystemFile | null;
  /** The example that a new system adopts. */
  example?: ExampleTemplate | undefined;
  host: Target;
  /** The one that was asked for, or empty. */
  kubeconfig: string;
  source: SourceRequest;
  /** Null if a local file or a cluster was read. */
  access: HostAccess | null;
  reading: Reading;
  /** It is matched with the backups, and then stored as the baseline. */
  measured: MeasuredProduction | null;
}

/** What is known about a system before it is read. */
export type ScanSubject = Omit<Scan, 'access' | 'reading' | 'measured'>;

export interface FoundSystems extends Omit<SiteDiscovery, 'candidates'> {
  /** The one system that the request selects. Null if it selects all. */
  selected: ScanSubject | null;
  /** Empty if an existing system is extended, because its server is then not searched. */
  candidates: (Candidate & { subject: ScanSubject })[];
}

/**
 * @param request Its paths must be absolute.
 * @returns The candidates, if the request does not select among them.
 * @throws EngineError, which is a `HostKeyError` if the host's key must be accepted first.
 */
export async function findSystems(
  folder: DataFolder,
  request: ScanRequest,
  work: Work,
  copy?: ServerCopy,
): Promise<FoundSystems | Candidate[]> {
  const { from: typed, kubeconfig, all = false } = request;
  const name = all ? '' : request.name;
  const existing = name === '' ? null : findExisting(folder, systemIdOf(name));
  const example = readRequestedExample(request, existing === null);
  const into = existing === null ? request.into : dirname(existing.path);
  if (name !== '') placeAddedSystem(folder, name, into, existing);
  const from = locateSource(folder, { ...request, into }, copy);
  const { definition } = existing ?? {};
  if (definition?.snapshot !== undefined) {
    const source = { settings: definition.snapshot, definition, baseDir: into };
    const host = definition.places?.[source.settings.on] ?? 'laptop';
    if (from !== null && !isSameSource(from, request.select, host, source.settings)) throw nameInUse(definition.system);
    return { selected: { name, into, existing, host, kubeconfig, source }, candidates: [], problems: [] };
  }
  if (from === null)
    throw new EngineError('usage', 'No server, cluster or Compose file was specified.', {
      hint: 'Add --from with ssh://USER@HOST, kubernetes://CONTEXT/NAMESPACE or the path of a Compose file. For a lost server, use --all and --backups.',
    });
  report(work, 'read', `Scanning ${typed || 'the backup'}`);
  const found = await discover(folder, from, work.signal);
  const subjectOf = ({ name: own, settings }: Pick<Candidate, 'name' | 'settings'>): ScanSubject => {
    const host = targetOf(from, settings);
    const source = { settings, definition: { places: { [settings.on]: host } }, baseDir: into, copy };
    return { name: own, into, existing: null, host, kubeconfig, source };
  };
  const candidates = found.candidates.map((candidate) => ({ ...candidate, subject: subjectOf(candidate) }));
  const namespace = 'cluster' in from ? from.cluster.namespace : undefined;
  if (all)
    return { ...found, candidates: candidates.filter((one) => one.name === (namespace ?? one.name)), selected: null };
  const wanted = namespace === undefined ? request.select : [...new Set([namespace, ...request.select])];
  const selected = selectCandidate(found, wanted, systemIdOf(name));
  if (selected === null) return found.candidates;
  return { ...found, candidates, selected: { ...subjectOf(selected), name: name || selected.name, existing, example } };
}

export async function readSystem(folder: DataFolder, scan: ScanSubject, work: Work): Promise<Scan> {
  report(work, 'read', `Reading ${scan.name}`);
  const reading = await openSource(folder, { ...scan.source, measures: true }).read(work.signal);
  // The read-only key of the nightly refresh may not reach new data, so the host's own login is used.
  const login = platformOf(reading.deployment).hostAccess(folder, scan.source);
  const access = login && { ...login, identity: undefined };
  const system = scan.existing?.definition.system ?? systemIdOf(scan.name);
  if (!isFromLocalFile(scan.source.settings)) report(work, 'read', `Measuring ${scan.name}`);
  const measured = await measureProduction(folder, {
    system,
    request: scan.source,
    isAdding: true,
    reading,
    signal: work.signal,
  });
  return withMeasuredDatabases({ ...scan, access, reading, measured });
}

function targetOf(from: DiscoverFrom, settings: SnapshotSettings): Target {
  if ('cluster' in from) {
    const { kubernetes, kubeconfig } = from.cluster;
    return { kubernetes, namespace: platformOf(settings).model.nameOf(settings), ...(kubeconfig && { kubeconfig }) };
  }
  return 'host' in from ? from.host : 'laptop';
}

function locateSource(folder: DataFolder, request: ScanRequest, copy: ServerCopy | undefined): DiscoverFrom | null {
  if (copy !== undefined) return { host: { ssh: copy.shell.address }, shell: copy.shell };
  return request.from === '' ? null : withLogin(folder, parseFrom(request.from, request.into), request);
}

function withLogin({ options: { env } }: DataFolder, from: DiscoverFrom, request: ScanRequest): DiscoverFrom {
  const { via, sudo, identity, kubeconfig } = request;
  if ('cluster' in from) {
    if (via === '' && identity === '' && !sudo)
      return { cluster: { ...from.cluster, ...targetOfContext(env, from.cluster.kubernetes, [kubeconfig]) } };
    throw new EngineError('usage', 'A cluster is read with kubectl, so SSH options do not apply.', {
      hint: 'Remove --via, --identity and --sudo. To log in as another user, add --kubeconfig FILE.',
    });
  }
  if (!('host' in from) || from.host === 'laptop') return from;
  const problem = answerProblem('via', via);
  if (problem !== null) throw new EngineError('usage', 'The jump host is not a valid SSH address.', { hint: problem });
  return { host: { ...from.host, ...(via && { via }), ...(identity && { identity }), ...(sudo && { sudo }) } };
}

function isSameSource(
  from: DiscoverFrom,
  selected: readonly string[],
  host: Target,
  settings: SnapshotSettings,
): boolean {
  const { model, discovery } = platformOf(settings);
  const own = model.nameOf(settings);
  // A system that was merged from several candidates has no single name to compare.
  if (discovery.merge === undefined && selected.some((name) => name !== own)) return false;
  if ('file' in from) return 'file' in settings && settings.file === from.file;
  if ('cluster' in from) {
    const { kubernetes: context, namespace = own } = from.cluster;
    const isSameContext = typeof host === 'object' && 'kubernetes' in host && host.kubernetes === context;
    return isSameContext && namespace === own;
  }
  const addressOf = (place: Target) => (typeof place === 'object' && 'ssh' in place ? [place.ssh, place.port] : place);
  return 'host' in from && isDeepStrictEqual(addressOf(from.host), addressOf(host));
}

function nameInUse(system: string): EngineError {
  return new EngineError('refused', `System ${system} already exists.`, {
    hint: `Choose another name. To add a backup to that system, run: blackstart system add ${system}`,
  });
}

/** @throws EngineError `refused` if its files are copies, which the next update would overwrite. */
export function findExisting({ library, dataDir }: DataFolder, system: string): OwnSystemFile | null {
  const found = listOwnSystemFiles(library).find(({ definition }) => definition.system === system) ?? null;
  if (found?.path.startsWith(`${dataDir}${sep}`) !== true) return found;
  throw new EngineError('refused', `System ${system} already exists, and this laptop only has a copy of its files.`, {
    hint: 'Choose another name, or link the original files with: blackstart runbook add PATH --link',
  });
}

/**
 * @returns The path of the system file.
 * @throws EngineError `refused` if the name or a file is in use.
 */
export function placeAddedSystem(
  folder: DataFolder,
  name: string,
  into: string,
  existing: OwnSystemFile | null,
): string {
  const system = systemIdOf(name);
  const others = folder.library.list().filter((entry) => !isExample(entry));
  if (existing === null && others.some(({ runbook }) => runbook?.front.system === system)) throw nameInUse(system);
  const systemPath = existing?.path ?? placeSystem(folder, name, into).systemPath;
  if (existing?.definition.snapshot === undefined)
    requireFreeRunbook(folder, `${system}-rebuild`, rebuildPathOf(systemPath, system));
  return systemPath;
}
