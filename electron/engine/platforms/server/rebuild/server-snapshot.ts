/** Selects the parts of a snapshot that only a whole server has. */
import { EngineError } from '../../../../contract/errors.ts';
import type { StoragePart } from '../../../../contract/server-storage.ts';
import type { Snapshot, WholeServer } from '../../../../contract/snapshot.ts';
import type { OpenedSnapshot, ServerSetup } from '../../../snapshots/store/source.ts';

export const STATE_FOLDER = '/var/lib/blackstart-server';

const otherKind = (): EngineError =>
  new EngineError('refused', 'The snapshot is not of a whole server.', { hint: 'Choose another snapshot.' });

export function serverOf({ runtime }: Pick<Snapshot, 'runtime'>): WholeServer {
  if (runtime.kind === 'server') return runtime;
  throw otherKind();
}

export const swapFilesOf = ({ storage }: Snapshot): StoragePart[] =>
  storage?.parts.filter((part) => part.is_swap) ?? [];

export function setupOf({ values: { server } }: OpenedSnapshot): ServerSetup {
  if (server !== undefined) return server;
  throw otherKind();
}
