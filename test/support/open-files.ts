import { readlinkSync } from 'node:fs';
import { namesInFolder } from '../../electron/engine/base/files/file-access.ts';
import { attempt } from '../../electron/engine/base/platform/attempt.ts';

/** Returns the files under these folders that this process has open, including deleted ones. Linux only. */
export function openFilesIn(...folders: string[]): string[] {
  return namesInFolder('/proc/self/fd')
    .flatMap((number) => attempt(() => readlinkSync(`/proc/self/fd/${number}`)) ?? [])
    .filter((path) => folders.some((folder) => path.startsWith(`${folder}/`)));
}
