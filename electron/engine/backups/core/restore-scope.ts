/** A backup may hold a whole server. A system is judged only by the paths that it restores from it. No side effects. */
import { posix } from 'node:path';
import { factsOf } from '../../../contract/backup-facts.ts';
import type { ProbeOf } from '../../../contract/check.ts';
import type { Evidence } from '../../../contract/readiness.ts';
import type { Runbook } from '../../../contract/runbook.ts';
import type { RestoredFiles } from './restored-files.ts';
import { pathPattern } from '../names/selection.ts';

/** The paths that a system restores from a backup, as patterns in the form of `only`. */
export interface RestoreScope {
  system: string;
  paths: readonly string[];
  /** Those that other systems restore from the same backup. */
  ofOthers?: readonly string[];
}

/** Receives the full path of a file, folder or part within the outermost backup. */
export type PathFilter = (path: string) => boolean;

export const EVERY_PATH: PathFilter = () => true;

type Check = Pick<ProbeOf<'backup'>, 'restores' | 'holds' | 'rows'>;

/** Returns undefined if all of the backup counts. Without a snapshot, nothing shows that the steps restore all data. */
export function scopeOf(check: Check, { system }: Pick<Runbook, 'system'>): RestoreScope | undefined {
  const { restores = [], holds = [], rows = [] } = check;
  // The tables of `rows` may be in any part.
  if (system?.definition.snapshot === undefined || restores.length === 0 || rows.length > 0) return undefined;
  const paths = [...restores.map(({ only = '' }) => only), ...holds];
  const isOpenEnded = (path: string): boolean => /^[./]*$/u.test(path) || path.includes('{{');
  if (paths.some(isOpenEnded)) return undefined;
  return { system: system.definition.system, paths: [...new Set(paths)] };
}

/** @param others The backup checks of other systems. */
export function sharedScopeOf(
  check: Check & { at: string },
  runbook: Pick<Runbook, 'system'>,
  others: readonly ProbeOf<'backup'>[],
): RestoreScope | undefined {
  const scope = scopeOf(check, runbook);
  return scope && { ...scope, ofOthers: pathsRestoredBy(others, check.at) };
}

/** Accepts what only other systems restore. */
export function filterOfOthers(scope: RestoreScope | undefined): PathFilter {
  const isOwn = filterOf(scope?.paths ?? []);
  const patterns = (scope?.ofOthers ?? []).map(pathPattern);
  return (path) => !isOwn(path) && patterns.some((pattern) => pattern.test(path));
}

/** @param checks The backup checks of other systems. */
export function pathsRestoredBy(checks: readonly ProbeOf<'backup'>[], at: string): string[] {
  return checks
    .filter((check) => check.at === at)
    .flatMap(({ restores = [] }) => restores.map(({ only = '' }) => only));
}

const parentsOf = (only: string): string[] =>
  [...only.matchAll(/(?<=[^./])\//gu)].map(({ index }) => only.slice(0, index));

/** Accepts what the patterns select, and the folders and archives on the way to it. */
export function filterOf(paths: readonly string[]): PathFilter {
  const patterns = paths.map(pathPattern);
  const parents = paths.flatMap(parentsOf).map(pathPattern);
  const isOnTheWay = (path: string): boolean =>
    parents.some((parent) => parent.test(path) && !parent.test(posix.dirname(path)));
  return (path) => path === '.' || patterns.some((pattern) => pattern.test(path)) || isOnTheWay(path);
}

/** @param files Those of the outermost backup. A pattern that they do not match may be in any nested archive. */
export function filterForFiles(paths: readonly string[], files: RestoredFiles): PathFilter {
  const isLocated = (only: string): boolean => {
    const accepts = filterOf([only]);
    if (files.list.some(({ name }) => accepts(name))) return true;
    const pattern = pathPattern(only);
    return [...files.folders()].some((folder) => pattern.test(folder));
  };
  return paths.length > 0 && paths.every(isLocated) ? filterOf(paths) : EVERY_PATH;
}

/** Returns false if the result of a restore test is about parts that this check's system does not restore. */
export function concernsSystem(evidence: Evidence, check: Check, runbook: Pick<Runbook, 'system'>): boolean {
  const { judged_for: system, failed_parts: failed, fault } = factsOf(evidence);
  if (fault === 'ransomware') return true;
  if (system !== undefined) return system === runbook.system?.definition.system;
  if (failed === undefined) return true;
  const scope = scopeOf(check, runbook);
  return scope === undefined || failed.some(filterOf(scope.paths));
}
