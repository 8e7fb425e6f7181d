/**
 * Defines the sidebar entries and their tabs. The sidebar, tab row, search and shortcuts are all derived from this
 * list.
 */
import { KeyRound, Presentation, RotateCcw, ScrollText, Server, Settings2, Usb, type LucideIcon } from 'lucide-react';
import type { ComponentType } from 'react';
import type { HomeView } from '../../../electron/contract/home.ts';
import type { Route } from './route.ts';
import {
  ActionItemsBadge,
  ExercisesBadge,
  KeysBadge,
  KitBadge,
  LaptopBadge,
  RecoverBadge,
  SystemsBadge,
  type BadgeProps,
} from './SideBarBadges.tsx';
import { ENTRY_TITLES, PART_TITLES } from './texts.ts';

export type EntryName = keyof typeof ENTRY_TITLES;

export interface Part {
  title: string;
  route: Route;
}

export interface Entry {
  name: EntryName;
  title: string;
  icon: LucideIcon;
  /** Shows how many items need attention. */
  badge: ComponentType<BadgeProps>;
  /** The entry opens its first part. Two or more parts are shown as tabs. */
  parts: readonly [Part, ...Part[]];
  /** Global shortcut key, pressed with Ctrl. */
  shortcut?: string;
}

/** "Recover" opens the current incident if there is one, and the start form otherwise. */
function partsOfRecover(home: HomeView | null): Entry['parts'] {
  const incidents = home?.incidents ?? [];
  const [open] = incidents;
  const start: Route = { screen: 'start', runbook: null, mode: 'live', from: { screen: 'home' } };
  const services: Part = { title: PART_TITLES.services, route: { screen: 'services' } };
  if (open === undefined) return [{ title: PART_TITLES.start, route: start }, services];
  const outage: Part = { title: PART_TITLES.outage(open.mode), route: { screen: 'incident', id: open.id } };
  return [outage, { title: PART_TITLES.anotherSystem, route: start }, services];
}

function entry(name: EntryName, icon: LucideIcon, badge: Entry['badge'], parts: Entry['parts'] | Route): Entry {
  const title = ENTRY_TITLES[name];
  return { name, title, icon, badge, parts: 'screen' in parts ? [{ title, route: parts }] : parts };
}

export function listEntries(home: HomeView | null): Entry[] {
  return [
    { ...entry('systems', Server, SystemsBadge, { screen: 'home' }), shortcut: 'h' },
    entry('recover', RotateCcw, RecoverBadge, partsOfRecover(home)),
    entry('exercises', Presentation, ExercisesBadge, { screen: 'drills' }),
    entry('keys', KeyRound, KeysBadge, { screen: 'escrow', id: null }),
    entry('kit', Usb, KitBadge, { screen: 'kit' }),
    entry('reports', ScrollText, ActionItemsBadge, [
      { title: PART_TITLES.reports, route: { screen: 'reports' } },
      { title: PART_TITLES.actionItems, route: { screen: 'findings' } },
    ]),
    entry('laptop', Settings2, LaptopBadge, { screen: 'laptop' }),
  ];
}

/** Returns the tab that matches the route, or undefined for a nested screen such as a report. */
export function partAt({ parts }: Entry, at: Route): Part | undefined {
  if (at.screen === 'start' && at.runbook !== null) return undefined;
  return parts.find(({ route }) => route.screen === at.screen);
}
