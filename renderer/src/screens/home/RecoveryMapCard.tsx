/** Draws what a recovery needs, from left to right. Selecting an item shows its evidence, and what its loss would cost. */
import { type KeyboardEvent, useMemo, useState } from 'react';
import { findNeighbour, ITEM_SIZE, layOutMap, type MapLayout } from '../../../../electron/contract/map-layout.ts';
import {
  groupByServer,
  listDependents,
  MAP_STATE_LABELS,
  type RecoveryMap,
} from '../../../../electron/contract/recovery-map.ts';
import { Card } from '../../components/Card.tsx';
import { Glyph } from '../../components/Glyph.tsx';
import { MapSelection } from './MapSelection.tsx';
import { MAP, MAP_LOOKS } from './texts.ts';
import './recovery-map.css';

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
