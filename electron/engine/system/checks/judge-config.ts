/** Checks that the configuration files of a snapshot are intact. It needs no key. */
import type { Snapshot } from '../../../contract/snapshot.ts';
import { pluralize } from '../../../contract/wording.ts';
import { listSome } from '../../backup/contents/list-some.ts';
import type { SnapshotStore } from '../snapshot/store.ts';
import { type Finding, needsRefresh, passed } from './finding.ts';

export function judgeConfig(store: SnapshotStore, snapshot: Snapshot): Finding[] {
  const { runtime, files } = snapshot;
  const required = runtime.kind === 'compose' ? [...runtime.files, ...runtime.env_files] : [];
  const missing = required.filter((path) => !files.some((file) => file.path === path));
  const problems = [
    ...store.verifySealed(snapshot),
    ...(missing.length === 0 ? [] : [`The snapshot does not contain ${listSome(missing)}.`]),
  ];
  if (problems.length > 0) return [needsRefresh('fail', problems.join(' '))];
  const count = files.filter(({ kind }) => kind === 'file').length;
  return [passed(`${pluralize(count, 'file is', 'files are')} intact.`, { files: count })];
}
