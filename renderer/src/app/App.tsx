/** Root component. Renders the current screen, any dialogs above it, and the engine status notices. */
import { Suspense, useEffect, useMemo, useState, type ComponentType, Component, type ReactNode } from 'react';
import { rememberSystemTitle } from '../../../electron/contract/wording.ts';
import type { EngineEvent, RunbookRow } from '../../../electron/contract/methods.ts';
import { GlyphSprite } from '../components/Glyph.tsx';
import { useEngineEvents, useEngineState, useQuery, useReloadOnHomeChange } from '../engine-context.ts';
import { ShortcutProvider, useShortcuts } from '../shortcuts/use-shortcuts.tsx';
import { useReloadOnReturn } from '../use-reload-on-return.ts';
import { PrimaryButton } from '../components/Buttons.tsx';
import { Notice } from '../components/StatusLabels.tsx';
import { TopBar, Brand, NetworkBadge, Today } from './TopBar.tsx';
import type { GreetingHome } from './greeting-home.ts';
import { NavigationContext } from './navigation.ts';
import { type NoticeLine, Notices } from './Notices.tsx';
import { Sidebar } from './Sidebar.tsx';
import { lazyScreen, preloadScreens, useIsFirstScreenSettled } from './lazy-screen.ts';
import { routeKey, type Route, type ScreenName, type ScreenProps, type StartRequest } from './route.ts';
import { leaveScreen } from './leave-guard.ts';
import { listEntries, partAt } from './entries.ts';
import { TabsContext } from './EntryTabs.tsx';
import { openingRoute } from './route-to-work.ts';
import { entryOf, SCREENS } from './screens.tsx';
import { SHORTCUTS, FAILED_SCREEN } from './texts.ts';
import { ImageServerContext } from './ImageServerButton.tsx';
import { CredentialPrompt } from './CredentialPrompt.tsx';
import { HomeContext } from './home-context.ts';
import { Page, PageHead } from './Page.tsx';

const KeysOverlay = lazyScreen(async () => (await import('./ShortcutsOverlay.tsx')).ShortcutsOverlay);
const Palette = lazyScreen(async () => (await import('./CommandPalette.tsx')).CommandPalette);

type Overlay = { kind: 'keys' } | { kind: 'palette' };

function Screen<S extends ScreenName>({ name, ...props }: { name: S } & ScreenProps<S>) {
  const Drawn: ComponentType<ScreenProps<S>> = SCREENS[name].component;
  return <Drawn {...props} />;
}

function useNotices(): { lines: NoticeLine[]; dismiss(id: number): void } {
  const [lines, setLines] = useState<NoticeLine[]>([]);
  useEngineEvents((event: EngineEvent) => {
    if (event.event !== 'notice') return;
    const { level, text } = event;
    setLines((old) =>
      [...old.filter((line) => line.text !== text), { id: (old.at(-1)?.id ?? 0) + 1, level, text }].slice(-4),
    );
  });
  return {
    lines,
    dismiss: (id) => setLines((old) => old.filter((line) => line.id !== id)),
  };
}

/** Returning from the start screen must not start a system's fix again. */
function routeBack(route: Route | null): Route {
  if (route?.screen === 'system') return { ...route, fix: undefined };
  return route?.screen === 'start' ? route.from : (route ?? { screen: 'home' });
}

interface BoundaryState {
  why: string | null;
}

/**
 * Error boundary. A render error replaces only the affected screen with a notice; the rest of the window keeps working.
 * React supports error boundaries only as class components. Key it by route so that navigating clears the error.
 */
class Boundary extends Component<{ children: ReactNode }, BoundaryState> {
  override state: BoundaryState = { why: null };

  static getDerivedStateFromError(thrown: unknown): BoundaryState {
    return { why: thrown instanceof Error ? thrown.message : String(thrown) };
  }

  override render(): ReactNode {
    return this.state.why === null ? (
      this.props.children
    ) : (
      <RenderErrorNotice why={this.state.why} onAgain={() => this.setState({ why: null })} />
    );
  }
}

function RenderErrorNotice({ why, onAgain }: { why: string; onAgain(): void }) {
  return (
    <Page>
      <PageHead {...FAILED_SCREEN.head}>
        <PrimaryButton id="draw-again" label={FAILED_SCREEN.reloadScreen} onPress={onAgain} />
      </PageHead>
      <Notice tone="red">
        <b className="med">{why}</b> {FAILED_SCREEN.advice}
      </Notice>
    </Page>
  );
}

function Window({ firstHome }: { firstHome: GreetingHome | null }) {
  const [route, setRoute] = useState<Route | null>(null);
  const [overlay, setOverlay] = useState<Overlay | null>(null);
  const state = useEngineState();
  const home = useQuery('home.view', {}, firstHome);
  for (const { system, name = '' } of home.result?.systems ?? []) rememberSystemTitle(system, name);
  const notices = useNotices();
  useReloadOnHomeChange(home);
  useReloadOnReturn(home); // An edited system file makes the kit and the printed plan out of date.
  // The initial route is derived once, from the first response. After that, only the user navigates.
  if (route === null && home.result !== null) setRoute(openingRoute(home.result));
  const settled = useIsFirstScreenSettled(home.result !== null);
  useEffect(() => (settled ? preloadScreens() : undefined), [settled]);
  const runbooks = useQuery('runbook.list', settled || overlay?.kind === 'palette' ? {} : null);
  useEngineEvents(({ event }) => event === 'runbooks.changed' && runbooks.reload());
  const sites = useQuery('site.list', settled ? {} : null).result?.sites ?? [];
  const imageServer = useQuery('images.view', settled ? {} : null).result?.server ?? null;
  const at: Route = route ?? { screen: 'home' };
  const entries = listEntries(home.result);
  const entry = entries.find(({ name }) => name === entryOf(at));
  const part = entry === undefined ? undefined : partAt(entry, at);
  const navigation = useMemo(
    () => ({
      go: (to: Route) => {
        leaveScreen(() => setRoute(to));
        setOverlay(null);
      },
      start: ({ runbook, mode }: StartRequest) => {
        const toForm = (old: Route | null): Route =>
          mode === 'tabletop'
            ? { screen: 'drills', tabletop: runbook ?? '' }
            : { screen: 'start', runbook, mode, from: routeBack(old) };
        leaveScreen(() => setRoute(toForm));
        setOverlay(null);
      },
    }),
    [],
  );
  useShortcuts([
    ...entries.flatMap(({ title, shortcut, parts }) =>
      shortcut === undefined
        ? []
        : [
            {
              key: shortcut,
              ctrl: true,
              label: SHORTCUTS.goTo(title),
              run: () => navigation.go(parts[0].route),
            },
          ],
    ),
    {
      key: 'k',
      ctrl: true,
      label: SHORTCUTS.search,
      run: () => setOverlay({ kind: 'palette' }),
    },
    {
      key: '?',
      label: SHORTCUTS.show,
      run: () => setOverlay({ kind: 'keys' }),
    },
  ]);
  const close = (): void => setOverlay(null);
  return (
    <NavigationContext value={navigation}>
      <ImageServerContext value={imageServer}>
        {entry !== undefined && (
          <>
            <TopBar>
              <Brand onPress={() => navigation.go({ screen: 'home' })} />
              <span className="sep" />
              <Today />
              <span className="grow" />
              <NetworkBadge />
            </TopBar>
            <Sidebar
              entries={entries}
              current={entry}
              home={home.result}
              settled={settled}
              onPalette={() => setOverlay({ kind: 'palette' })}
              onKeys={() => setOverlay({ kind: 'keys' })}
            />
          </>
        )}
        <CredentialPrompt screen={routeKey(at)} />
        <Boundary key={routeKey(at)}>
          <Suspense>
            <TabsContext
              value={entry === undefined || part === undefined ? null : { parts: entry.parts, current: part }}
            >
              <HomeContext value={home.result}>
                <Screen name={at.screen} route={at} home={home.result} />
              </HomeContext>
            </TabsContext>
          </Suspense>
        </Boundary>
        <Notices state={state} lines={notices.lines} sites={sites} error={home.error} onDismiss={notices.dismiss} />
        <Suspense>
          {overlay?.kind === 'keys' && <KeysOverlay onClose={close} />}
          {overlay?.kind === 'palette' && (
            <Palette home={home.result} runbooks={runbooks.result?.runbooks ?? noRunbooks} onClose={close} />
          )}
        </Suspense>
      </ImageServerContext>
    </NavigationContext>
  );
}

const noRunbooks: RunbookRow[] = [];

/** @param firstHome The home view, if it was received before the first render. */
export function App({ firstHome = null }: { firstHome?: GreetingHome | null }) {
  return (
    <ShortcutProvider>
      <GlyphSprite />
      <Boundary>
        <Window firstHome={firstHome} />
      </Boundary>
    </ShortcutProvider>
  );
}
