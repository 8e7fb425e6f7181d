/** Target type for a PersistentVolumeClaim. Its commands run in a temporary pod, which a `restore` step creates. */
import type { TargetOf } from '../../../../contract/system.ts';
import type { TargetBehaviour } from '../../../base/shell/target-behaviour.ts';
import { pod } from './machines.ts';
import type { ResolvedTarget } from './target-behaviour.ts';

/** The claim is the working directory of this container. */
export const CLAIM_CONTAINER = 'restore';

export const claimPodName = (claim: string): string => `blackstart-claim-${claim}`;

export const isClaim = ({ definition, parent }: Pick<ResolvedTarget, 'definition' | 'parent'>): boolean =>
  typeof definition === 'object' &&
  'volume' in definition &&
  typeof parent?.definition === 'object' &&
  'kubernetes' in parent.definition;

export function claim({ volume, name = volume, owner, on = '' }: TargetOf<'volume'>): TargetBehaviour {
  return {
    ...pod({ pod: `pod/${claimPodName(name)}`, container: CLAIM_CONTAINER, on }),
    title: `the claim ${name}`,
    fields: { path: '.', volume: name, owner },
    temporary: (scratch) => ({
      spec: { kind: 'directory', temporary: true },
      place: { folder: `{{${scratch}.path}}/files` },
    }),
  };
}
