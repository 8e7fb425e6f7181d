/** The side bar: the screens that have an entry there, and the runs that are open. */
import { Fragment } from 'react';
import type { HomeView } from '../../../electron/contract/home.ts';
import { StatusIcon } from '../components/StatusLabels.tsx';
import { RUN_LABELS } from '../components/texts.ts';
import { escapeInvisible } from '../escape-invisible.ts';
import { useNavigation } from './navigation.ts';
import type { ScreenName } from './route.ts';
import { SCREENS, SIDE_BAR } from './screens.tsx';
import { NAVIGATION } from './texts.ts';

/** @param settled whether what Home does not need may be asked for */
export function Sidebar({
  screen,
  home,
  settled,
  onPalette,
  onKeys,
}: {
  screen: ScreenName;
  home: HomeView | null;
  settled: boolean;
  onPalette(): void;
  onKeys(): void;
}) {
  const { go } = useNavigation();
  return (
    <nav className="rail" aria-label={NAVIGATION.label}>
      {SIDE_BAR.map(({ name, title, icon: Icon, route, badge: Badge, startsGroup }) => (
        <Fragment key={name}>
          {startsGroup === true && <hr />}
          <button
            type="button"
            aria-current={name === screen || name === SCREENS[screen].sideBar ? 'page' : undefined}
            onClick={() => go(route)}
          >
            <Icon size={16} strokeWidth={1.75} aria-hidden="true" />
            {title}
            {Badge !== undefined && home !== null && <Badge home={home} settled={settled} />}
          </button>
        </Fragment>
      ))}
      {home !== null && home.open_runs.length > 0 && (
        <>
          <hr />
          <h2 className="label rail-head">{NAVIGATION.openRuns}</h2>
          {home.open_runs.map((run) => (
            <button
              key={run.id}
              type="button"
              className="rail-run"
              title={run.title}
              onClick={() => go({ screen: 'run', run: run.id })}
            >
              <StatusIcon state={RUN_LABELS[run.state]} />
              <span className="title">{escapeInvisible(run.title)}</span>
            </button>
          ))}
        </>
      )}
      <div className="foot">
        <button type="button" className="row" onClick={onPalette}>
          <span>{NAVIGATION.search}</span>
          <kbd>Ctrl K</kbd>
        </button>
        <button type="button" className="row" onClick={onKeys}>
          <span>{NAVIGATION.shortcuts}</span>
          <kbd>?</kbd>
        </button>
      </div>
    </nav>
  );
}
