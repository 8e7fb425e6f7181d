import { readlinkSync } from 'node:fs';
import { namesInFolder } from '../../electron/engine/base/files/file-access.ts';
import { attempt } from '../../electron/engine/base/platform/attempt.ts';

/** The files below these folders that this process holds open, deleted ones too. Only Linux tells. */
export function openFilesIn(...folders: string[]): string[] {
  return namesInFolder('/proc/self/fd')
    .flatMap((number) => attempt(() => readlinkSync(`/proc/self/fd/${number}`)) ?? [])
    .filter((path) => folders.some((folder) => path.startsWith(`${folder}/`)));
}
