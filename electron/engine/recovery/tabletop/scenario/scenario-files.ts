/**
 * Manages scenario files. Built-in scenarios are stored with the built-in runbooks, and user scenarios in the data
 * folder.
 */
import { hash } from 'node:crypto';
import { existsSync, readdirSync, rmSync } from 'node:fs';
import { LOST_ITEM_SCENARIO } from '../../../../contract/recovery-map.ts';
import { basename, join } from 'node:path';
import { EngineError, toEnvelope } from '../../../../contract/errors.ts';
import { Id } from '../../../../contract/scalars.ts';
import { type Scenario, SCENARIO_SUFFIX, type ScenarioEntry } from '../../../../contract/scenario/scenario.ts';
import { createPrivateFolder, withDiskErrors, writeFileDurably } from '../../../base/files/durable-file.ts';
import { readTextFile } from '../../../base/files/read-text-file.ts';
import { findInstallation } from '../../../base/tool/installation.ts';
import { createFreeId, parseScenario } from './parse-scenario.ts';
import { writeScenario } from './write-scenario.ts';

/** Built-in scenario IDs, in display order. */
const BUILT_IN_IDS = ['ransomware', 'region-lost', 'administrator-gone', 'supplier-down', LOST_ITEM_SCENARIO];
const LARGEST_FILE = 256 * 1024;

export interface ScenarioFile {
  id: string;
  path: string;
  text: string;
  sha256: string;
  scenario: Scenario;
}

type Located = Pick<ScenarioEntry, 'id' | 'source' | 'path'>;

export const ownScenarioFolder = (dataDir: string): string => join(dataDir, 'scenarios');
const fileOf = (folder: string, id: string): string => join(folder, `${id}${SCENARIO_SUFFIX}`);

function idOfFile(path: string, taken: readonly string[] = []): string {
  const name = basename(path).replace(/(?:\.scenario)?(?:\.(?:md|markdown|txt))*$/iu, '');
  return Id.safeParse(name).success && !taken.includes(name) ? name : createFreeId(name, 'scenario', taken);
}

function locateScenarios(dataDir: string): Located[] {
  const folder = ownScenarioFolder(dataDir);
  const own = new Map<string, string>();
  for (const name of existsSync(folder) ? readdirSync(folder).sort() : [])
    if (/^[^.].*\.md$/iu.test(name)) own.set(idOfFile(name, [...own.keys()]), join(folder, name));
  const ready = BUILT_IN_IDS.map((id): Located => {
    const path = own.get(id);
    return path === undefined
      ? { id, source: 'ready', path: fileOf(join(findInstallation().runbooks, 'scenarios'), id) }
      : { id, source: 'edited', path };
  });
  const others = [...own].filter(([id]) => !BUILT_IN_IDS.includes(id));
  return [...ready, ...others.map(([id, path]): Located => ({ id, source: 'own', path }))];
}

function locateScenario(dataDir: string, id: string): Located {
  const all = locateScenarios(dataDir);
  const found = all.find((one) => one.id === id);
  if (found !== undefined) return found;
  throw new EngineError('not-found', `Scenario "${id}" not found.`, {
    hint: `Specify a file path or one of these IDs: ${all.map((one) => one.id).join(', ')}.`,
  });
}

/** @param file Null if the text does not come from a file, in which case line numbers mean nothing to the user. */
function parseScenarioOf(text: string, file: string | null): Scenario {
  try {
    return parseScenario(text);
  } catch (thrown) {
    if (!(thrown instanceof EngineError)) throw thrown;
    const { code, message, hint = '', at } = thrown;
    throw new EngineError(code, message, { hint, ...(file === null ? {} : { at: { ...at, file } }) });
  }
}

/** @throws EngineError `not-found`, or `refused` with the line number and a fix. */
export function readScenarioFile(path: string, id = idOfFile(path)): ScenarioFile {
  const { bytes, text } = readTextFile(path, { largest: LARGEST_FILE });
  return { id, path, text, sha256: hash('sha256', bytes), scenario: parseScenarioOf(text, path) };
}

/** @throws EngineError like `readScenarioFile`. */
export function findScenario(dataDir: string, id: string): ScenarioFile {
  return readScenarioFile(locateScenario(dataDir, id).path, id);
}

/** Invalid scenarios are listed with their error. */
export function listScenarios(dataDir: string): ScenarioEntry[] {
  return locateScenarios(dataDir).map((located) => {
    try {
      return { ...located, scenario: readScenarioFile(located.path).scenario, error: null };
    } catch (thrown) {
      if (!(thrown instanceof EngineError)) throw thrown;
      return { ...located, scenario: null, error: toEnvelope(thrown) };
    }
  });
}

function keepText(dataDir: string, id: string, text: string): void {
  const folder = ownScenarioFolder(dataDir);
  const own = locateScenarios(dataDir).find((one) => one.id === id && one.source !== 'ready');
  withDiskErrors('saving the scenario', () => {
    createPrivateFolder(folder);
    writeFileDurably(own?.path ?? fileOf(folder, id), text);
  });
}

const listIds = (dataDir: string): string[] => locateScenarios(dataDir).map(({ id }) => id);

/** Saves a scenario and returns its ID. A built-in scenario is never modified; the saved version overrides it. */
export function saveScenario(dataDir: string, known: string | null, scenario: Scenario): string {
  const text = writeScenario(scenario);
  parseScenarioOf(text, null);
  const id = known ?? createFreeId(scenario.title, 'scenario', listIds(dataDir));
  keepText(dataDir, id, text);
  return id;
}

/** Copies a scenario file into the data folder without overwriting anything, and returns its ID. */
export function importScenario(dataDir: string, path: string): string {
  const { text, scenario } = readScenarioFile(path);
  const same = listScenarios(dataDir).find((one) => JSON.stringify(one.scenario) === JSON.stringify(scenario));
  if (same !== undefined) return same.id;
  const id = idOfFile(path, listIds(dataDir));
  keepText(dataDir, id, text);
  return id;
}

/** Deleting an edited built-in scenario restores the original. */
export function removeScenario(dataDir: string, id: string): void {
  const { source, path } = locateScenario(dataDir, id);
  if (source === 'ready')
    throw new EngineError('refused', 'Built-in scenarios cannot be deleted.', {
      hint: 'Select one of your own scenarios.',
    });
  withDiskErrors('deleting the scenario', () => rmSync(path));
}
