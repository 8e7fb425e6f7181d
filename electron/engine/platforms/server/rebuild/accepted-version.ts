/** Replaces the files that the parameter `revert` names with their version in the last snapshot that a person accepted. */
import { EngineError } from '../../../../contract/errors.ts';
import { REVERT_ALL } from '../../../../contract/rebuild-offers.ts';
import type { Snapshot } from '../../../../contract/snapshot.ts';
import { listRevertible } from '../../../rebuild/revertible.ts';
import { changesSinceAccepted } from '../../../rebuild/select-snapshot.ts';
import { listStoredLayers, type StoredLayer } from '../../../snapshots/store/layer-images.ts';
import { serverOf } from './server-snapshot.ts';
import type { RebuildContext } from '../../../rebuild/context.ts';
import { readValue } from '../../../runbooks/system-file/rebuild/rebuild-values.ts';

interface Reversion {
  accepted: Snapshot;
  paths: string[];
}

/** @throws EngineError `usage` for a path that has no such change */
export function findReversion({ store, snapshot, values }: RebuildContext): Reversion | null {
  const asked = readValue(values, 'revert')
    .split(',')
    .map((path) => path.trim())
    .filter((path) => path !== '');
  if (asked.length === 0) return null;
  const { system } = snapshot();
  const revertible = listRevertible(snapshot(), changesSinceAccepted(store, snapshot()) ?? []);
  const unknown = asked.find((path) => path !== REVERT_ALL && !revertible.includes(path));
  if (unknown !== undefined)
    throw new EngineError('usage', `${unknown} is no key, start file or program with an accepted version.`, {
      hint: 'Correct the parameter revert. For a new service or job, select the accepted snapshot instead.',
    });
  const accepted = store.find(system, store.history(system).accepted ?? '');
  const paths = asked.includes(REVERT_ALL) ? revertible : asked;
  return accepted === null || paths.length === 0 ? null : { accepted, paths };
}

/** Returns the paths that the accepted snapshot does not list. They were new, or matched their package. */
export function listDropped(context: RebuildContext): string[] {
  const { accepted, paths = [] } = findReversion(context) ?? {};
  return paths.filter((path) => accepted?.files.some((file) => file.path === path) !== true);
}

export function withAcceptedFiles(context: RebuildContext): RebuildContext {
  const reversion = findReversion(context);
  if (reversion === null) return context;
  const isReverted = ({ path }: { path: string }): boolean => reversion.paths.includes(path);
  const open: RebuildContext['open'] = async () => {
    const opened = await context.open();
    const { files: accepted } = await context.open(reversion.accepted);
    return { ...opened, files: [...opened.files.filter((file) => !isReverted(file)), ...accepted.filter(isReverted)] };
  };
  return { ...context, open };
}

/** A package's layer lacks its modified files. The accepted layer of the same version has them. */
export function withAcceptedPackages(context: RebuildContext, layers: readonly StoredLayer[]): StoredLayer[] {
  const reversion = findReversion(context);
  if (reversion === null) return [...layers];
  const accepted = listStoredLayers(context.store.images, reversion.accepted).filter(({ kind }) => kind === 'package');
  const versionIn = (snapshot: Snapshot, id: string): string | undefined =>
    serverOf(snapshot).packages.find(({ name }) => name === id)?.version;
  const isSameVersion = (id: string): boolean =>
    versionIn(reversion.accepted, id) === versionIn(context.snapshot(), id);
  return layers.map((layer) => accepted.find(({ name }) => name === layer.name && isSameVersion(name)) ?? layer);
}
