/** Selects the source that a system's snapshots come from. */
import { platformOf } from './registry.ts';
import type { SourceFolder } from '../snapshots/sources/host-access.ts';
import type { SourceRequest } from '../snapshots/sources/source-request.ts';
import type { SnapshotSource } from '../snapshots/store/source.ts';

/** @throws EngineError `refused` if `settings.on` is not the right kind of target. */
export function openSource(folder: SourceFolder, request: SourceRequest): SnapshotSource {
  return platformOf(request.settings).openSource(folder, request);
}
