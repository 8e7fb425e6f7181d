import { CircleDashed, House, Unplug, Users, Zap } from 'lucide-react';
import type { ReactNode } from 'react';
import type { RunView } from '../../../../electron/contract/run.ts';
import { servicesStillDown } from '../../../../electron/contract/run/outcome.ts';
import { BarLink, TopBar } from '../../app/TopBar.tsx';
import { MODE_LABELS } from '../../wording.ts';
import { RUN } from './texts.ts';

const ICON = { size: 14, strokeWidth: 2, 'aria-hidden': true } as const;

interface RunBarProps extends Pick<RunView, 'mode' | 'title'> {
  /** Shown after the title. */
  detail?: string | undefined;
  /** The displayed run, if there is one. */
  view: RunView | undefined;
  children: ReactNode;
}

/** The top bar of a run or an incident. */
export function RunBar({ mode, title, detail, view, children }: RunBarProps) {
  const down = view === undefined ? [] : servicesStillDown(view);
  const ModeIcon = { live: Zap, rehearsal: CircleDashed, tabletop: Users }[mode];
  return (
    <TopBar>
      <span className="mode">
        <ModeIcon {...ICON} />
        {MODE_LABELS[mode]}
      </span>
      <b className="semi cut title">{title}</b>
      {detail !== undefined && <span className="cut t3">{detail}</span>}
      {view === undefined ? (
        <span className="grow" />
      ) : (
        <span className="run-record cut s12 t3">{RUN.id(<span className="mono s12">{view.id}</span>)}</span>
      )}
      {down.length > 0 && (
        <span className="offline">
          <Unplug {...ICON} />
          {RUN.down(down.join(', '))}
        </span>
      )}
      {children}
      <BarLink to={{ screen: 'home' }} icon={House}>
        {RUN.home}
      </BarLink>
    </TopBar>
  );
}
