/** Draws what a recovery needs, from left to right. Selecting an item shows its evidence, and what its loss would cost. */
import { type KeyboardEvent, useMemo, useState } from 'react';
import { findNeighbour, ITEM_SIZE, layOutMap, type MapLayout } from '../../../../electron/contract/map-layout.ts';
import {
  groupByServer,
  listDependents,
  MAP_STATE_LABELS,
  type RecoveryMap,
  describeCost,
  listAffected,
  LOST_ITEM_SCENARIO,
  type MapItem,
} from '../../../../electron/contract/recovery-map.ts';
import { Card } from '../../components/Card.tsx';
import { Glyph } from '../../components/Glyph.tsx';
import { MAP, MAP_LOOKS } from './texts.ts';
import './recovery-map.css';
import { formatUtcDateTime, joinWithAnd } from '../../../../electron/contract/wording.ts';
import { useNavigation } from '../../app/navigation.ts';
import { Button } from '../../components/Buttons.tsx';
import { ErrorMessage } from '../../components/ErrorMessage.tsx';
import { StatusWord } from '../../components/StatusLabels.tsx';
import { useAction, useEngine } from '../../engine-context.ts';

/** The drawing grows with the text size. */
const toRem = (pixels: number): string => `${pixels / 16}rem`;

const STEPS: Readonly<Record<string, { x: number; y: number }>> = {
  ArrowLeft: { x: -1, y: 0 },
  ArrowRight: { x: 1, y: 0 },
  ArrowUp: { x: 0, y: -1 },
  ArrowDown: { x: 0, y: 1 },
};

export function RecoveryMapCard({ map: whole }: { map: RecoveryMap }) {
  const map = useMemo(() => groupByServer(whole), [whole]);
  const layout = useMemo(() => layOutMap(map), [map]);
  const [selectedId, setSelectedId] = useState<string | null>(null);
  const selected = map.items.find(({ id }) => id === selectedId);
  const affected = selected === undefined ? new Set<string>() : listDependents(map.links, selected.id);
  return (
    <Card className="recovery-map" title={MAP.title} action={<span className="s12 t3">{MAP.hint}</span>}>
      <Drawing layout={layout} selected={selected?.id} affected={affected} onSelect={setSelectedId} />
      <div aria-live="polite">{selected !== undefined && <MapSelection map={map} item={selected} />}</div>
    </Card>
  );
}

interface DrawingProps {
  layout: MapLayout;
  selected: string | undefined;
  affected: ReadonlySet<string>;
  onSelect(id: string | null): void;
}

/** It is one tab stop, and the arrow keys move between its items. */
function Drawing({ layout, selected, affected, onSelect }: DrawingProps) {
  const { width, height, items, links } = layout;
  const [focusedId, setFocusedId] = useState<string | null>(null);
  const stop = items.find(({ id }) => id === focusedId) ?? items[0];
  const move = (event: KeyboardEvent<HTMLElement>): void => {
    const step = STEPS[event.key];
    if (event.key === 'Escape') onSelect(null);
    if (step === undefined || stop === undefined) return;
    event.preventDefault();
    const next = findNeighbour(items, stop, step);
    event.currentTarget.parentElement?.querySelectorAll('button')[items.indexOf(next)]?.focus();
  };
  const isMarked = (from: string, to: string): boolean =>
    [from, to].some((id) => id === selected) || affected.has(from);
  return (
    <div className="map-view">
      <div role="toolbar" aria-label={MAP.items} style={{ width: toRem(width), height: toRem(height) }}>
        <svg viewBox={`0 0 ${width} ${height}`} aria-hidden="true">
          {links.map(({ from, to, state, path }) => (
            <path key={`${from} ${to}`} d={path} className={`${state}${isMarked(from, to) ? ' marked' : ''}`} />
          ))}
        </svg>
        {items.map(({ id, name, summary, state, x, y }) => (
          <button
            key={id}
            type="button"
            className={`map-item ${state}${affected.has(id) ? ' marked' : ''}`}
            style={{ left: toRem(x), top: toRem(y), width: toRem(ITEM_SIZE.width), height: toRem(ITEM_SIZE.height) }}
            title={`${name}: ${summary}`}
            tabIndex={id === stop?.id ? 0 : -1}
            aria-pressed={id === selected}
            onFocus={() => setFocusedId(id)}
            onKeyDown={move}
            onClick={() => onSelect(id === selected ? null : id)}
          >
            <Glyph {...MAP_LOOKS[state]} />
            <b>{name}</b>
            <span className="sr">{MAP_STATE_LABELS[state]}</span>
            <span className="summary">{summary}</span>
          </button>
        ))}
      </div>
    </div>
  );
}

/** The longest detail that a scenario accepts. */
const MAX_FACT = 200;

/** The details of the item that is selected on the recovery map. */
function MapSelection({ map, item }: { map: RecoveryMap; item: MapItem }) {
  const { client } = useEngine();
  const { go } = useNavigation();
  const planTabletop = useAction(async () => {
    const { preparation } = await client.call('scenario.company', {});
    const names = listAffected(map, item.id).map(({ name }) => name);
    const listed = joinWithAnd(names);
    const affected = listed.length > MAX_FACT ? MAP.systems(names.length) : listed;
    const given = { ...preparation.given, lost: MAP.lost(item).slice(0, MAX_FACT), affected };
    await client.call('scenario.prepare', { ...preparation, scenario: LOST_ITEM_SCENARIO, given });
    go({ screen: 'drills' });
  });
  const nameOf = (id: string): string => map.items.find((one) => one.id === id)?.name ?? id;
  const links = map.links.filter(({ from, to }) => from === item.id || to === item.id);
  return (
    <div className="map-selection">
      <div className="row">
        <p className="grow">
          <b className="semi">{item.name}.</b> {describeCost(map, item)} {item.replacement}
        </p>
        <Button onPress={planTabletop.run}>{MAP.tabletop}</Button>
      </div>
      <ErrorMessage error={planTabletop.error} />
      <ul>
        {links.map(({ from, to, state, evidence, at }) => (
          <li key={`${from} ${to}`}>
            <StatusWord state={{ ...MAP_LOOKS[state], word: MAP_STATE_LABELS[state] }} />
            <b className="med">{from === item.id ? MAP.neededBy(nameOf(to)) : MAP.needs(nameOf(from))}</b>
            <span className="t2">
              {evidence} {at !== null && <span className="t3">{formatUtcDateTime(at)}</span>}
            </span>
          </li>
        ))}
      </ul>
    </div>
  );
}
