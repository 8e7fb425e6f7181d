/** Identifies what a rehearsal tests, so that its result stops counting when that changes. */
import { hash } from 'node:crypto';
import { isIP } from 'node:net';
import { type ListedCheck, listHealthChecks, toWorks } from '../../../contract/health-checks.ts';
import { isOnCluster, type SystemFile, usesRootlessDocker } from '../../../contract/system.ts';
import type { WrittenStep } from '../../../contract/written-step.ts';
import { listOutsideDatabases } from './cluster/outside-databases.ts';
import { fillValues, hostOf, withHost } from './health-check-address.ts';

const FOR_PEOPLE: ReadonlySet<WrittenStep['kind']> = new Set(['manual', 'approve', 'notify']);
const WITHOUT_EFFECT = { title: undefined, budget: undefined };

/** The comparison only reads, and a rehearsal from before it existed must keep counting. */
function affectsResult(step: WrittenStep): boolean {
  return step.kind === 'rebuild' ? step.do !== 'compare' : !FOR_PEOPLE.has(step.kind);
}

const withoutWording = (check: ListedCheck | undefined) => ({
  ...check,
  name: undefined,
  within: undefined,
  timeout: undefined,
  safe: undefined,
});

/**
 * Leaves out wording, objectives and thresholds. It also leaves out SSH addresses, because a rebuild changes those.
 * @param defaults The default values of the parameters.
 */
function digest(
  { works, application, backups = {}, places = {}, snapshot, imports = {}, scripts }: SystemFile,
  steps: readonly WrittenStep[],
  defaults: Readonly<Record<string, string>>,
): string {
  const checks = listHealthChecks({ works });
  const text = JSON.stringify([
    checks.length > 1 ? checks.map(withoutWording) : withoutWording(checks[0]),
    { ...application, nightly: undefined },
    Object.entries(backups).map(([name, { at, only, database, stanza }]) => [name, at, only, database, stanza]),
    Object.entries(places).filter(([, place]) => typeof place === 'object' && !('ssh' in place)),
    snapshot?.paused,
    ...(snapshot?.not_paused ?? []),
    ...(usesRootlessDocker(snapshot) ? ['rootless'] : []),
    ...Object.entries(imports),
    ...[scripts?.provision, scripts?.dns].flatMap((script) => script?.rehearsal?.sha256 ?? []),
    steps.filter(affectsResult).map((step) => ({ ...step, ...WITHOUT_EFFECT })),
  ]);
  const used = Object.entries(defaults).filter(([name]) => text.includes(`{{${name}}}`));
  return hash('sha256', JSON.stringify([text, used])).slice(0, 16);
}

/** A rebuild on another cluster changes these addresses, but not what a rehearsal has tested. */
function withoutClusterAddresses(system: SystemFile): SystemFile {
  if (!isOnCluster(system.snapshot)) return system;
  const { [system.snapshot.on]: _cluster, ...places } = system.places ?? {};
  for (const { holder } of listOutsideDatabases(system)) {
    const place = places[holder];
    if (typeof place === 'object' && 'host' in place) places[holder] = { ...place, host: '' };
  }
  return { ...system, places };
}

/** A rebuild replaces the server's IP address in the health checks. */
function withoutServerAddress(system: SystemFile, defaults: Readonly<Record<string, string>>): SystemFile {
  if (system.snapshot === undefined) return system;
  const strip = (word: string): string => {
    const url = fillValues(word, defaults);
    return /^https?:/u.test(url) && isIP(hostOf(url)) !== 0 ? withHost(url, '') : word;
  };
  const stripCheck = (check: ListedCheck): ListedCheck => {
    if ('http' in check) return { ...check, http: strip(check.http) };
    return 'run' in check ? { ...check, run: check.run.map(strip) } : check;
  };
  return { ...system, works: toWorks(listHealthChecks(system).map(stripCheck)) };
}

export function digestProcedure(...[system, steps, defaults]: Parameters<typeof digest>) {
  const movable = isOnCluster(system.snapshot)
    ? withoutClusterAddresses(system)
    : withoutServerAddress(system, defaults);
  const procedure = digest(movable, steps, defaults);
  const addressed_procedure = digest(system, steps, defaults);
  return procedure === addressed_procedure ? { procedure } : { procedure, addressed_procedure };
}
