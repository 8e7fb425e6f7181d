/** Registry of target types. */
import { type Target, TARGET_KINDS, type TargetKindName } from '../../../../contract/system.ts';
import { awsRegion } from './aws.ts';
import { claim, isClaim } from './claim.ts';
import { composeProject, volume } from './compose.ts';
import { mongodb, mysql, postgres } from './databases.ts';
import { folder, sqlite } from './files.ts';
import { cluster } from './kubernetes.ts';
import { container, LAPTOP, pod, sshHost } from './machines.ts';
import type { TargetBehaviour, TargetSetting } from './target-behaviour.ts';

export type TargetKind = TargetKindName | 'laptop';

const MACHINES = ['laptop', 'ssh', 'pod', 'container'] as const;

/** The parent types allowed for each target type. */
export const ALLOWED_PARENTS: Readonly<Record<TargetKind, readonly TargetKind[]>> = {
  laptop: [],
  ssh: [],
  kubernetes: ['laptop', 'ssh'],
  pod: ['kubernetes'],
  compose: ['laptop', 'ssh'],
  volume: ['laptop', 'ssh', 'compose', 'kubernetes'],
  container: ['laptop', 'ssh', 'compose'],
  postgres: MACHINES,
  mysql: MACHINES,
  mongodb: MACHINES,
  sqlite: [...MACHINES, 'folder', 'compose', 'volume'],
  folder: [...MACHINES, 'folder', 'compose', 'volume'],
  aws: [],
};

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
  if ('postgres' in place) return postgres(place, setting);
  if ('mysql' in place) return mysql(place);
  if ('mongodb' in place) return mongodb(place);
  if ('sqlite' in place) return sqlite(place, setting);
  return 'folder' in place ? folder(place, setting) : awsRegion(place);
}
