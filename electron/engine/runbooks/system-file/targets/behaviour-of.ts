/** Registry of target types. */
import { type Target, TARGET_KINDS, type TargetKindName } from '../../../../contract/system.ts';
import { type DatabaseId, isDatabaseId, ADDRESSING } from '../../../../contract/databases.ts';
import type { TargetBehaviour } from '../../../base/shell/target-behaviour.ts';
import { databaseOf } from '../../../databases/registry.ts';
import { awsRegion } from './aws.ts';
import { claim, isClaim } from './claim.ts';
import { composeProject, volume } from './compose.ts';
import { folder, wholePath } from './files.ts';
import { cluster } from './kubernetes.ts';
import { container, LAPTOP, pod, sshHost } from './machines.ts';
import type { TargetSetting } from './target-behaviour.ts';

export type TargetKind = TargetKindName | 'laptop';

const MACHINES = ['laptop', 'ssh', 'pod', 'container'] as const;

const PATH_PARENTS = [...MACHINES, 'folder', 'compose', 'volume'] as const;

const ALLOWED_PARENTS: Readonly<Record<Exclude<TargetKind, DatabaseId>, readonly TargetKind[]>> = {
  laptop: [],
  ssh: [],
  kubernetes: ['laptop', 'ssh'],
  pod: ['kubernetes'],
  compose: ['laptop', 'ssh'],
  volume: ['laptop', 'ssh', 'compose', 'kubernetes'],
  container: ['laptop', 'ssh', 'compose'],
  folder: PATH_PARENTS,
  aws: [],
};

export function allowedParentsOf(kind: TargetKind): readonly TargetKind[] {
  if (!isDatabaseId(kind)) return ALLOWED_PARENTS[kind];
  return ADDRESSING[kind].by === 'path' ? PATH_PARENTS : MACHINES;
}

const isKindName = (word: string): word is TargetKindName => Object.hasOwn(TARGET_KINDS, word);

export function kindOf(place: Target): TargetKind {
  if (place === 'laptop') return place;
  // A pod also has a `container` field, so it must come before `container` in the table.
  return (
    Object.keys(TARGET_KINDS)
      .filter(isKindName)
      .find((kind) => kind in place) ?? 'laptop'
  );
}

export function behaviourOf(place: Target, setting: TargetSetting): TargetBehaviour {
  if (place === 'laptop') return LAPTOP;
  if ('ssh' in place) return sshHost(place, setting);
  if ('kubernetes' in place) return cluster(place, setting);
  if ('pod' in place) return pod(place);
  if ('compose' in place) return composeProject(place);
  if ('volume' in place) return isClaim({ definition: place, ...setting }) ? claim(place) : volume(place, setting);
  if ('container' in place) return container(place, setting);
  if ('folder' in place) return folder(place, setting);
  if ('aws' in place) return awsRegion(place);
  const resolvePath = (path: string): string => wholePath(path, setting);
  return databaseOf(place).engine.connect(place, { parent: setting.parent?.definition, resolvePath });
}
