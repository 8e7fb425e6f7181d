/** A claim in a Velero backup. Only Velero can read its data, so the laptop knows it from the backup's lists. */
import { z } from 'zod';

const PREFIX = 'velero:';

/** The reason why the restore test of an intact Velero backup ends as "Not verified". */
export const NEEDS_VELERO = 'cluster-missing';
export const VELERO_CRD = 'customresourcedefinition/restores.velero.io';
export const VELERO_REQUIREMENT = 'Velero 1.13 or later, with its plugins, and the old backup location set to ReadOnly';
/** The file in a restore step's staging folder that has a `StagedVeleroClaim`. */
export const STAGED_VELERO_CLAIM = 'velero-claim.json';

export const VeleroMethod = z.enum(['files', 'empty', 'csi', 'data-mover', 'native']);
export type VeleroMethod = z.infer<typeof VeleroMethod>;

export const VELERO_METHODS: Readonly<Record<VeleroMethod, string>> = {
  files: 'a file system backup',
  empty: 'an empty volume',
  csi: 'a CSI snapshot',
  'data-mover': 'a snapshot that the data mover has uploaded',
  native: 'a native volume snapshot',
};

export const VeleroClaim = z.object({
  namespace: z.string(),
  name: z.string(),
  labels: z.record(z.string(), z.string()),
  spec: z.record(z.string(), z.unknown()),
  /** Null if the volume was skipped or has failed. */
  method: VeleroMethod.nullable(),
  /** A file system backup belongs to a volume of a pod. `others` are that pod's other volumes in the backup. */
  pod: z.object({ name: z.string(), volume: z.string(), others: z.array(z.string()) }).optional(),
});
export type VeleroClaim = z.infer<typeof VeleroClaim>;

export const StagedVeleroClaim = z.object({
  backup: z.string(),
  /** Tells it from another cluster's backup with the same name. */
  started: z.string(),
  completed: z.string(),
  claim: VeleroClaim,
  /** The other claims of its namespace. */
  neighbours: z.array(VeleroClaim),
});
export type StagedVeleroClaim = z.infer<typeof StagedVeleroClaim>;

export type VeleroListing = Pick<StagedVeleroClaim, 'backup' | 'started' | 'completed'> & { claims: VeleroClaim[] };
type ClaimName = Pick<VeleroClaim, 'namespace' | 'name'>;

/** Returns the value of `only` with which a `restore` step leaves the claim to Velero. */
export const veleroPathOf = ({ namespace, name }: ClaimName): string => `${PREFIX}${namespace}/${name}`;

export const isVeleroPath = (only: string | undefined): only is `velero:${string}` => only?.startsWith(PREFIX) === true;

export function parseVeleroPath(only: string): ClaimName {
  const [namespace = '', name = ''] = only.slice(PREFIX.length).split('/');
  return { namespace, name };
}

export const usesVelero = (system: {
  backups?: Record<string, { engine?: string | undefined }> | undefined;
}): boolean => Object.values(system.backups ?? {}).some(({ engine }) => engine === 'velero');
