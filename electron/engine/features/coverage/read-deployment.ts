/** Finds a deployment's files, detects their types from their content, and lists the assets they refer to. */
import { existsSync, readdirSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { devNull } from 'node:os';
import { EngineError } from '../../../contract/errors.ts';
import { shellWord } from '../../../contract/quoting.ts';
import type { Snapshot } from '../../../contract/snapshot.ts';
import { isFile, isFolder } from '../../base/files/file-access.ts';
import { withOverride } from '../../snapshots/compose-file/override-file.ts';
import { attempt } from '../../base/platform/attempt.ts';
import { parseDocuments, readDeploymentFile, textAt, tryReadDeploymentFile } from '../../base/files/foreign-yaml.ts';
import { Inventory } from '../../snapshots/inventory/inventory.ts';
import { isKustomization, KUBERNETES_FILES } from '../../platforms/kubernetes/read/list-assets.ts';
import { runtimeFacts } from '../../runbooks/system-file/platforms/models.ts';
import type { DeploymentDocument, PlatformFiles } from '../../platforms/platform.ts';
import { PLATFORMS } from '../../platforms/registry.ts';
import { nonEmptyLines } from '../../base/files/characters.ts';
import { toolEnvironment } from '../../base/tool/environment.ts';
import { findProgramPath } from '../../base/tool/find-program.ts';
import { runBlocking } from '../../base/tool/run-blocking.ts';
import { isCrontab, readCrontab } from './read-crontab.ts';
import {
  addSystem,
  composeFoldersOf,
  type CoveredSystem,
  filesBeside,
  isSystemFileName,
  readSystemFile,
} from './read-system-file.ts';

export interface DeploymentOptions {
  /** The path on the server that corresponds to the first file's folder. */
  deployedAt?: string | undefined;
  namespace?: string | undefined;
}

interface Laptop {
  env: Readonly<Record<string, string | undefined>>;
  latestSnapshot(system: string): Snapshot | null;
}

interface SortedFiles {
  documents: (DeploymentDocument & { reader: PlatformFiles })[];
  crontabs: { file: string; text: string }[];
}

const READERS = Object.values(PLATFORMS).flatMap(({ files }) => files ?? []);
const KINDS = 'a Compose file, a Kubernetes manifest, a Helm chart, a crontab or a system file';

// Renders a Helm chart with `helm template`, which contacts no cluster.

interface ChartOptions {
  env: Readonly<Record<string, string | undefined>>;
  namespace: string | undefined;
  values: readonly string[];
  /** The releases that production is known to have. Their names determine those of the objects. */
  releases: readonly { name: string; chart: string }[];
}

const CHART_FILE = 'Chart.yaml';

const isChartFolder = (path: string): boolean => isFile(join(path, CHART_FILE));
const chartFolderOf = (path: string): string => (basename(path) === CHART_FILE ? dirname(path) : path);
const isValuesFile = (path: string): boolean => /values.*\.ya?ml$/iu.test(basename(path)) && isFile(path);

function renderChart(inventory: Inventory, folder: string, options: ChartOptions): DeploymentDocument[] {
  const { namespace, values, releases } = options;
  const unread = (why: string): [] => {
    inventory.unread.add(`${inventory.nameOf(join(folder, CHART_FILE))}: ${why}.`);
    return [];
  };
  const env = { ...toolEnvironment(options.env, []), KUBECONFIG: devNull };
  const helm = findProgramPath('helm', env);
  if (helm === null) return unread('helm is not installed. Install it, or pass the output of "helm template"');
  const chart = textAt(parseDocuments(tryReadDeploymentFile(join(folder, CHART_FILE)) ?? '').documents[0], 'name');
  const release = releases.find((one) => one.chart === chart)?.name ?? chart ?? 'release';
  const flags = [...values.map((file) => `--values=${file}`), ...(namespace ? [`--namespace=${namespace}`] : [])];
  const request = { env, timeoutMs: 60_000, keepsOutput: true, keepsErrors: true };
  const { status, stdout, stderr } = runBlocking(
    [helm, 'template', '--skip-tests', ...flags, '--', release, folder],
    request,
  );
  const { documents, fault } = parseDocuments(stdout);
  if (status !== 0 || fault !== null) {
    const said = nonEmptyLines(stderr)
      .find((line) => line.startsWith('Error: '))
      ?.slice(7, 300);
    return unread(`"helm template" failed${said ? ` (${said})` : ''}. Also pass the values file of production`);
  }
  const used = values.length === 0 ? 'its default values' : values.map((file) => inventory.nameOf(file)).join(' and ');
  const advice = values.length === 0 ? ' If production has other values, also pass its values file.' : '';
  inventory.notes.add(`The chart ${chart ?? folder} was rendered as the release ${release}, with ${used}.${advice}`);
  for (const path of [folder, ...values]) inventory.addPath(path, undefined, { kind: 'file' });
  return documents
    .filter((value) => textAt(value, 'kind') !== undefined)
    .map((value) => ({ file: folder, value, isRendered: true }));
}

/** @throws EngineError `not-found` if a path does not exist, or `refused` if nothing can be read. */
export async function readDeployment(
  paths: readonly string[],
  { deployedAt, namespace }: DeploymentOptions,
  laptop: Laptop = { env: {}, latestSnapshot: () => null },
): Promise<Inventory> {
  const absent = paths.find((path) => !existsSync(path));
  if (absent !== undefined)
    throw new EngineError('not-found', `${absent} does not exist.`, {
      hint: `Specify ${KINDS}, or a folder that contains them.`,
    });
  const first = paths.find((path) => isFile(path) || isFolder(path)) ?? process.cwd();
  const base = isFolder(first) ? first : dirname(first);
  const { systems, faults } = findSystems(paths, base);
  const projects = systems.flatMap(composeFoldersOf);
  const named = paths.filter((path) => !isSystemFileName(path));
  // If the system file has exactly one remote Compose project, assume that the checkout is deployed there.
  const [project, second] = projects.filter(({ isHere }) => !isHere);
  const inventory = new Inventory(
    base,
    deployedAt ?? (second === undefined && named.length > 0 ? project?.path : undefined),
  );
  for (const [file, fault] of faults) inventory.unread.add(`${inventory.nameOf(file)}: ${fault}.`);
  const sorted: SortedFiles = { documents: [], crontabs: [] };
  inventory.snapshots.push(...systems.flatMap(({ definition }) => laptop.latestSnapshot(definition.system) ?? []));
  const found = named
    .map(chartFolderOf)
    .flatMap((path) => (isFolder(path) ? filesIn(path, inventory) : withOverride(path)));
  const charts = new Set(found.filter(isChartFolder));
  const values = charts.size === 0 ? [] : named.filter(isValuesFile);
  const given = found.filter((path) => !charts.has(path) && !values.includes(path));
  const stored = inventory.snapshots.map(runtimeFacts);
  const releases = stored.flatMap((facts) => facts.releases ?? []);
  for (const chart of charts) {
    const rendered = renderChart(inventory, chart, { env: laptop.env, namespace, values, releases });
    sorted.documents.push(...rendered.map((document) => ({ ...document, reader: KUBERNETES_FILES })));
  }
  for (const file of new Set(
    [...given, ...composeFilesOf(projects, given, inventory)].filter((one) => !isSystemFileName(one)),
  )) {
    const fault = sortFile(file, sorted, paths.includes(file));
    if (fault !== null) inventory.unread.add(`${inventory.nameOf(file)}: ${fault}.`);
  }
  const byReader = Map.groupBy(sorted.documents, ({ reader }) => reader);
  for (const reader of READERS) reader.listAssets(inventory, byReader.get(reader) ?? [], namespace);
  // Read crontabs last, because their jobs refer to containers defined in the other files.
  for (const { file, text } of sorted.crontabs) await readCrontab(inventory, file, text);
  for (const system of systems) addSystem(inventory, system);
  if (byReader.has(KUBERNETES_FILES) && stored.every(({ objects }) => objects === undefined))
    inventory.notes.add(
      `A snapshot stores the Secrets, certificates and images of a namespace, and matches its data with the backups. To take one, run: blackstart system add ${systems[0]?.definition.system ?? 'NAME'} --from kubernetes://CONTEXT/${shellWord(namespace ?? 'NAMESPACE')}`,
    );
  if (inventory.assets.size === 0)
    throw new EngineError('refused', [...inventory.unread][0] ?? 'Nothing to back up was found in the given paths.', {
      hint: `Specify ${KINDS}, or a folder that contains them.`,
    });
  return inventory;
}

/**
 * Uses the system files that were passed explicitly. Otherwise searches the given folders and the first file's folder.
 */
function findSystems(paths: readonly string[], base: string) {
  const named = paths.filter(isSystemFileName);
  const files =
    named.length > 0 ? named : [base, ...paths.filter(isFolder)].flatMap(filesBeside).filter(isSystemFileName);
  const systems: CoveredSystem[] = [];
  const faults = new Map<string, string>();
  for (const file of new Set(files)) {
    const read = readSystemFile(file) ?? (named.includes(file) ? `the file is not ${KINDS}` : null);
    if (typeof read === 'string') faults.set(file, read);
    else if (read !== null) systems.push(read);
  }
  return { systems, faults };
}

/** If no Compose file was passed, falls back to the system's Compose projects on this laptop. */
function composeFilesOf(
  projects: ReturnType<typeof composeFoldersOf>,
  given: readonly string[],
  inventory: Inventory,
): string[] {
  if (given.some((file) => /compose.*\.ya?ml$/u.test(basename(file)))) return [];
  return projects.flatMap(({ path, isHere }) => {
    const file = isHere
      ? filesBeside(path).find((one) => /^(?:docker-)?compose\.ya?ml$/u.test(basename(one)))
      : undefined;
    if (file === undefined)
      inventory.unread.add(
        `The Compose project in ${path} is not on this laptop. Also pass a copy of its Compose file.`,
      );
    return file === undefined ? [] : withOverride(file);
  });
}

/** Sorts shorter names first, so that compose.yaml precedes its override files. A chart is listed as its folder. */
function filesIn(folder: string, inventory: Inventory): string[] {
  if (isChartFolder(folder)) return [folder];
  const entries = attempt(() => readdirSync(folder, { withFileTypes: true }));
  if (entries === null) inventory.unread.add(`${inventory.nameOf(folder)}: the folder cannot be read.`);
  return (entries ?? [])
    .filter(({ name }) => !name.startsWith('.') && name !== 'node_modules')
    .sort((a, b) => a.name.length - b.name.length)
    .flatMap((entry) => {
      const path = join(folder, entry.name);
      if (entry.isDirectory()) return filesIn(path, inventory);
      return /\.(?:ya?ml|json|cron)$|crontab|^cron(?:\.d)?\//u.test(`${basename(folder)}/${entry.name}`) && isFile(path)
        ? [path]
        : [];
    });
}

/** Returns the reason why the file was not read, or null. Unrelated files found in a folder also return null. */
function sortFile(file: string, sorted: SortedFiles, isNamed: boolean): string | null {
  const read = readDeploymentFile(file);
  if ('fault' in read) return read.fault;
  const { text } = read;
  if (!isKustomization(file) && !/^(?:services|include):|\bapiVersion"?:|"services":/mu.test(text)) {
    if (isCrontab(text)) sorted.crontabs.push({ file, text });
    else if (isNamed || /compose.*\.ya?ml$/u.test(basename(file)))
      return 'the file contains no services, Kubernetes objects or cron jobs';
    return null;
  }
  const { documents, fault } = parseDocuments(text);
  if (/^\s*(?:- )?(?:name|image): "?\{\{/mu.test(text) || (fault !== null && text.includes('{{')))
    return 'the file is a template. Pass the rendered file, or the folder of its Helm chart';
  const selected = READERS.flatMap((reader) =>
    reader.select(documents, file).map((value) => ({ file, value, reader })),
  );
  sorted.documents.push(...selected);
  return fault ?? (isNamed && selected.length === 0 ? `the file is not ${KINDS}` : null);
}
