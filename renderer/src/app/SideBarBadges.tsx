/**
 * Sidebar badges that count the items needing attention. Each has an icon and a label for tooltips and screen readers.
 */
import type { HomeView } from '../../../electron/contract/home.ts';
import { isKitCurrent } from '../../../electron/contract/kit.ts';
import { Glyph, type GlyphShape } from '../components/Glyph.tsx';
import { useKeyRegister } from '../screens/keys/use-key-register.ts';
import { NAVIGATION } from './texts.ts';
import { isDeclaredIncident } from '../../../electron/contract/incident-view.ts';

export interface BadgeProps {
  home: HomeView;
  /** True once queries that the home screen does not need may start. */
  settled: boolean;
}

function Badge({ count, shape, words }: { count: number; shape: GlyphShape; words: string }) {
  if (count === 0) return null;
  const tone = shape === 'needs' ? 'amber' : 'red';
  return (
    <span className={`n st c-${tone}`} title={words}>
      <Glyph shape={shape} tone={tone} size={12} />
      <span aria-hidden="true">{count}</span>
      <span className="sr">{words}</span>
    </span>
  );
}

const overdue = (items: readonly { overdue_days: number }[]): number =>
  items.filter(({ overdue_days }) => overdue_days > 0).length;

/** Counts the systems that are down or not ready. If there are none, counts those that are at risk or not checked. */
export function SystemsBadge({ home }: BadgeProps) {
  const verdicts = [...home.systems, ...home.examples.systems].map(({ verdict }) => verdict);
  const bad = verdicts.filter((verdict) => verdict === 'down' || verdict === 'not-ready').length;
  const unknown = verdicts.filter((verdict) => verdict === 'at-risk' || verdict === 'not-checked').length;
  return bad > 0 ? (
    <Badge count={bad} shape="failed" words={NAVIGATION.badSystems(bad)} />
  ) : (
    <Badge count={unknown} shape="needs" words={NAVIGATION.unknownSystems(unknown)} />
  );
}

export function RecoverBadge({ home: { incidents = [], dead } }: BadgeProps) {
  const outages = incidents.filter(isDeclaredIncident);
  return outages.length > 0 ? (
    <Badge count={outages.length} shape="needs" words={NAVIGATION.openOutages(outages.length)} />
  ) : (
    <Badge count={dead.length} shape="dead" words={NAVIGATION.servicesDown(dead.join(', '))} />
  );
}

export function LaptopBadge({ home: { setup } }: BadgeProps) {
  return <Badge count={setup.is_key_locked === true ? 1 : 0} shape="needs" words={NAVIGATION.keyLocked} />;
}

export function ExercisesBadge({ home: { drills } }: BadgeProps) {
  return <Badge count={overdue(drills)} shape="needs" words={NAVIGATION.lateDrills(overdue(drills))} />;
}

export function ActionItemsBadge({ home: { findings } }: BadgeProps) {
  return <Badge count={overdue(findings)} shape="failed" words={NAVIGATION.overdueItems(overdue(findings))} />;
}

/** Counts the recovery keys that need attention, and shows the icon of the most severe state. */
export function KeysBadge({ settled }: BadgeProps) {
  const open = (useKeyRegister(settled).view?.keys ?? []).filter(({ state }) => state !== 'good');
  const words = NAVIGATION.keys(open.length);
  return (
    <Badge count={open.length} shape={open.some(({ state }) => state === 'bad') ? 'failed' : 'needs'} words={words} />
  );
}

export function KitBadge({ home }: BadgeProps) {
  const { packed, imported } = home.kit_status ?? {};
  const isCurrent = packed == null ? imported?.changes === undefined : isKitCurrent(packed);
  return <Badge count={isCurrent ? 0 : 1} shape="needs" words={NAVIGATION.kit} />;
}
