/** Checks that the configuration files of a snapshot are intact. It needs no key. */
import type { Snapshot } from '../../../contract/snapshot.ts';
import { pluralize } from '../../../contract/wording.ts';
import { listSome } from '../../backups/contents/list-some.ts';
import { releasePaths } from '../store/kubernetes-files.ts';
import type { SnapshotStore } from '../store/store.ts';
import { type Statement, needsRefresh, passed } from './statement.ts';
import { runtimeFacts } from '../../runbooks/system-file/platforms/models.ts';

export function judgeConfig(store: SnapshotStore, snapshot: Snapshot): Statement[] {
  const { files } = snapshot;
  const { definitionFiles = [], releases = [], objects } = runtimeFacts(snapshot);
  const releaseFiles = releases.flatMap(({ name }) => Object.values(releasePaths(name)));
  const stored = new Set(files.map(({ path }) => path));
  const missing = [...definitionFiles, ...releaseFiles].filter((path) => !stored.has(path));
  const problems = [
    ...store.verifySealed(snapshot),
    ...(missing.length === 0 ? [] : [`The snapshot does not contain ${listSome(missing)}.`]),
  ];
  if (problems.length > 0) return [needsRefresh('fail', problems.join(' '))];
  const count = files.filter(({ kind }) => kind === 'file').length;
  if (objects === undefined) return [passed(`${pluralize(count, 'file is', 'files are')} intact.`, { files: count })];
  const ofObjects = pluralize(objects.length, 'object', 'objects');
  const charts = releases.map(({ chart, version }) => `${chart} ${version}`);
  const ofReleases = `${pluralize(charts.length, 'Helm release', 'Helm releases')} (${listSome(charts)}) and `;
  return [passed(`${charts.length === 0 ? '' : ofReleases}${ofObjects} are intact.`, { files: count })];
}
