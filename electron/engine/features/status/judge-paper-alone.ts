/**
 * Traces each recovery's dependencies back to the printed shares, and finds circular dependencies and single points of
 * failure.
 */
import type { EscrowedSecret, PaperAlone, PaperWarning } from '../../../contract/paper-alone.ts';
import { joinWithAnd, capitalize, pluralize } from '../../../contract/wording.ts';
import type { PaperKey } from './key-facts.ts';
import { type Need, type SystemNeeds, THIS_LAPTOP, type NeedSource } from './recovery-needs.ts';

interface DependencyGraph {
  systems: readonly SystemNeeds[];
  keys: readonly PaperKey[];
}

interface Assumed {
  lost?: NeedSource;
  /** Treats secrets with no recorded location and unverified keys as missing. */
  isStrict?: boolean;
}

const plain = (name: string): string =>
  name
    .trim()
    .toLowerCase()
    .replace(/[\s_-]+/gu, ' ');
const isSame = (a: string | null, b: string): boolean => a !== null && plain(a) === plain(b);

const findSystem = ({ systems }: DependencyGraph, name: string): SystemNeeds | undefined =>
  systems.find(({ system, title }) => isSame(system, name) || isSame(title, name));

const sharesAt = ({ shares }: PaperKey, lost: NeedSource | undefined): number =>
  shares.filter((share) => (lost?.kind === 'person' || lost?.kind === 'place') && isSame(share[lost.kind], lost.name))
    .length;

const hasQuorum = (key: PaperKey, lost?: NeedSource): boolean =>
  key.shares.length - sharesAt(key, lost) >= key.threshold;

function isOpen(
  graph: DependencyGraph,
  way: NeedSource,
  back: ReadonlySet<SystemNeeds>,
  { lost, isStrict }: Assumed,
): boolean {
  if (isStrict === true && way.isOutdated === true) return false;
  if (way.kind === 'paper')
    return graph.keys.some(
      (key) => key.key === way.name && hasQuorum(key, lost) && (isStrict !== true || key.doubt === null),
    );
  if (way.kind !== 'system') return way.kind !== lost?.kind || !isSame(way.name, lost.name);
  const other = findSystem(graph, way.name);
  return other !== undefined && back.has(other);
}

const isMet = (graph: DependencyGraph, { ways }: Need, back: ReadonlySet<SystemNeeds>, assumed: Assumed): boolean =>
  ways.length === 0 ? assumed.isStrict !== true : ways.some((way) => isOpen(graph, way, back, assumed));

/** Iterates to a fixed point, because a recovered system makes the secrets stored in it available to others. */
function findRecoverableSystems(graph: DependencyGraph, assumed: Assumed): Set<SystemNeeds> {
  const back = new Set<SystemNeeds>();
  for (let before = -1; before < back.size;) {
    before = back.size;
    for (const one of graph.systems) if (one.needs.every((need) => isMet(graph, need, back, assumed))) back.add(one);
  }
  return back;
}

export function judgePaperAlone(graph: DependencyGraph): PaperAlone {
  const atBest = findRecoverableSystems(graph, {});
  const surely = findRecoverableSystems(graph, { isStrict: true });
  const needy = graph.systems.filter(({ needs }) => needs.length > 0);
  return {
    systems: needy.map((one) => ({
      system: one.system,
      answer: surely.has(one) ? 'yes' : atBest.has(one) ? 'unknown' : 'no',
    })),
    warnings: [...findBlocks(graph, atBest), ...findDoubts(graph, surely), ...findSingleHolders(graph, atBest)],
    secrets: needy.flatMap(({ system, needs }) =>
      needs.flatMap(({ asked }) => (asked === undefined ? [] : [{ system, ...asked }])),
    ),
    escrowed: needy.flatMap(({ system, needs }) => needs.flatMap((need) => listEscrowed(graph, system, need))),
  };
}

function listEscrowed(graph: DependencyGraph, system: string, { secret, ways }: Need): EscrowedSecret[] {
  if (secret === undefined) return [];
  return ways
    .filter((way) => way.kind === 'paper' && way.isOutdated !== true && isOpen(graph, way, new Set(), {}))
    .map(({ name }) => ({ system, secret, key: name }));
}

function findBlocks(graph: DependencyGraph, back: ReadonlySet<SystemNeeds>): PaperWarning[] {
  const unmet = (one: SystemNeeds): Need[] => one.needs.filter((need) => !isMet(graph, need, back, {}));
  const keepersOf = (needs: readonly Need[]): SystemNeeds[] =>
    needs.flatMap(({ ways }) =>
      ways.flatMap(({ kind, name }) => (kind === 'system' ? (findSystem(graph, name) ?? []) : [])),
    );
  const waitsFor = (need: Need): Set<SystemNeeds> => {
    const found = new Set(keepersOf([need])); // The loop also visits entries added during iteration.
    for (const one of found) for (const next of keepersOf(unmet(one))) found.add(next);
    return found;
  };
  return graph.systems.flatMap((one) =>
    unmet(one).map((need): PaperWarning => {
      const isCircle = waitsFor(need).has(one);
      const where = joinWithAnd(need.ways.map((way) => describeUnavailableSource(graph, way, one, isCircle)));
      return {
        kind: isCircle ? 'circle' : 'out-of-reach',
        systems: [one.system],
        ...(need.isBackup && keepersOf([need]).includes(one) ? { same_as: 'backups-on-production-host' } : {}),
        keys: need.ways.flatMap(({ kind, name }) => (kind === 'paper' ? [name] : [])),
        words: `${capitalize(need.what)} for ${one.title} is stored only ${where}. ${isCircle ? 'This is a circular dependency. ' : ''}Store a copy in another location.`,
      };
    }),
  );
}

function findDoubts(graph: DependencyGraph, surely: ReadonlySet<SystemNeeds>): PaperWarning[] {
  return graph.keys
    .filter((key) => hasQuorum(key))
    .flatMap(({ key, doubt }): PaperWarning[] => {
      const dependsOnIt = (need: Need): boolean =>
        need.ways.some(({ kind, name }) => kind === 'paper' && name === key) &&
        !isMet(graph, need, surely, { isStrict: true });
      const systems = graph.systems.filter(({ needs }) => needs.some(dependsOnIt)).map(({ system }) => system);
      if (systems.length === 0) return [];
      const words = `Key ${key} is escrowed, but ${doubt ?? 'it may no longer decrypt the backups'}. Verify it against the latest backup.`;
      return [{ kind: 'unproven', systems, keys: [key], words }];
    });
}

function describeUnavailableSource(
  graph: DependencyGraph,
  { kind, name }: NeedSource,
  of: SystemNeeds,
  isCircle: boolean,
): string {
  if (kind === 'paper') return `in key escrow ${name}, which has too few valid shares left`;
  const other = findSystem(graph, name);
  if (other === of) return `in ${of.title} itself`;
  if (other === undefined) return `in ${name}, which has no recovery runbook on this laptop`;
  return `in ${other.title}, which ${isCircle ? `cannot be recovered without ${of.title}` : 'cannot be recovered either'}`;
}

function findSingleHolders(graph: DependencyGraph, back: ReadonlySet<SystemNeeds>): PaperWarning[] {
  const holders = graph.keys
    .flatMap(({ shares }) => shares)
    .flatMap((share) =>
      (['person', 'place'] as const).flatMap((kind) => (share[kind] === null ? [] : [{ kind, name: share[kind] }])),
    );
  const others = graph.systems
    .flatMap(({ needs }) => needs.flatMap(({ ways }) => ways))
    .filter(({ kind }) => kind === 'person' || kind === 'place');
  const all: NeedSource[] = [...holders, ...others, THIS_LAPTOP];
  const points = all.filter(
    (way, index) => all.findIndex((one) => one.kind === way.kind && isSame(one.name, way.name)) === index,
  );
  return points.flatMap((lost): PaperWarning[] => {
    const left = findRecoverableSystems(graph, { lost });
    const stopped = [...back].filter((one) => !left.has(one));
    const keys = graph.keys.filter((key) => hasQuorum(key) && !hasQuorum(key, lost));
    if (stopped.length + keys.length === 0) return [];
    const at = lost.kind === 'person' ? `with ${lost.name}` : `in a single location (${lost.name})`;
    const secrets = stopped.flatMap(({ title, needs }) =>
      needs
        .filter(
          (need) =>
            !isMet(graph, need, left, { lost }) &&
            need.ways.some((way) => way.kind === lost.kind && isSame(way.name, lost.name)),
        )
        .map(
          ({ what }) =>
            `${capitalize(what)} for ${title} is stored only ${lost === THIS_LAPTOP ? 'on this laptop' : at}.`,
        ),
    );
    const loss = lost.kind === 'person' ? `If ${lost.name} is unavailable` : 'If that location is lost';
    const result =
      stopped.length === 0
        ? 'the key cannot be recovered'
        : `${joinWithAnd(stopped.map(({ title }) => title))} cannot be recovered`;
    return [
      {
        kind: lost.kind === 'person' ? 'single-person' : 'single-place',
        systems: stopped.map(({ system }) => system),
        keys: keys.map(({ key }) => key),
        ...(lost === THIS_LAPTOP ? { same_as: 'key-on-laptop' } : {}),
        words: [...keys.map((key) => `${describeShares(key, lost)} ${at}.`), ...secrets, `${loss}, ${result}.`].join(
          ' ',
        ),
      },
    ];
  });
}

function describeShares(key: PaperKey, lost: NeedSource): string {
  const there = sharesAt(key, lost);
  const all = key.shares.length;
  if (all === 1) return `The only copy of key ${key.key} is`;
  if (there === all) return `All ${all} shares of key ${key.key} are`;
  return `Key ${key.key} requires ${key.threshold} of ${all} shares, and ${pluralize(there, 'share is', 'shares are')}`;
}
