/** Decides by which routes a restore point can reach its target, and in which order. No side effects. */
import { isVeleroPath } from '../../../../contract/velero.ts';
import type { BackupSpec } from '../../../backups/core/spec.ts';
import { MAY_NOT_OPEN } from '../../../backups/target-restore/restore-folders.ts';
import { findCaseOfStep } from '../../../databases/postgres/host-restore/dump-cases.ts';
import { engineOf } from '../../../databases/registry.ts';
import type { StepRestore } from '../step-restore.ts';
import type { SelectedPoint } from './route.ts';

export type RouteId = 'velero-claim' | 'data-directory' | 'folder-on-target' | 'dump-on-target' | 'through-laptop';

/** What the choice depends on. */
export interface RouteFacts extends Pick<SelectedPoint, 'order'> {
  spec: Pick<BackupSpec, 'engine' | 'cipher'>;
  restore: Pick<StepRestore, 'namespaces'> & {
    targetPolicy?: { mayRead: boolean } | undefined;
    databaseHost?: { otherOwner: string | null } | undefined;
    corruptFiles?: { areExpected: boolean } | undefined;
  };
}

interface RouteRule {
  id: RouteId;
  /** False for another kind of backup or target, which needs no explanation. */
  applies(facts: RouteFacts): boolean;
  /** Returns a clause, or null if only an attempt can tell. */
  findObstacle?(facts: RouteFacts): string | null;
  /** Says what happens instead. The obstacle follows it. */
  instead?: string;
}

export interface RouteChoice {
  id: RouteId;
  obstacle: string | null;
  instead: string;
}

const PHYSICAL_FORMATS: readonly BackupSpec['engine'][] = ['pgbackrest', 'barman', 'postgres-files'];
const REPOSITORIES: readonly BackupSpec['engine'][] = ['restic', 'borg'];

const isOfVelero = ({ order }: RouteFacts): boolean => isVeleroPath(order.backup.only ?? '.');

const runsOnTarget = ({ spec, restore }: RouteFacts): boolean =>
  REPOSITORIES.includes(spec.engine) && restore.targetPolicy !== undefined;

function findObstacleOfProgram({ restore }: RouteFacts): string | null {
  if (restore.corruptFiles?.areExpected === true) return 'only this laptop can leave out the corrupt files';
  return restore.targetPolicy?.mayRead === true ? null : MAY_NOT_OPEN;
}

/** Fastest first. */
const ROUTE_RULES: readonly RouteRule[] = [
  { id: 'velero-claim', applies: isOfVelero },
  {
    id: 'data-directory',
    applies: ({ spec, restore }) => PHYSICAL_FORMATS.includes(spec.engine) && restore.databaseHost !== undefined,
    findObstacle: ({ order, spec, restore }) => restore.databaseHost?.otherOwner ?? findCaseOfStep(order, spec),
    instead: 'replaying the backup on this laptop for a dump, because',
  },
  {
    id: 'folder-on-target',
    applies: (facts) => runsOnTarget(facts) && facts.order.into === 'folder',
    findObstacle: (facts) =>
      facts.restore.namespaces.length > 0
        ? 'the ids of a rootless engine must be translated'
        : findObstacleOfProgram(facts),
    instead: 'reading the backup through this laptop, because the target cannot restore it:',
  },
  {
    id: 'dump-on-target',
    applies: (facts) =>
      runsOnTarget(facts) && facts.order.into !== 'folder' && engineOf(facts.order.into).loading.outline !== undefined,
    findObstacle: findObstacleOfProgram,
    instead: 'reading the dump through this laptop, because the target cannot load it itself:',
  },
  { id: 'through-laptop', applies: (facts) => !isOfVelero(facts) },
];

export function chooseRoutes(facts: RouteFacts): RouteChoice[] {
  const rules = ROUTE_RULES.filter((rule) => rule.applies(facts));
  return rules.map((rule) => ({
    id: rule.id,
    obstacle: rule.findObstacle?.(facts) ?? null,
    instead: rule.instead ?? '',
  }));
}
