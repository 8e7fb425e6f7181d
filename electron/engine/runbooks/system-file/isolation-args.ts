/**
 * Builds the arguments for `blackstart isolated start`, which describe the application and the location of its restored
 * data.
 */
import type { Application, HealthCheck } from '../../../contract/application.ts';
import type { Target } from '../../../contract/system.ts';
import { databaseOf, databasePathOf } from '../../databases/registry.ts';
import { kindOf } from './targets/behaviour-of.ts';
import type { ResolvedTarget } from './targets/target-behaviour.ts';
import type { System } from './system.ts';
import { machineOf, ResolvedTargets } from './resolved-targets.ts';
import { NoHealthCheckTarget } from './health-check.ts';

export function isDataTarget(place: Target | undefined): boolean {
  return place !== undefined && (kindOf(place) === 'folder' || databaseOf(place)?.engine.sql !== undefined);
}

const option = (name: string, value: string | number | undefined): string[] =>
  value === undefined ? [] : [name, String(value)];

/**
 * The application sees its data at the production paths and addresses, so its templates are resolved against the live
 * targets.
 * @throws NoHealthCheckTarget
 */
export function buildIsolationArgs(
  application: Application,
  works: HealthCheck,
  system: System,
  resolver: ResolvedTargets,
): string[] {
  const live = new ResolvedTargets(system.definition, 'check');
  const places = Object.keys(system.definition.places ?? {}).map((name) => live.place(name));
  const data = places.filter(({ name, definition }) => application.data?.includes(name) ?? isDataTarget(definition));
  const words = [
    ...('http' in works ? ['--address', works.http] : []),
    ...option('--port', application.port),
    ...data.flatMap((place) => dataArgs(place, temporaryFor(place, resolver))),
  ];
  if ('compose' in application) {
    const project = places.find(({ definition }) => kindOf(definition) === 'compose')?.behaviour.fields['path'];
    const compose = ['--compose', `{{runbook_dir}}/${application.compose}`, system.compose?.sha256 ?? ''];
    return [...words, ...compose, ...option('--project', project)].map((word) => live.fill(word));
  }
  const owner = data.find(({ behaviour }) => behaviour.fields['path'] !== undefined)?.behaviour.fields['owner'];
  return [
    ...words,
    ...option('--user', application.user ?? owner?.split(':')[0]),
    ...option('--cwd', application.cwd),
    ...(application.reads ?? []).flatMap((path) => ['--reads', /^[/{]/u.test(path) ? path : `{{runbook_dir}}/${path}`]),
    ...option('--program', 'run' in works ? works.run[0] : undefined),
    '--',
    ...application.run,
  ].map((word) => live.fill(word));
}

function temporaryFor({ name }: ResolvedTarget, resolver: ResolvedTargets): ResolvedTarget {
  const place = resolver.place(name);
  if (place.isTemporary) return place;
  throw new NoHealthCheckTarget(
    `The rehearsal.works field in the system file. The application runs without network access, so it cannot reach the sandbox for ${name}.`,
  );
}

function dataArgs(live: ResolvedTarget, temporary: ResolvedTarget): string[] {
  const real = live.behaviour.fields;
  const copy = temporary.behaviour.fields;
  const machine = machineOf(live)?.behaviour.fields ?? {};
  const kind = kindOf(live.definition);
  if (kind === 'folder' || databasePathOf(live.definition) !== undefined)
    return ['--files', live.name, machine['container'] ?? '', real['path'] ?? '', copy['path'] ?? ''];
  const hosts = [live.name, real['host'], machine['container'], machine['host']?.replace(/^.*@/u, '')];
  return [
    `--${kind}`,
    real['database'] ?? '',
    real['port'] ?? '',
    copy['host'] ?? copy['options'] ?? '',
    ...hosts.flatMap((host) => option('--host', host)),
    ...option('--instead-of', machine['container']),
  ];
}
