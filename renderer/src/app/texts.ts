/** UI strings for the application shell. */

export const TOP_BAR = {
  clock: (time: string) => `${time} UTC`,
  switchTheme: (isDark: boolean) => (isDark ? 'Switch to the light theme' : 'Switch to the dark theme'),
  network: (isOnline: boolean) => (isOnline ? 'Network not needed' : 'Offline, network not needed'),
  brand: 'Blackstart',
};

/** Sidebar labels. */
export const ENTRY_TITLES = {
  systems: 'Systems',
  recover: 'Recover',
  exercises: 'Exercises',
  keys: 'Keys',
  reports: 'Reports',
  laptop: 'This laptop',
};

/** Tab labels, also used in search results. */
export const PART_TITLES = {
  oneSystem: 'One system',
  outage: (mode: string) => (mode === 'live' ? 'The open outage' : 'The rehearsed outage'),
  anotherSystem: 'Another system',
  severalSystems: 'Several systems',
  services: 'Services that are down',
  runs: 'Outages and runs',
  actionItems: 'Action items',
  record: 'Record and credentials',
  people: 'People',
  runbooks: 'Runbooks',
  kit: 'Kit',
};

/** Sidebar labels and badge tooltips. */
export const NAVIGATION = {
  label: 'Main',
  openRuns: 'Open runs',
  search: 'Search',
  shortcuts: 'Shortcuts',
  parts: 'Parts of this entry',
  badSystems: (count: number) => `${count} down or not recoverable as planned`,
  unknownSystems: (count: number) => `${count} not known to be recoverable`,
  laptop: (what: string) => `Not good: ${what}`,
  servicesDown: (services: string) => `${services} marked as down`,
  openOutages: (count: number) => `${count} open`,
  lateDrills: (count: number) => `${count} late`,
  overdueItems: (count: number) => `${count} overdue action ${count === 1 ? 'item' : 'items'}`,
  keys: (count: number) => `${count} ${count === 1 ? 'key needs' : 'keys need'} attention`,
};

export const NOTICES = {
  engineStarting: 'Blackstart’s background process is starting. This screen shows older data. Please wait a moment.',
  engineStopped: 'Blackstart’s background process stopped.',
  engineRestarts:
    'It is starting again. Everything that you confirmed is saved. Until then, this screen shows older data.',
  unreadMessages: (count: number) =>
    `${count === 1 ? 'One message' : `${count} messages`} from the background process could not be read and ${count === 1 ? 'was' : 'were'} ignored. Close the window and open it again. The run continues meanwhile.`,
  hideMessage: 'Hide message',
};

export const SEARCH = {
  title: 'Search and commands',
  openRun: 'Open run',
  startRecovery: 'Start recovery…',
  action: 'Action',
  screen: 'Screen',
  switchTheme: 'Switch between the dark and light theme',
  runbook: 'Runbook',
  system: 'System',
  checks: 'Checks',
  prove: 'Prove a backup…',
  search: 'Search',
  placeholder: 'Search screens, systems, runbooks and open runs',
  searchResults: 'Search results',
  results: 'Results',
  nothingFound: 'Nothing found. Try another word.',
};

export const SHORTCUTS = {
  title: 'Keyboard shortcuts',
  goTo: (title: string) => `Go to ${title}`,
  search: 'Search and commands',
  show: 'Show keyboard shortcuts',
  close: 'Close',
  noMainButton: 'main button (there is none now)',
  key: (withCtrl: boolean, key: string) => `${withCtrl ? 'Ctrl ' : ''}${key}`,
  hint: 'While you type in a field, single letters are not shortcuts. Holding Enter down acts only once.',
  escapeKey: 'close or decide later; changes nothing',
};

export const KEY_NAMES: Readonly<Record<string, string>> = {
  ArrowDown: '↓',
  ArrowUp: '↑',
  Enter: 'Enter',
  Escape: 'Esc',
};

export const REPORT_PAGE = {
  title: (title: string | null) => `Report${title === null ? '' : `, ${title}`}`,
  saveTitle: (format: string) => `Save the report as ${format}`,
  saveAs: 'Save as',
  pdf: 'PDF…',
  preparing: 'Blackstart is preparing the report.',
  report: 'Report',
};

export const FAILED_SCREEN = {
  head: { title: 'This screen failed to load', detail: 'Your runs continue and nothing is lost. Reload the screen.' },
  reloadScreen: 'Reload the screen',
  advice:
    'If it happens again, close the window and open it again. The command line shows the run too: blackstart status last.',
};
