/** Selects what to add from what discovery found. */
import { EngineError } from '../../contract/errors.ts';
import type { Candidate, Discovery } from '../snapshots/sources/candidate.ts';
import { PLATFORMS } from './registry.ts';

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
  const named = (name: string): Candidate | undefined =>
    candidates.find((candidate) => candidate.name === name) ??
    candidates.find((candidate) => PLATFORMS[candidate.kind].discovery.isAlias?.(name, candidate));
  // Without access to the container engine, discovery only sees what runs beside the project, such as its proxy.
  const denied = problems.find(({ code }) => code === 'refused');
  const chosen = wanted.map((name) => {
    const found = named(name);
    if (found !== undefined) return found;
    throw problems[0] ?? unknownName(name, candidates);
  });
  const parts = candidates.filter(({ kind }) => kind !== 'server');
  const namesake = preferApplication(named(system), parts);
  const isLeftover = namesake?.isSecondary === true && !namesake.isRunning;
  const [first = isLeftover ? undefined : namesake] = chosen;
  const obstacle = parts.length === 0 ? problems[0] : denied;
  if (first === undefined && obstacle !== undefined) throw obstacle;
  if (first === undefined) return findOnly(parts);
  return chosen.length > 1 ? { name: first.name, settings: mergeSettings(first, chosen) } : first;
}

/** On a host with one application, the host's name has always selected that application. */
function preferApplication(named: Candidate | undefined, parts: readonly Candidate[]): Candidate | undefined {
  const hasOne = parts.filter(({ isSecondary }) => isSecondary !== true).length === 1;
  return named?.kind === 'server' && hasOne ? undefined : named;
}

function findOnly(candidates: readonly Candidate[]): Candidate | null {
  const primary = candidates.filter(({ isSecondary }) => isSecondary !== true);
  const [only = null, other] = primary.length > 0 ? primary : candidates;
  return other === undefined ? only : null;
}

function unknownName(name: string, candidates: readonly Candidate[]): EngineError {
  const nouns = new Set(candidates.map(({ kind }) => PLATFORMS[kind].discovery.noun));
  return new EngineError('not-found', `No ${[...nouns].join(' or ')} is named ${name}.`, {
    hint: `Use one of: ${candidates.map((candidate) => candidate.name).join(', ')}.`,
  });
}

function mergeSettings(first: Candidate, all: readonly Candidate[]): Candidate['settings'] {
  const { merge } = PLATFORMS[first.kind].discovery;
  if (merge === undefined || all.some(({ kind }) => kind !== first.kind))
    throw new EngineError('usage', 'A system is one Compose project, one namespace or a set of systemd services.', {
      hint: 'Add each project or namespace as a system of its own.',
    });
  return all.map(({ settings }) => settings).reduce(merge);
}
