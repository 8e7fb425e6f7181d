/** Draws the recovery map for the printed plan. Words and line styles carry the states, because paper has no colour. */
import type { Element } from 'hast';
import { h, s } from 'hastscript';
import { ITEM_SIZE, layOutMap, type MapLayout } from '../../../contract/map-layout.ts';
import { groupByServer, MAP_STATE_LABELS, type MapItem } from '../../../contract/recovery-map.ts';
import type { PlanFacts } from './plan-facts.ts';
import { titleOf } from './shared-parts.ts';

/** More characters do not fit in a box. */
const MAX_NAME = 22;

function shorten(name: string): string {
  const characters = Array.from(name);
  return characters.length > MAX_NAME ? `${characters.slice(0, MAX_NAME - 1).join('')}…` : name;
}

function renderItem({ x, y, name, state, kind, summary }: MapLayout['items'][number]): Element {
  const isSystem = kind === 'system' || kind === 'server';
  return s('g', { transform: `translate(${x} ${y})`, className: state }, [
    s('rect', { ...ITEM_SIZE, rx: 4 }),
    s('text.name', { x: 8, y: 20 }, shorten(name)),
    s('text', { x: 8, y: 38 }, isSystem ? shorten(summary) : MAP_STATE_LABELS[state]),
  ]);
}

export function renderMap(facts: PlanFacts): Element[] {
  if (facts.map.links.length === 0) return [];
  const withTitle = (item: MapItem): MapItem =>
    item.kind === 'system' ? { ...item, name: titleOf(facts, item.systems[0] ?? '') } : item;
  const { width, height, items, links } = layOutMap(
    groupByServer({ ...facts.map, items: facts.map.items.map(withTitle) }),
  );
  const drawing = s('svg', { viewBox: `0 0 ${width} ${height}`, width, role: 'img', ariaLabel: 'Recovery map' }, [
    ...links.map(({ path, state }) => s('path', { d: path, className: state })),
    ...items.map(renderItem),
  ]);
  const caption =
    'Each item needs those that are linked to its left side. A solid line is verified, and a dashed one is not.';
  return [h('figure.map', [drawing, h('figcaption', caption)])];
}
