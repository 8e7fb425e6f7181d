/** UI strings for the application shell. */

export const TOP_BAR = {
  clock: (time: string) => `${time} UTC`,
  switchTheme: (isDark: boolean) => (isDark ? 'Switch to light theme' : 'Switch to dark theme'),
  network: (isOnline: boolean) => (isOnline ? 'Online. Also works offline' : 'No network, works offline'),
  brand: 'Blackstart',
};

/** Sidebar labels. */
export const ENTRY_TITLES = {
  systems: 'Systems',
  recover: 'Recover',
  exercises: 'Exercises',
  keys: 'Keys',
  kit: 'Recovery kit',
  reports: 'Reports',
  laptop: 'Settings',
};

/** Tab labels, also used in search results. */
export const PART_TITLES = {
  start: 'New recovery',
  outage: (mode: string) => (mode === 'live' ? 'Open incident' : 'Incident rehearsal'),
  anotherSystem: 'Another system',
  services: 'Service status',
  reports: 'All reports',
  actionItems: 'Action items',
};

/** Sidebar labels and badge tooltips. */
export const NAVIGATION = {
  label: 'Main',
  openRuns: 'Open runs',
  search: 'Search',
  shortcuts: 'Shortcuts',
  parts: 'Sections',
  badSystems: (count: number) => `${count} down or not ready`,
  unknownSystems: (count: number) => `${count} at risk or not checked`,
  keyLocked: 'The device key is locked',
  kit: 'The drive needs an update',
  servicesDown: (services: string) => `${services} marked as down`,
  openOutages: (count: number) => `${count} open`,
  lateDrills: (count: number) => `${count} overdue`,
  overdueItems: (count: number) => `${count} overdue action ${count === 1 ? 'item' : 'items'}`,
  keys: (count: number) => `${count} ${count === 1 ? 'key needs' : 'keys need'} attention`,
};

export const NOTICES = {
  engineStarting: 'The background process is starting. This screen may be out of date until it is ready.',
  engineStopped: 'The background process stopped.',
  engineRestarts:
    'It is restarting. Everything you confirmed has been saved. This screen may be out of date until it reconnects.',
  unreadMessages: (count: number) =>
    `${count === 1 ? 'One invalid message' : `${count} invalid messages`} from the background process ${count === 1 ? 'was' : 'were'} ignored. Close and reopen the window. The run is not affected.`,
  hideMessage: 'Dismiss',
};

export const SEARCH = {
  addSystem: 'Add a system',
  title: 'Search and commands',
  openRun: 'Open run',
  startRecovery: 'Start recovery…',
  action: 'Action',
  screen: 'Screen',
  switchTheme: 'Toggle dark or light theme',
  runbook: 'Runbook',
  importPlan: 'Import your plan',
  addRunbook: 'Add a runbook',
  system: 'System',
  checks: 'Checks',
  prove: 'Test a backup…',
  nightly: 'Set up nightly tests…',
  examples: 'Examples',
  settings: ['People', 'Credentials', 'Device key', 'Audit log', 'Contacts'],
  auditPack: 'Audit pack',
  recoveryPlan: 'Recovery plan',
  summary: 'Summary of the last year: DORA, NIS2, ISO 27001, SOC 2',
  search: 'Search',
  placeholder: 'Search screens, systems, runbooks and open runs',
  searchResults: 'Search results',
  results: 'Results',
  nothingFound: 'No results. Try a different search term.',
};

export const SHORTCUTS = {
  title: 'Keyboard shortcuts',
  goTo: (title: string) => `Go to ${title}`,
  search: 'Search and commands',
  show: 'Show keyboard shortcuts',
  close: 'Close',
  noMainButton: 'primary action (none available)',
  key: (withCtrl: boolean, withShift: boolean, key: string) =>
    `${withCtrl ? 'Ctrl ' : ''}${withShift ? 'Shift ' : ''}${key}`,
  hint: 'Single-key shortcuts are disabled while you type in a field. Holding Enter triggers an action only once.',
  escapeKey: 'close or decide later, without changes',
};

export const KEY_NAMES: Readonly<Record<string, string>> = {
  ArrowDown: '↓',
  ArrowUp: '↑',
  ArrowLeft: '←',
  ArrowRight: '→',
  Delete: 'Del',
  Enter: 'Enter',
  Escape: 'Esc',
};

export const REPORT_PAGE = {
  title: (title: string | null) => `Report${title === null ? '' : `, ${title}`}`,
  saveTitle: (format: string) => `Save report as ${format}`,
  saveAs: 'Save as',
  pdf: 'PDF…',
  preparing: 'Generating report…',
  report: 'Report',
};

export const FAILED_SCREEN = {
  head: {
    title: 'This screen failed to load',
    detail: 'Runs are not affected and no data was lost. Reload the screen.',
  },
  reloadScreen: 'Reload screen',
  advice:
    'If this happens again, close and reopen the window. You can also view the run from the command line: blackstart status last.',
};
