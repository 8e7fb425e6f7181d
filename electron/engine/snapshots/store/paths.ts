/** The layout of the snapshots in a data folder. */
import { join } from 'node:path';

export const MANIFEST_FILE = 'snapshot.json';
export const SEALED_FILES = { files: 'files.tar.age', values: 'values.json.age' } as const;

export const snapshotsFolder = (dataDir: string): string => join(dataDir, 'snapshots');
export const saltPath = (dataDir: string): string => join(snapshotsFolder(dataDir), 'salt');
/** A small archive that is encrypted like a snapshot, so that key shares can be tested before there is one. */
/** An OCI image layout that all systems share. */
export const imagesFolder = (dataDir: string): string => join(snapshotsFolder(dataDir), 'images');
/** Unfinished snapshots. It is on the same file system, so that they can be moved into place. */
export const incomingFolder = (dataDir: string): string => join(snapshotsFolder(dataDir), 'incoming');
export const systemsFolder = (dataDir: string): string => join(snapshotsFolder(dataDir), 'systems');
export const systemFolder = (dataDir: string, system: string): string => join(systemsFolder(dataDir), system);

export const hexOf = (digest: string): string => digest.slice('sha256:'.length);

/** The name of an image in the layout, for `docker load` and `skopeo`. */
export const storedImageName = (system: string, id: string): string =>
  `localhost/blackstart:${system}-${hexOf(id).slice(0, 12)}`;
