/**
 * Finds items that runbook checks require but that are missing from both the laptop and its kit. Only existence is
 * tested here. Validity is left to the readiness checks.
 */
import { dirname, isAbsolute, join, resolve, sep } from 'node:path';
import type { CheckBlock } from '../../../contract/check.ts';
import { EngineError } from '../../../contract/errors.ts';
import type { KitChanges, KitFile, MissingItem } from '../../../contract/kit.ts';
import type { Check, Runbook } from '../../../contract/runbook.ts';
import { compareCodeUnits } from '../../../contract/compare-code-units.ts';
import { DEMO_ID } from '../../../contract/demo.ts';
import { findProgramPath } from '../../base/tool/find-program.ts';
import { resolveParams } from '../format/params.ts';
import { fillTemplate } from '../../base/shell/template.ts';
import { toRunbookPath, findContactsFile, resolveInKit, pathExists, kitRoot } from '../../base/files/kit-folder.ts';
import { withoutQuotingMarks } from '../../../contract/quoting.ts';
import { neededPrograms } from '../format/needed-programs.ts';
import { findMoved } from '../../base/files/find-moved.ts';
import { nameOfBackup } from '../system-file/backups.ts';
import { pathBelow } from '../../base/platform/paths.ts';
import { readKitContents } from './kit-contents.ts';
import { KIT_PATHS } from './kit-layout.ts';
import { isRepositoryAddress } from '../../../contract/repository-address.ts';

export interface MissingItemSources {
  runbooks: readonly Runbook[];
  dataDir: string;
  /** Root of the installed kit, or of a kit that has not been imported yet. */
  root: string;
  /** Files that the kit contains or removes, used to determine which systems it covers. */
  files: readonly KitFile[];
  /** Tool environment, with the toolboxes on PATH. */
  env: Readonly<Record<string, string>>;
  launcher: string;
}

type Thing = { program: string } | { path: string };

/** Returns blockers first, then sorts by kind and name. */
export function findMissingItems(facts: MissingItemSources): MissingItem[] {
  const missing = new Map<string, MissingItem>();
  const systems = new Set<string>();
  const copied = readKitContents(facts.root)?.backups ?? [];
  for (const runbook of facts.runbooks.filter(({ front }) => front.id !== DEMO_ID)) {
    // The demo generates its own files.
    const values = valuesOf(runbook, facts);
    if (isKitFor(runbook, values, facts)) systems.add(runbook.front.system);
    for (const check of runbook.checks) {
      const { block } = check;
      const name = nameOfBackup(runbook, block.id);
      if (
        block.kind === 'backup' &&
        copied.some(({ system, backup }) => system === runbook.front.system && backup === name)
      )
        continue;
      for (const thing of thingsOfCheck(check, runbook)) {
        const kind = 'program' in thing ? 'tool' : block.kind === 'command' ? 'credential' : block.kind;
        for (const what of lackingOf(thing, runbook, block, values, facts))
          note(missing, { kind, what }, runbook, block);
      }
    }
  }
  const own = facts.runbooks.filter(({ front }) => systems.has(front.system)).map(({ front }) => front.id);
  const isOwn = ({ what, needed_by }: MissingItem): boolean =>
    needed_by.some(({ runbook }) => own.includes(runbook)) ||
    facts.files.some(({ path }) => path === `toolbox/${what}`);
  const items = withoutAddedBackups([...missing.values()], facts).map((item): MissingItem =>
    isOwn(item) ? item : { ...item, other_system: true },
  );
  return items.sort(
    (a, b) =>
      compareCodeUnits(a.severity, b.severity) || compareCodeUnits(a.kind, b.kind) || compareCodeUnits(a.what, b.what),
  );
}

/** A recovery finds the backups of a system file by their pattern. */
function withoutAddedBackups(items: readonly MissingItem[], { root, runbooks }: MissingItemSources): MissingItem[] {
  const hasSystem = (id: string): boolean => runbooks.some(({ front, system }) => front.id === id && system != null);
  const addresses = items
    .filter(({ kind, needed_by }) => kind === 'backup' && needed_by.every(({ runbook }) => hasSystem(runbook)))
    .map(({ what }) => what);
  const found = findMoved(addresses, join(root, KIT_PATHS.ownBackups));
  return items.filter(({ kind, what }) => kind !== 'backup' || found.get(what)?.length !== 1);
}

/**
 * A kit covers a system if it contains the runbook, a folder named after the system, or files that the checks refer to.
 */
function isKitFor(
  runbook: Runbook,
  values: Readonly<Record<string, string>>,
  { root, files }: MissingItemSources,
): boolean {
  if (runbook.path.startsWith(`${root}${sep}`)) return true;
  const places = runbook.checks
    .flatMap((check) => thingsOfCheck(check, runbook))
    .flatMap((thing) => ('path' in thing ? (filled(thing.path, values) ?? []) : []))
    .map((path) => toRunbookPath(path, root).replace(/[*?[{].*/u, ''))
    .filter((place) => /^\/media\/kit\/./u.test(place));
  return files.some(
    ({ path }) =>
      path.split('/').includes(runbook.front.system) || places.some((place) => `/media/kit/${path}`.startsWith(place)),
  );
}

function note(
  missing: Map<string, MissingItem>,
  { kind, what }: Pick<MissingItem, 'kind' | 'what'>,
  { front }: Runbook,
  { id, severity }: CheckBlock,
): void {
  const key = `${kind} ${what}`;
  const known = missing.get(key) ?? { kind, what, severity, needed_by: [] };
  missing.set(key, {
    ...known,
    severity: severity === 'blocker' ? severity : known.severity,
    needed_by: [...known.needed_by, { runbook: front.id, check: id }],
  });
}

export const listCheckedPrograms = (runbook: Runbook): string[] =>
  runbook.checks
    .flatMap((check) => thingsOfCheck(check, runbook))
    .flatMap((thing) => ('program' in thing ? thing.program : []));

/** A target check also requires the programs nested in its command and the target's key files. */
function thingsOfCheck({ block, follows }: Check, { system }: Runbook): Thing[] {
  if (block.kind !== 'command' || follows === undefined) return thingsOf(block);
  const words = block.run.map(withoutQuotingMarks);
  const isUsed = (path: string): boolean => words.some((word) => word === path || word.endsWith(`=${path}`));
  return [
    ...[...new Set(neededPrograms(block.run))].map((program) => ({ program })),
    ...paths(...(system?.files.keys ?? []).filter(isUsed)),
  ];
}

function thingsOf(block: CheckBlock): Thing[] {
  switch (block.kind) {
    case 'tool':
      return [{ program: block.tool }];
    case 'command':
      return block.run.slice(0, 1).map((program) => ({ program }));
    case 'file':
    case 'dir':
    case 'credential':
      return [{ path: block.path }];
    case 'manifests':
      return paths(block.path, block.sums);
    case 'contacts':
      return [{ path: block.path.split('#')[0] ?? '' }];
    case 'backup':
    case 'image':
      return [{ path: block.at }];
    case 'tls':
      return paths(block.cert, block.key, block.ca, block.chain);
    case 's3-object':
    case 'known-answer':
    case 'stored-data':
    case 'rds':
    case 'escrow':
    case 'snapshot':
    case 'disk':
    case 'memory':
    case 'clock':
    case 'power':
    case 'encryption':
    case 'http':
    case 'attest':
      return [];
  }
}

function paths(...written: (string | undefined)[]): Thing[] {
  return written.flatMap((path) => (path === undefined ? [] : [{ path }]));
}

/** Omits parameters that would be prompted for. A glob with no matches represents the missing file. */
function valuesOf(runbook: Runbook, { dataDir, root, launcher }: MissingItemSources): Record<string, string> {
  const builtIns = { runbook_dir: dirname(resolve(runbook.path)), data_dir: dataDir, blackstart: launcher };
  const { questions } = resolveParams(runbook, {}, 'live', { builtIns, kitRoot: root });
  const patterns = Object.entries(runbook.front.params ?? {}).flatMap(([name, param]): [string, string][] =>
    'glob' in param && param.glob !== undefined ? [[name, param.glob]] : [],
  );
  const given = questions.flatMap(({ name, value }): [string, string][] => (value === null ? [] : [[name, value]]));
  return { ...Object.fromEntries([...patterns, ...given]), ...builtIns };
}

/** Returns the display name of a missing item, or nothing if it exists or its name cannot be determined. */
function lackingOf(
  thing: Thing,
  runbook: Runbook,
  block: CheckBlock,
  values: Readonly<Record<string, string>>,
  facts: MissingItemSources,
): string[] {
  const named = filled('program' in thing ? thing.program : thing.path, values);
  if (named === null || isRepositoryAddress(named) || /^(?:$|~|[a-z][a-z0-9+.-]+:\/\/)/iu.test(named)) return [];
  if ('program' in thing && !/[\\/]/u.test(named)) return hasProgram(named, facts) ? [] : [named];
  const isPresent = (path: string): boolean => pathExists(path) || isEncryptedInKit(path, facts.root);
  return pathsFor(named, runbook, block, facts).some(isPresent) ? [] : [toRunbookPath(named, facts.root)];
}

/** Until the kit is opened, a backup that belongs next to its runbook is only there in encrypted form. */
function isEncryptedInKit(path: string, root: string): boolean {
  const below = pathBelow(join(root, KIT_PATHS.addedRunbooks), path);
  return below !== null && [below, `${below}.age`].some((one) => pathExists(join(root, KIT_PATHS.runbookData, one)));
}

function filled(written: string, values: Readonly<Record<string, string>>): string | null {
  try {
    return fillTemplate(written, values, { in: 'text' });
  } catch (thrown) {
    if (thrown instanceof EngineError) return null;
    throw thrown;
  }
}

/** A program on a drive mounted `noexec` still counts, because the import makes it executable. */
function hasProgram(name: string, { env, root }: MissingItemSources): boolean {
  return (
    findProgramPath(name, env) !== null ||
    pathExists(join(root, 'toolbox', name)) ||
    pathExists(join(root, 'toolbox', `${name}.exe`))
  );
}

function pathsFor(named: string, runbook: Runbook, block: CheckBlock, { dataDir, root }: MissingItemSources): string[] {
  const place = kitRoot(dataDir);
  const path = named.startsWith(`${place}/`) ? join(root, named.slice(place.length)) : resolveInKit(named, root);
  if (isAbsolute(path)) return [path];
  const newer =
    block.kind === 'contacts'
      ? [
          findContactsFile(runbook.front.system, path, dataDir) ?? '',
          join(root, 'contacts', runbook.front.system, path),
        ]
      : [];
  return [...newer.filter((candidate) => candidate !== ''), resolve(dirname(runbook.path), path)];
}

type HashedFile = { path: string; sha256: string | null };

export function compareKits(former: readonly HashedFile[], newer: readonly HashedFile[]): KitChanges {
  const before = new Map(former.map((file) => [file.path, file]));
  const after = new Set(newer.map(({ path }) => path));
  return {
    added: newer.filter(({ path }) => !before.has(path)).map(({ path }) => path),
    changed: newer
      .filter(({ path, sha256 }) => before.has(path) && before.get(path)?.sha256 !== sha256)
      .map(({ path }) => path),
    removed: former.filter(({ path }) => !after.has(path)).map(({ path }) => path),
  };
}

/** Returns the files that were removed. A renamed file does not count as removed. */
export function findRemovedFiles(former: readonly KitFile[], newer: readonly KitFile[]): KitFile[] {
  const paths_ = new Set(newer.map(({ path }) => path));
  const digests = new Set(newer.map(({ sha256 }) => sha256));
  return former.filter(({ path, sha256 }) => !paths_.has(path) && !digests.has(sha256));
}
