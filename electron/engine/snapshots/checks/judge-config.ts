/** Checks that the configuration files of a snapshot are intact. It needs no key. */
import type { Snapshot } from '../../../contract/snapshot.ts';
import { pluralize } from '../../../contract/wording.ts';
import { listSome } from '../../backups/contents/list-some.ts';
import { requiredPathsOf } from '../store/kubernetes-files.ts';
import type { SnapshotStore } from '../store/store.ts';
import { type Finding, needsRefresh, passed } from './finding.ts';

function requiredPaths({ runtime }: Snapshot): string[] {
  if (runtime.kind === 'kubernetes') return requiredPathsOf(runtime);
  return runtime.kind === 'compose' ? [...runtime.files, ...runtime.env_files] : [];
}

export function judgeConfig(store: SnapshotStore, snapshot: Snapshot): Finding[] {
  const { runtime, files } = snapshot;
  const stored = new Set(files.map(({ path }) => path));
  const missing = requiredPaths(snapshot).filter((path) => !stored.has(path));
  const problems = [
    ...store.verifySealed(snapshot),
    ...(missing.length === 0 ? [] : [`The snapshot does not contain ${listSome(missing)}.`]),
  ];
  if (problems.length > 0) return [needsRefresh('fail', problems.join(' '))];
  const count = files.filter(({ kind }) => kind === 'file').length;
  if (runtime.kind !== 'kubernetes')
    return [passed(`${pluralize(count, 'file is', 'files are')} intact.`, { files: count })];
  const objects = pluralize(runtime.objects.length, 'object', 'objects');
  const charts = runtime.releases.map(({ chart, version }) => `${chart} ${version}`);
  const releases = `${pluralize(charts.length, 'Helm release', 'Helm releases')} (${listSome(charts)}) and `;
  return [passed(`${charts.length === 0 ? '' : releases}${objects} are intact.`, { files: count })];
}
