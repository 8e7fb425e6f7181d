/** An action that a function of the engine does, because its commands depend on the snapshot or the cluster. */
import { z } from 'zod';
import { Argv } from './assertion.ts';
import { RebuildVerb } from './rebuild.ts';
import { HealthCheckAuth } from './health-check-auth.ts';

export const KubeTarget = z.strictObject({
  context: z.string(),
  namespace: z.string(),
  /** The file that the operator named, if any. */
  kubeconfig: z.string().exactOptional(),
  /** A value for KUBECONFIG. */
  kubeconfigs: z.string().exactOptional(),
});
export type KubeTarget = z.infer<typeof KubeTarget>;

export const NO_CLUSTER: KubeTarget = { context: '', namespace: '' };

export const PageRequest = z.strictObject({
  url: z.string(),
  status: z.int(),
  contains: z.string(),
  within: z.string(),
  auth: HealthCheckAuth.optional(),
});
export type PageRequest = z.infer<typeof PageRequest>;

export const VeleroRequest = z.strictObject({
  claim: z.string(),
  /** The folder in which the step has described the restore point. */
  staged: z.string(),
  occupied: z.string(),
  /** The name of the capture for the volume that keeps the previous data. */
  previous: z.string(),
});
export type VeleroRequest = z.infer<typeof VeleroRequest>;

/** The others are a check, scripts of the team, or commands that no snapshot changes. */
export const EngineVerb = RebuildVerb.exclude(['provision', 'verify-data', 'unseal', 'health-check', 'switch-dns']);
export type EngineVerb = z.infer<typeof EngineVerb>;

export const EngineCall = z.discriminatedUnion('do', [
  z.strictObject({ do: EngineVerb }),
  z.strictObject({ do: z.literal('request-page'), page: PageRequest }),
  z.strictObject({ do: z.literal('mount-claim'), claim: z.string() }),
  /** `stopped` lists the workloads that are stopped before the restore. */
  z.strictObject({ do: z.literal('test-claim-pod'), claim: z.string(), stopped: z.array(z.string()) }),
  z.strictObject({ do: z.enum(['find-velero-backup', 'restore-with-velero']), velero: VeleroRequest }),
]);
export type EngineCall = z.infer<typeof EngineCall>;

/** Selects production's targets, their sandboxes, or a throwaway host with what is on it. */
export const TargetUse = z.enum(['live', 'rehearsal', 'hosted', 'check']);
export type TargetUse = z.infer<typeof TargetUse>;

/** The texts are templates. */
export const EngineWork = z.strictObject({
  call: EngineCall,
  /** The host or cluster in the system file. */
  on: z.string(),
  targets: TargetUse,
  kube: KubeTarget.optional(),
  /** The values that the function reads, so that a change repeats the step. */
  reads: z.array(z.string()),
  /** They never run, but tell the checks before a run which programs, logins and secrets the function needs. */
  samples: z.array(Argv),
});
export type EngineWork = z.infer<typeof EngineWork>;
