/** Selects the health checks that a step runs, in a live run and in a rehearsal. */
import { type HealthCheck, SAME_CHECKS } from '../../../contract/application.ts';
import {
  isDirectCheck,
  listDirectChecks,
  type ListedCheck,
  listHealthChecks,
  titleOfCheck,
} from '../../../contract/health-checks.ts';
import type { ImpliedChecks } from '../../../contract/step.ts';
import type { SystemFile } from '../../../contract/system.ts';
import { closestWord } from '../../base/files/lint-finding.ts';
import { TargetError } from './targets/target-behaviour.ts';

type System = Pick<SystemFile, 'works' | 'rehearsal'> | null;
/** The `checks` field of a step. */
type Names = readonly string[] | undefined;

export interface Selection {
  asked: HealthCheck[];
  skipped: ImpliedChecks;
}

const ONLY_IN_REBUILD = 'Checks from a client only run in a rebuild.';
const NOT_IN_SANDBOX = 'The rehearsal.works field in the system file has no check in its place.';

/**
 * Returns the direct checks, or the named ones in the order of their names.
 * @throws TargetError if a name is unknown or repeated.
 */
export function selectChecks(system: Pick<SystemFile, 'works'> | null, names: Names): HealthCheck[] {
  const all = listDirectChecks(system);
  const find = (name: string, index: number): HealthCheck => {
    const path = ['checks', index];
    if (names?.indexOf(name) !== index) throw new TargetError(`“${name}” is listed twice.`, 'Remove one.', path);
    const found = all.find((check) => check.name === name);
    if (found !== undefined) return found;
    const meant = closestWord(
      name,
      all.flatMap((check) => check.name ?? []),
    );
    const fix =
      meant === null ? 'Use the name of an http, run or sql check in the system file.' : `Did you mean “${meant}”?`;
    throw new TargetError(`Unknown health check: ${name}.`, fix, path);
  };
  return names?.map(find) ?? all;
}

/** Lists the checks of the step that a rehearsal leaves out. */
export function listSkipped(
  system: System,
  names: Names,
  covered: readonly ListedCheck[],
  reason: string,
): ImpliedChecks {
  const wanted: ListedCheck[] = names === undefined ? listHealthChecks(system) : selectChecks(system, names);
  return wanted
    .filter((check) => !covered.includes(check))
    .map((check) => ({ title: titleOfCheck(check), skipped: isDirectCheck(check) ? reason : ONLY_IN_REBUILD }));
}

export function listSandboxChecks(system: System): HealthCheck[] {
  const works = system?.rehearsal?.works;
  return listDirectChecks(works === SAME_CHECKS ? system : { works });
}

/** A sandbox check replaces the one with its title. If either has no name, it replaces the one at its position. */
function findReplaced(live: readonly HealthCheck[], sandbox: readonly HealthCheck[]): (HealthCheck | undefined)[] {
  const titled = sandbox.map((check) => live.find((one) => titleOfCheck(one) === titleOfCheck(check)));
  return sandbox.map((check, index) => {
    const atPosition = live[index];
    const isFree = !titled.includes(atPosition) && (check.name === undefined || atPosition?.name === undefined);
    return titled[index] ?? (isFree ? atPosition : undefined);
  });
}

/** Selects from `rehearsal.works`. */
export function selectSandboxChecks(system: System, names: Names): Selection {
  const sandbox = listSandboxChecks(system);
  const replaced = findReplaced(listDirectChecks(system), sandbox);
  const asked =
    names === undefined ? sandbox : selectChecks(system, names).flatMap((one) => sandbox[replaced.indexOf(one)] ?? []);
  const covered = replaced.filter((check) => check !== undefined);
  return { asked, skipped: listSkipped(system, names, covered, NOT_IN_SANDBOX) };
}
