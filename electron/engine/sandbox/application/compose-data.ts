/** Maps restored files into a Compose service. All other host paths are skipped. */
import { existsSync, mkdirSync } from 'node:fs';
import { posix } from 'node:path';
import { SIZE_LIMITS } from '../../../contract/limits.ts';
import { isFile } from '../../base/files/file-access.ts';
import { readNamedFile } from '../../base/files/read-text-file.ts';
import { readProjectVariables, readServiceVariables } from '../../snapshots/compose-file/env-files.ts';
import { interpolate } from '../../snapshots/compose-file/variables.ts';
import { pathInCopy, relativePathWithin } from './app-runtime.ts';
import type { ComposeService } from './compose-services.ts';
import type { IsolationSpec, RestoredFiles } from './isolation-spec.ts';

type LeaveOut = (what: string) => void;

/**
 * @param prefix Name prefix for temporary volumes.
 * @returns The values for `--volume`.
 */
export function volumesOf(service: ComposeService, spec: IsolationSpec, prefix: string, leaveOut: LeaveOut): string[] {
  const mounts = new Map<string, string>();
  for (const { source, target, isNamed, isAnonymous, isReadOnly, written } of service.mounts) {
    if (isNamed) mounts.set(target, `${prefix}-${source}:${target}`);
    if (isAnonymous) mounts.set(target, target);
    const found = source === '' ? [] : restoredAt(isNamed ? volumePath(source, spec) : hostPath(source, spec), spec);
    for (const { from, below } of found)
      mounts.set(posix.join(target, below), bind(from, posix.join(target, below), isReadOnly));
    if (!isNamed && !isAnonymous && found.length === 0) leaveOut(`mount ${written.text}`);
  }
  for (const { service: name, live, copy } of spec.files)
    if (name !== '' && [service.name, service.containerName].includes(name))
      mounts.set(live, bind(pathInCopy(copy, ''), live, false));
  return [...mounts.values()];
}

function bind(from: string, to: string, isReadOnly: boolean): string {
  if (!existsSync(from)) mkdirSync(from, { recursive: true });
  return `${from}:${to}:${isReadOnly ? 'ro' : 'rw'}`;
}

const onMachines = ({ files }: IsolationSpec): RestoredFiles[] => files.filter(({ service }) => service === '');

/**
 * A target matches a volume if it has the same name, or if its path is the container engine's storage path for that
 * volume.
 */
function volumePath(volume: string, spec: IsolationSpec): string | undefined {
  const keptAs = (live: string): string => /\/volumes\/([^/]+)\/_data\/?$/u.exec(live)?.[1] ?? '';
  return onMachines(spec).find(({ place, live }) => place === volume || `_${keptAs(live)}`.endsWith(`_${volume}`))
    ?.live;
}

/** If the project has no target, a relative path matches the target whose path ends with it. */
function hostPath(source: string, spec: IsolationSpec): string | undefined {
  if (posix.isAbsolute(source) || spec.project !== undefined) return posix.resolve('/', spec.project ?? '', source);
  return onMachines(spec).find(({ live }) => posix.resolve('/', live).endsWith(posix.resolve('/', source)))?.live;
}

/** Returns the restored folder that contains this production path, and any restored folders below it. */
function restoredAt(path: string | undefined, spec: IsolationSpec): { from: string; below: string }[] {
  if (path === undefined) return [];
  return onMachines(spec)
    .toSorted((a, b) => a.live.length - b.live.length)
    .flatMap(({ live, copy }) => {
      const within = relativePathWithin(live, path);
      const below = relativePathWithin(path, live);
      if (within !== null) return [{ from: pathInCopy(copy, within), below: '' }];
      const outer = spec.files.find((other) => (relativePathWithin(other.copy, copy) ?? '') !== '') ?? { copy };
      return below === null
        ? []
        : [{ from: pathInCopy(outer.copy, relativePathWithin(outer.copy, copy) ?? ''), below }];
    });
}

/**
 * Restored configuration only supplies variable values and controls nothing else.
 * @returns The contents of a file for `--env-file`.
 */
export function environmentOf(service: ComposeService, spec: IsolationSpec, leaveOut: LeaveOut): string {
  const read = (name: string): Uint8Array | null => {
    const file = restoredAt(hostPath(name, spec), spec).findLast(({ below }) => below === '')?.from;
    return file !== undefined && isFile(file) ? readNamedFile(file, SIZE_LIMITS.runbook) : null;
  };
  const given = new Map(Object.entries(spec.variables));
  const variables = new Map([...readProjectVariables(read('.env') ?? new Uint8Array(), given), ...given]);
  const skip = (key: string): void => leaveOut(`variable ${key} (multi-line value or invalid name)`);
  const files = service.envFiles.flatMap(({ path: name, isRaw }) => {
    const bytes = read(name);
    if (bytes === null) leaveOut(`env_file ${name} (not found in the restored files)`);
    return bytes === null ? [] : { bytes, isRaw };
  });
  const all = new Map<string, string | undefined>(readServiceVariables(files, variables));
  for (const [key, { text, isInherited, isValid }] of service.environment)
    if (isValid) all.set(key, isInherited ? variables.get(key) : interpolate(text, variables));
    else skip(key);
  for (const [key, value] of Object.entries(spec.variables)) all.set(key, value);
  return [...all]
    .flatMap(([key, value]) => {
      const fits = /^[\w.-]+$/u.test(key) && !/[\r\n]/u.test(value ?? '');
      if (!fits) skip(key);
      return fits && value !== undefined ? [`${key}=${value}\n`] : [];
    })
    .join('');
}
