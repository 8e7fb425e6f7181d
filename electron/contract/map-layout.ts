/** Places the items of the recovery map from left to right, for the window and the printed plan. */
import { type EdgeLabel, Graph, type GraphLabel, layout, type NodeLabel } from '@dagrejs/dagre';
import { listDependents, type MapItem, type MapLink, type RecoveryMap } from './recovery-map.ts';

export const ITEM_SIZE = { width: 168, height: 48 } as const;

export interface MapLayout {
  width: number;
  height: number;
  /** In reading order. `x` and `y` are the top left corner. */
  items: (MapItem & { x: number; y: number })[];
  /** `path` is SVG path data. */
  links: (MapLink & { path: string })[];
}

interface Point {
  x: number;
  y: number;
}

/** A sound link that a longer way implies would only clutter the drawing. */
function withoutImplied(links: readonly MapLink[]): MapLink[] {
  let kept = [...links];
  for (const link of links.filter(({ state }) => state === 'ok' || state === 'unknown')) {
    const others = kept.filter((other) => other !== link);
    if (listDependents(others, link.from).has(link.to)) kept = others;
  }
  return kept;
}

/** Each part leaves and arrives horizontally. */
function toPath(points: readonly Point[]): string {
  const parts = points.map(({ x, y }, index) => {
    const previous = points[index - 1];
    if (previous === undefined) return `M${x} ${y}`;
    const middle = (previous.x + x) / 2;
    return `C${middle} ${previous.y} ${middle} ${y} ${x} ${y}`;
  });
  return parts.join('');
}

export function layOutMap(map: RecoveryMap): MapLayout {
  const { width, height } = ITEM_SIZE;
  const links = withoutImplied(map.links);
  const graph = new Graph<GraphLabel, NodeLabel, EdgeLabel>().setGraph({
    rankdir: 'LR',
    nodesep: 14,
    ranksep: 36,
    edgesep: 10,
    marginx: 4,
    marginy: 4,
  });
  for (const { id } of map.items) graph.setNode(id, { width, height });
  for (const { from, to } of links) graph.setEdge(from, to, {});
  layout(graph);
  const centreOf = (id: string): Point => ({ x: graph.node(id).x ?? 0, y: graph.node(id).y ?? 0 });
  const route = ({ from, to }: MapLink): Point[] => {
    const start = centreOf(from);
    const end = centreOf(to);
    const side = (Math.sign(end.x - start.x) * width) / 2;
    const { points = [] } = graph.edge(from, to);
    // Every second point is in a column that the link passes. It crosses that straight.
    const passed = points.slice(1, -1).filter((_, index) => index % 2 === 1);
    const crossings = passed.flatMap(({ x, y }) => [
      { x: x - side, y },
      { x: x + side, y },
    ]);
    return [{ x: start.x + side, y: start.y }, ...crossings, { x: end.x - side, y: end.y }];
  };
  const items = map.items.map((item) => ({
    ...item,
    x: centreOf(item.id).x - width / 2,
    y: centreOf(item.id).y - height / 2,
  }));
  return {
    width: graph.graph().width ?? 0,
    height: graph.graph().height ?? 0,
    items: items.toSorted((a, b) => a.x - b.x || a.y - b.y),
    links: links.map((link) => ({ ...link, path: toPath(route(link)) })),
  };
}

/** Returns the nearest item in that direction, or `from` if there is none. Up and down stay in its column. */
export function findNeighbour<Item extends Point>(items: readonly Item[], from: Item, step: Point): Item {
  const along = ({ x, y }: Point): number => (x - from.x) * step.x + (y - from.y) * step.y;
  const ahead = items.filter((item) => along(item) > 0 && (step.x !== 0 || item.x === from.x));
  const [nearest = from] = ahead.toSorted(
    (a, b) => along(a) - along(b) || Math.abs(a.y - from.y) - Math.abs(b.y - from.y),
  );
  return nearest;
}
