/** A snapshot has the images that were built on the host, but not their sources. */
import { posix } from 'node:path';
import { toItemLine } from '../../../audit-log/action-items/reduce-action-items.ts';
import { listSome } from '../../../backups/contents/list-some.ts';
import { textAt } from '../../../base/files/foreign-yaml.ts';
import { type ComposeModel, type ComposePart, lastText } from '../../../snapshots/compose-file/compose-model.ts';
import { modelOf } from './override-files.ts';
import type { RebuildContext } from '../../../rebuild/context.ts';

/** Skips a remote context, and a path that depends on variables. */
function findBuild(model: ComposeModel, parts: readonly ComposePart[]): { folder: string; dockerfile: string }[] {
  const contextOf = ({ value }: ComposePart) => textAt(value, 'build', 'context') ?? textAt(value, 'build');
  const named = lastText(parts, 'build', 'dockerfile');
  const part = parts.findLast((one) => contextOf(one) !== undefined) ?? (named === undefined ? undefined : parts[0]);
  if (part === undefined || lastText(parts, 'build', 'dockerfile_inline') !== undefined) return [];
  const written = contextOf(part) ?? '.';
  if (/^~|[$:]/u.test(written) || named?.includes('$') === true) return [];
  const folder = model.path(part, written);
  return [{ folder, dockerfile: posix.resolve(folder, named ?? 'Dockerfile') }];
}

/** Returns an action item for the contexts whose Dockerfile is in neither the snapshot nor the restored data. */
export async function listMissingBuildContexts({ snapshot, open, settings }: RebuildContext): Promise<string[]> {
  // This advice must not stop a recovery that was resumed without the snapshot key.
  const opened = await open().catch(() => null);
  if (opened === null) return [];
  const model = modelOf(snapshot(), opened.files);
  const data = snapshot().data.filter(({ id }) => settings.exclude?.[id] === undefined);
  const isRestored = (file: string): boolean =>
    opened.files.some(({ path }) => path === file) ||
    data.some(({ path }) => path !== null && file.startsWith(`${path}/`));
  const builds = snapshot().workloads.flatMap(({ name }) => findBuild(model, model.services.get(name) ?? []));
  const missing = new Set(builds.filter(({ dockerfile }) => !isRestored(dockerfile)).map(({ folder }) => folder));
  if (missing.size === 0) return [];
  const title = `Copy the build context in ${listSome([...missing])} to the new server before the next "compose build". The rebuild restored only the image`;
  return [toItemLine(title)];
}
