/** Finds the existing files and folders that a runbook references by relative path. */
import { existsSync, globSync, readdirSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import type { Runbook } from '../../../contract/runbook.ts';
import { isFile } from '../../base/files/file-access.ts';
import { attempt } from '../../base/platform/attempt.ts';
import { type ByUse, fold, GLOB, type Reference, referencesOf } from '../format/file-references.ts';

/** Returns absolute paths. */
export function findNamedFiles(runbook: Runbook): ByUse<string> {
  const folder = dirname(resolve(runbook.path));
  const entries = attempt(() => new Set(readdirSync(folder).map(fold)));
  const find = (own: readonly Reference[]): string[] =>
    own.filter(({ entry }) => entry === null || (entries?.has(entry) ?? true)).flatMap((one) => matchesOf(one, folder));
  const { all, data, secrets, live } = referencesOf(runbook);
  return { all: find(all), data: find(data), secrets: find(secrets), live: find(live) };
}

function matchesOf({ pattern, isFileOnly }: Reference, folder: string): string[] {
  const path = resolve(folder, pattern);
  if (existsSync(path)) return isFileOnly && !isFile(path) ? [] : [path];
  return GLOB.test(pattern) ? globSync(pattern, { cwd: folder }).map((found) => resolve(folder, found)) : [];
}
