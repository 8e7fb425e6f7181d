/** The pure half of every platform. */
import { type SnapshotSettings, type SourceKind, sourceKindOf } from '../../../../contract/system.ts';
import { COMPOSE_MODEL } from './compose-model.ts';
import { KUBERNETES_MODEL } from './kubernetes-model.ts';
import type { PlatformModel, Runtime, RuntimeFacts, RuntimeOf, SettingsOf } from './platform-model.ts';
import { SYSTEMD_MODEL } from './systemd-model.ts';
import { JOBS_MODEL } from './jobs-model.ts';
import { SERVER_MODEL } from './server-model.ts';

const MODELS: { readonly [Kind in SourceKind]: PlatformModel<SettingsOf<Kind>, RuntimeOf<Kind>> } = {
  compose: COMPOSE_MODEL,
  systemd: SYSTEMD_MODEL,
  jobs: JOBS_MODEL,
  server: SERVER_MODEL,
  kubernetes: KUBERNETES_MODEL,
};

/** A deployment, a snapshot, or the `snapshot` settings of a system file. */
export type OnPlatform = { runtime: Runtime } | SnapshotSettings;

export const platformKindOf = (subject: OnPlatform): SourceKind =>
  'runtime' in subject ? subject.runtime.kind : sourceKindOf(subject);

/** A system without snapshots has no platform. */
export function modelOf(subject: OnPlatform): PlatformModel;
export function modelOf(subject: OnPlatform | undefined): PlatformModel | undefined;
export function modelOf(subject: OnPlatform | undefined): PlatformModel | undefined {
  return subject && MODELS[platformKindOf(subject)];
}

export const runtimeFacts = (deployment: { runtime: Runtime }): RuntimeFacts =>
  modelOf(deployment).factsOf(deployment.runtime);

/** Whether the system's rehearsal runs production's stored software instead of this laptop's. */
export const bootsOwnSoftware = (system: { snapshot?: SnapshotSettings | undefined } | undefined): boolean =>
  modelOf(system?.snapshot)?.sandbox === 'server';
