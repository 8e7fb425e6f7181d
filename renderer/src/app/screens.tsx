/** Every screen of the window, an entry each. The window, the side bar, the search and the keys are made from it. */
import {
  BookOpen,
  Briefcase,
  CalendarClock,
  DatabaseBackup,
  House,
  KeyRound,
  Layers,
  ListChecks,
  ScrollText,
  ShieldCheck,
  Unplug,
  Users,
  type LucideIcon,
} from 'lucide-react';
import type { ComponentType } from 'react';
import { HomeScreen } from '../screens/home/HomeScreen.tsx';
import { lazyScreen } from './lazy-screen.ts';
import type { Route, ScreenName, ScreenProps } from './route.ts';
import {
  ActionItemsBadge,
  DrillsBadge,
  EscrowBadge,
  IncidentsBadge,
  ReadinessBadge,
  ServicesDownBadge,
  type BadgeProps,
} from './SideBarBadges.tsx';
import { SCREEN_TITLES } from './texts.ts';

export interface SideBarEntry {
  icon: LucideIcon;
  /** Where the entry leads. */
  route: Route;
  /** How much of it needs somebody. */
  badge?: ComponentType<BadgeProps>;
  /** A line above it. */
  startsGroup?: true;
}

interface Screen<S extends ScreenName> {
  title: string;
  component: ComponentType<ScreenProps<S>>;
  /** Its entry in the side bar and in the search, or the screen whose entry stands for it; null: it fills the window. */
  sideBar: SideBarEntry | ScreenName | null;
  /** With Ctrl, from everywhere. */
  shortcut?: string;
}

export const SCREENS: { readonly [S in ScreenName]: Screen<S> } = {
  home: {
    title: SCREEN_TITLES.home,
    component: HomeScreen,
    sideBar: { icon: House, route: { screen: 'home' } },
    shortcut: 'h',
  },
  prove: {
    title: SCREEN_TITLES.prove,
    component: lazyScreen(async () => (await import('../screens/prove/ProveScreen.tsx')).ProveScreen),
    sideBar: { icon: DatabaseBackup, route: { screen: 'prove' } },
  },
  proving: {
    title: SCREEN_TITLES.proving,
    component: lazyScreen(async () => (await import('../screens/prove/ProvingScreen.tsx')).ProvingScreen),
    sideBar: 'prove',
  },
  proof: {
    title: SCREEN_TITLES.proof,
    component: lazyScreen(async () => (await import('../screens/prove/ProofScreen.tsx')).ProofScreen),
    sideBar: 'prove',
  },
  'proof-page': {
    title: SCREEN_TITLES.proofPage,
    component: lazyScreen(async () => (await import('../screens/prove/ProofPageScreen.tsx')).ProofPageScreen),
    sideBar: 'prove',
  },
  runbooks: {
    title: SCREEN_TITLES.runbooks,
    component: lazyScreen(async () => (await import('../screens/runbooks/RunbooksScreen.tsx')).RunbooksScreen),
    sideBar: { icon: BookOpen, route: { screen: 'runbooks' } },
  },
  runbook: {
    title: SCREEN_TITLES.runbook,
    component: lazyScreen(async () => (await import('../screens/runbooks/RunbookScreen.tsx')).RunbookScreen),
    sideBar: 'runbooks',
  },
  'new-runbook': {
    title: SCREEN_TITLES.newRunbook,
    component: lazyScreen(async () => (await import('../screens/editor/NewRunbookScreen.tsx')).NewRunbookScreen),
    sideBar: 'runbooks',
  },
  editor: {
    title: SCREEN_TITLES.editor,
    component: lazyScreen(async () => (await import('../screens/editor/EditorScreen.tsx')).EditorScreen),
    sideBar: 'runbooks',
  },
  readiness: {
    title: SCREEN_TITLES.readiness,
    component: lazyScreen(async () => (await import('../screens/readiness/ReadinessScreen.tsx')).ReadinessScreen),
    sideBar: { icon: ShieldCheck, route: { screen: 'readiness', id: null }, badge: ReadinessBadge },
  },
  outage: {
    title: SCREEN_TITLES.outage,
    component: lazyScreen(async () => (await import('../screens/outage/OutageScreen.tsx')).OutageScreen),
    sideBar: { icon: Unplug, route: { screen: 'outage' }, badge: ServicesDownBadge },
  },
  incident: {
    title: SCREEN_TITLES.incident,
    component: lazyScreen(async () => (await import('../screens/incident/IncidentScreen.tsx')).IncidentScreen),
    sideBar: { icon: Layers, route: { screen: 'incident', id: null }, badge: IncidentsBadge },
  },
  'incident-report': {
    title: SCREEN_TITLES.incidentReport,
    component: lazyScreen(
      async () => (await import('../screens/incident/IncidentReportScreen.tsx')).IncidentReportScreen,
    ),
    sideBar: 'incident',
  },
  drills: {
    title: SCREEN_TITLES.drills,
    component: lazyScreen(async () => (await import('../screens/drills/DrillsScreen.tsx')).DrillsScreen),
    sideBar: { icon: CalendarClock, route: { screen: 'drills' }, badge: DrillsBadge },
  },
  findings: {
    title: SCREEN_TITLES.actionItems,
    component: lazyScreen(async () => (await import('../screens/findings/ActionItemsScreen.tsx')).ActionItemsScreen),
    sideBar: { icon: ListChecks, route: { screen: 'findings' }, badge: ActionItemsBadge },
  },
  escrow: {
    title: SCREEN_TITLES.escrow,
    component: lazyScreen(async () => (await import('../screens/escrow/EscrowScreen.tsx')).EscrowScreen),
    sideBar: { icon: KeyRound, route: { screen: 'escrow', id: null }, badge: EscrowBadge },
  },
  ceremony: {
    title: SCREEN_TITLES.ceremony,
    component: lazyScreen(async () => (await import('../screens/escrow/ceremony/CeremonyScreen.tsx')).CeremonyScreen),
    sideBar: null,
  },
  record: {
    title: SCREEN_TITLES.record,
    component: lazyScreen(async () => (await import('../screens/record/RecordScreen.tsx')).RecordScreen),
    sideBar: { icon: ScrollText, route: { screen: 'record' }, startsGroup: true },
  },
  report: {
    title: SCREEN_TITLES.report,
    component: lazyScreen(async () => (await import('../screens/record/ReportScreen.tsx')).ReportScreen),
    sideBar: 'record',
  },
  people: {
    title: SCREEN_TITLES.people,
    component: lazyScreen(async () => (await import('../screens/people/PeopleScreen.tsx')).PeopleScreen),
    sideBar: { icon: Users, route: { screen: 'people' } },
  },
  kit: {
    title: SCREEN_TITLES.kit,
    component: lazyScreen(async () => (await import('../screens/kit/KitScreen.tsx')).KitScreen),
    sideBar: { icon: Briefcase, route: { screen: 'kit' } },
  },
  start: {
    title: SCREEN_TITLES.start,
    component: lazyScreen(async () => (await import('../screens/start/StartScreen.tsx')).StartScreen),
    sideBar: 'runbooks',
  },
  run: {
    title: SCREEN_TITLES.run,
    component: lazyScreen(async () => (await import('../screens/run/RunScreen.tsx')).RunScreen),
    sideBar: null,
  },
  closing: {
    title: SCREEN_TITLES.closing,
    component: lazyScreen(async () => (await import('../screens/closing/ClosingScreen.tsx')).ClosingScreen),
    sideBar: 'incident',
  },
};

/** The screens that have an entry of their own, in its order. */
export const SIDE_BAR = Object.entries(SCREENS).flatMap(([name, { title, sideBar, shortcut }]) =>
  sideBar === null || typeof sideBar === 'string' ? [] : [{ name, title, shortcut, ...sideBar }],
);
