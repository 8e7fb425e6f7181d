/** Selects what to add from what discovery found. */
import { EngineError } from '../../contract/errors.ts';
import type { Candidate, Discovery } from '../snapshots/sources/candidate.ts';
import { fullUnitName } from './systemd/read/units.ts';

/**
 * @param wanted The names of one project, or of units.
 * @returns Null if a person must select. Several services are merged into one candidate.
 * @throws EngineError
 */
export function selectCandidate(
  { candidates, problems }: Discovery,
  wanted: readonly string[],
  system: string,
): Pick<Candidate, 'name' | 'settings'> | null {
  const named = (one: string): Candidate | undefined =>
    candidates.find(({ name }) => name === one) ??
    candidates.find(({ kind, workloads }) => kind === 'systemd' && workloads.includes(fullUnitName(one)));
  // Without access to the container engine, discovery only sees what runs beside the project, such as its proxy.
  const denied = problems.find(({ code }) => code === 'refused');
  const chosen = wanted.map((one) => {
    const found = named(one);
    if (found !== undefined) return found;
    throw (
      problems[0] ??
      new EngineError(
        'not-found',
        `No ${candidates[0]?.kind === 'kubernetes' ? 'namespace with workloads' : 'Compose project or systemd service'} is named ${one}.`,
        {
          hint: `Use one of: ${candidates.map(({ name }) => name).join(', ')}.`,
        },
      )
    );
  });
  const [first = named(system)] = chosen;
  if (first === undefined && denied !== undefined) throw denied;
  if (first === undefined) return candidates.length === 1 ? (candidates[0] ?? null) : null;
  return chosen.length > 1 ? { name: first.name, settings: mergeServices(first, chosen) } : first;
}

function mergeServices({ settings: { on } }: Candidate, all: readonly Candidate[]): Candidate['settings'] {
  const services = all.flatMap(({ settings }) => ('systemd' in settings ? [settings] : []));
  if (services.length < all.length)
    throw new EngineError('usage', 'A system is one Compose project, one namespace or a set of systemd services.', {
      hint: 'Add each project or namespace as a system of its own.',
    });
  const paused = [...new Set(services.flatMap((one) => one.paused ?? []))];
  return {
    systemd: [...new Set(services.flatMap(({ systemd }) => systemd))],
    on,
    ...(paused.length > 0 && { paused }),
  };
}
