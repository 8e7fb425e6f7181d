/** A small folder is data if a backup has it, and otherwise part of the snapshot. No side effects. */
import type { Deployment } from '../../../contract/snapshot.ts';
import { imagesOfLayers } from '../../snapshots/store/layer-images.ts';
import type { Reading } from '../../snapshots/store/source.ts';

/** Lists the folders for which that has not been decided. */
export function listSmallFolders({ storage }: Deployment): string[] {
  return storage?.parts.flatMap(({ path, is_small: isSmall }) => (isSmall === true ? path : [])) ?? [];
}

/** Keeps these small folders as data, and all others as settings. */
export function withBackedUp(reading: Reading, folders: readonly string[]): Reading {
  const { deployment } = reading;
  const { runtime, storage, host } = deployment;
  if (runtime.kind !== 'server' || storage === undefined || reading.layers === undefined) return reading;
  const stored = listSmallFolders(deployment).flatMap((path) => (folders.includes(path) ? [] : `folder:${path}`));
  const layers = reading.layers.filter(({ name }) => !folders.includes(name));
  const parts = storage.parts.map(({ is_small: isSmall, ...part }) =>
    isSmall === true && folders.includes(part.path) ? { ...part, class: 'data' as const } : part,
  );
  return {
    ...reading,
    layers,
    deployment: {
      ...deployment,
      runtime: { ...runtime, programs: runtime.programs.filter(({ path }) => !folders.includes(path)) },
      images: imagesOfLayers(layers, host?.platform ?? ''),
      data: deployment.data.filter(({ id, file }) => !stored.includes(file?.holder ?? id)),
      storage: { ...storage, parts },
    },
  };
}
