/** Adds the evidence to each link of the chain. No side effects. */
import type { HomeView, SystemRow } from '../../../../contract/home.ts';
import type { KitStatus } from '../../../../contract/kit.ts';
import type { SystemVerdict } from '../../../../contract/prerequisites.ts';
import {
  type MapItem,
  type MapLink,
  type MapState,
  type RecoveryMap,
  worstState,
} from '../../../../contract/recovery-map.ts';
import { capitalize, formatUtcDateTime, systemName, toSentence } from '../../../../contract/wording.ts';
import type { EscrowedKey } from '../key-facts.ts';
import { type Chain, type ChainLink, idOfSystem, KIT_ID, LAPTOP_ID } from './chain.ts';
import { describeLoop, listLoopLinks } from './loops.ts';

export interface MapFacts {
  chain: Chain;
  systems: readonly SystemRow[];
  escrowed: readonly EscrowedKey[];
  kitKey: HomeView['setup']['kit_key'];
  kit: KitStatus | undefined;
  /** Keyed by system. */
  replacements: ReadonlyMap<string, string>;
}

type Evidence = Pick<MapLink, 'state' | 'evidence' | 'at'>;

const OF_VERDICT: Readonly<Record<SystemVerdict, MapState>> = {
  down: 'failed',
  'not-ready': 'failed',
  'at-risk': 'at-risk',
  'not-checked': 'unknown',
  'data-only': 'unknown',
  'not-rehearsed': 'unknown',
  ready: 'ok',
};

function judgeShares(id: string, { escrowed }: MapFacts): MapItem {
  const key = id.slice('shares:'.length);
  const { paper, faults = [] } = escrowed.find((one) => one.key === key) ?? {};
  const item = { id, kind: 'shares', systems: [] } satisfies Partial<MapItem>;
  if (paper == null) return { ...item, name: `Key ${key}`, state: 'unknown', summary: 'Held by a KMS' };
  const name = `Key shares, ${paper.threshold} of ${paper.shares.length}`;
  if (paper.shares.length < paper.threshold) return { ...item, name, state: 'failed', summary: 'Too few are left' };
  if (faults.length > 0) return { ...item, name, state: 'failed', summary: `The key ${key} no longer opens a backup` };
  if (paper.doubt !== null) return { ...item, name, state: 'unknown', summary: capitalize(paper.doubt) };
  return { ...item, name, state: 'ok', summary: `Verified (${key})` };
}

function judgeKit({ kit }: MapFacts): MapItem {
  const item = { id: KIT_ID, kind: 'kit', name: 'Recovery kit', systems: [] } satisfies Partial<MapItem>;
  const packed = kit?.packed ?? null;
  if (packed === null) return { ...item, state: 'unknown', summary: kit?.imported == null ? 'Not packed' : 'Imported' };
  if (packed.is_on_laptop) return { ...item, state: 'at-risk', summary: 'Only on this laptop' };
  if (packed.changes.length > 0) return { ...item, state: 'at-risk', summary: 'Out of date' };
  if (packed.missing.length > 0 || packed.lacks_key_shares) return { ...item, state: 'at-risk', summary: 'Incomplete' };
  return { ...item, state: 'ok', summary: `Packed ${formatUtcDateTime(packed.made_at).slice(0, 10)}` };
}

function judgeSystem(row: SystemRow, { replacements }: MapFacts): MapItem {
  const { system, verdict, answer, site } = row;
  const where = { site: site ?? undefined, replacement: replacements.get(system) };
  return {
    id: idOfSystem(system),
    kind: 'system',
    name: systemName(system),
    state: OF_VERDICT[verdict],
    summary: answer,
    systems: [system],
    ...where,
  };
}

const withoutEvidence = (evidence: string): Evidence => ({ state: 'unknown', evidence, at: null });

/** A restore test does not say which of two locations it has read. */
function judgeBackup(
  { has_alternative: hasAlternative, what }: ChainLink,
  { prerequisites, backup }: SystemRow,
): Evidence {
  if (hasAlternative) return withoutEvidence(`It is one of the two locations of ${what}.`);
  const { state, summary } = prerequisites.backups;
  const states: Readonly<Record<string, MapState>> = { ok: 'ok', failed: 'failed', warning: 'at-risk' };
  return { state: states[state] ?? 'unknown', evidence: summary, at: backup?.at ?? null };
}

function judgeSecret({ from, what }: ChainLink, source: MapItem | undefined): Evidence {
  if (from === LAPTOP_ID) return { state: 'at-risk', evidence: `Only this laptop has ${what}.`, at: null };
  if (source?.kind !== 'kit' && source?.kind !== 'shares')
    return withoutEvidence(`It is recorded as a source of ${what}, which nothing has tested.`);
  return { state: source.state, evidence: `It has ${what}. ${toSentence(source.summary)}`, at: null };
}

function judgeLink(link: ChainLink, row: SystemRow | undefined, source: MapItem | undefined): Evidence {
  const { kind, what, has_alternative: hasAlternative } = link;
  if (kind === 'secret') return judgeSecret(link, source);
  if (kind === 'host') return withoutEvidence('The store is on the server of this system.');
  if (kind === 'route') return withoutEvidence(`It is the jump host through which this laptop reaches ${what}.`);
  if (kind === 'name' && hasAlternative)
    return withoutEvidence(`It resolves the store's name. Without it, the store is reached at ${what}.`);
  if (kind === 'name') return withoutEvidence(`It resolves the name ${what}.`);
  if (kind === 'outside' || row === undefined)
    return withoutEvidence('No system recovers it, and no rehearsal uses it.');
  if (kind === 'backup') return judgeBackup(link, row);
  if (source?.state === 'failed')
    return { state: 'failed', evidence: `${what}: ${toSentence(source.summary)}`, at: null };
  const isRehearsed = row.rehearsed_at !== null && row.source !== null && ['ready', 'at-risk'].includes(row.verdict);
  return isRehearsed
    ? { state: 'ok', evidence: `It was rebuilt together with ${what}.`, at: row.rehearsed_at }
    : withoutEvidence(`It needs ${what}. No current rehearsal has both.`);
}

/** A store, a place for a secret and an outside service have the state of their links. */
function judgeSource(item: Chain['items'][number], links: readonly MapLink[]): MapItem {
  const state = worstState(links.filter(({ from }) => from === item.id).map((link) => link.state));
  const ofStore = {
    failed: 'A backup has failed',
    'at-risk': 'A backup is at risk',
    unknown: 'Not fully tested',
    ok: 'Backups verified',
  };
  const other = item.id === LAPTOP_ID ? 'No other copy' : 'Not tested';
  return { ...item, state, summary: item.kind === 'store' ? ofStore[state] : other, systems: [] };
}

/** The chain also has the examples, and the other systems if only one is shown. */
function limitToSystems({ chain, systems }: MapFacts): Chain {
  const shown = new Set(systems.map(({ system }) => idOfSystem(system)));
  const needed = new Set(chain.links.filter(({ to }) => shown.has(to)).map(({ from }) => from));
  return {
    items: chain.items.filter(({ id }) => needed.has(id)),
    links: chain.links.filter(({ to }) => shown.has(to) || needed.has(to)),
  };
}

export function buildRecoveryMap(facts: MapFacts): RecoveryMap {
  const { systems, kitKey } = facts;
  const chain = limitToSystems(facts);
  const hasKit = chain.links.some(({ from }) => from === KIT_ID);
  const opener = hasKit && kitKey !== undefined ? [`shares:${kitKey.key}`] : [];
  const shares = [...new Set([...opener, ...chain.items.flatMap(({ id, kind }) => (kind === 'shares' ? id : []))])];
  const judged = [
    ...shares.map((id) => judgeShares(id, facts)),
    ...(hasKit ? [judgeKit(facts)] : []),
    ...systems.map((row) => judgeSystem(row, facts)),
  ];
  const opening = opener.map((from): ChainLink => ({
    kind: 'secret',
    from,
    to: KIT_ID,
    what: "the kit's key",
    has_alternative: false,
  }));
  const loops = listLoopLinks(chain);
  const links = [...opening, ...chain.links].map((link): MapLink => {
    const { from, to, has_alternative } = link;
    const row = systems.find(({ system }) => idOfSystem(system) === to);
    const source = judged.find(({ id }) => id === from);
    const evidence: Evidence = loops.includes(link)
      ? { state: 'at-risk', evidence: describeLoop(link), at: null }
      : judgeLink(link, row, source);
    return { from, to, has_alternative, ...evidence };
  });
  const sources = chain.items.filter(({ kind }) => kind !== 'shares').map((item) => judgeSource(item, links));
  const items = [
    ...judged.filter(({ kind }) => kind !== 'system'),
    ...sources,
    ...judged.filter(({ kind }) => kind === 'system'),
  ];
  const ids = new Set(items.map(({ id }) => id));
  return { items, links: links.filter(({ from, to }) => ids.has(from) && ids.has(to)) };
}
