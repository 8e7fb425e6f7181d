/** The command palette, opened with Ctrl K. */
import {
  Autocomplete,
  Input,
  Menu,
  MenuItem,
  SearchField,
  useFilter,
  Dialog,
  Modal,
  ModalOverlay,
} from 'react-aria-components';
import type { RunbookRow } from '../../../electron/contract/methods.ts';
import type { HomeView } from '../../../electron/contract/home.ts';
import { ShortcutScope } from '../shortcuts/use-shortcuts.tsx';
import { switchTheme } from '../theme/theme.ts';
import { routeToRun } from './route-to-work.ts';
import { useNavigation } from './navigation.ts';
import type { Route } from './route.ts';
import { listEntries } from './entries.ts';
import { systemName } from '../wording.ts';
import { ENTRY_TITLES, SEARCH } from './texts.ts';

interface PaletteItem {
  id: string;
  label: string;
  group: string;
  go(): void;
}

function usePaletteItems(home: HomeView | null, runbooks: readonly RunbookRow[]): PaletteItem[] {
  const { go, start } = useNavigation();
  const to = (id: string, label: string, group: string, route: Route): PaletteItem => ({
    id,
    label,
    group,
    go: () => go(route),
  });
  const entries = listEntries(home);
  const startRecovery = (): void => start({ runbook: null, mode: 'live' });
  return [
    ...(home?.open_runs.map((run) => to(`run ${run.id}`, run.title, SEARCH.openRun, routeToRun(run, home))) ?? []),
    { id: 'start', label: SEARCH.startRecovery, group: SEARCH.action, go: startRecovery },
    ...entries.map(({ name, title, parts }) => to(name, title, SEARCH.screen, parts[0].route)),
    ...entries.flatMap(({ title, parts }) =>
      parts.length < 2 ? [] : parts.map((part) => to(`part ${part.title}`, part.title, title, part.route)),
    ),
    to('import', SEARCH.importPlan, SEARCH.action, { screen: 'editor' }),
    to('runbooks', SEARCH.addRunbook, SEARCH.action, { screen: 'add-system', runbooks: [] }),
    to('add-system', SEARCH.addSystem, SEARCH.action, { screen: 'add-system', source: 'ssh' }),
    to('prove', SEARCH.prove, SEARCH.action, { screen: 'prove' }),
    to('nightly', SEARCH.nightly, SEARCH.action, { screen: 'home', show: 'nightly' }),
    to('examples', SEARCH.examples, ENTRY_TITLES.systems, { screen: 'home', show: 'examples' }),
    ...SEARCH.settings.map((title) => to(title, title, ENTRY_TITLES.laptop, { screen: 'laptop' })),
    to('audit-pack', SEARCH.auditPack, ENTRY_TITLES.reports, { screen: 'reports' }),
    to('recovery-plan', SEARCH.recoveryPlan, ENTRY_TITLES.kit, { screen: 'kit' }),
    to('summary', SEARCH.summary, ENTRY_TITLES.reports, { screen: 'summary', period: {} }),
    { id: 'theme', label: SEARCH.switchTheme, group: SEARCH.action, go: switchTheme },
    ...(home?.systems ?? []).map(({ system, runbooks: [runbook = ''] }) =>
      to(`system ${system}`, systemName(system), SEARCH.system, { screen: 'system', runbook }),
    ),
    ...runbooks.flatMap(({ id, title }) => [
      to(`read ${id}`, title, SEARCH.runbook, { screen: 'system', runbook: id, tab: 'runbooks' }),
      to(`ready ${id}`, title, SEARCH.checks, { screen: 'system', runbook: id, tab: 'overview' }),
    ]),
  ];
}

export function CommandPalette({
  home,
  runbooks,
  onClose,
}: {
  home: HomeView | null;
  runbooks: readonly RunbookRow[];
  onClose(): void;
}) {
  const places = usePaletteItems(home, runbooks);
  const { contains } = useFilter({ sensitivity: 'base' });
  const choose = (id: string): void => {
    onClose();
    places.find((place) => place.id === id)?.go();
  };
  return (
    <ModalOverlay isOpen isDismissable className="scrim top" onOpenChange={() => onClose()}>
      <Modal className="dialog-holder palette">
        <Dialog className="dialog" aria-label={SEARCH.title}>
          <ShortcutScope>
            <Autocomplete filter={contains}>
              <SearchField aria-label={SEARCH.search} autoFocus>
                <Input className="input" data-palette="" placeholder={SEARCH.placeholder} />
              </SearchField>
              <div className="places" tabIndex={0} role="group" aria-label={SEARCH.searchResults}>
                <Menu
                  aria-label={SEARCH.results}
                  items={places}
                  onAction={(key) => choose(String(key))}
                  renderEmptyState={() => <p className="t3">{SEARCH.nothingFound}</p>}
                >
                  {(place) => (
                    <MenuItem id={place.id} textValue={`${place.label} ${place.group}`} className="place">
                      <span className="cut">{place.label}</span>
                      <span className="t3 s12 end">{place.group}</span>
                    </MenuItem>
                  )}
                </Menu>
              </div>
            </Autocomplete>
          </ShortcutScope>
        </Dialog>
      </Modal>
    </ModalOverlay>
  );
}
