import { CircleDashed, House, Layers, Unplug, Users, Zap } from 'lucide-react';
import type { RunView } from '../../../../electron/contract/run.ts';
import { BarLink, TopBar } from '../../app/TopBar.tsx';
import { MODE_LABELS } from '../../mode-labels.ts';
import { escapeInvisible } from '../../escape-invisible.ts';
import { RUN } from './texts.ts';

const ICON = { size: 14, strokeWidth: 2, 'aria-hidden': true } as const;

export function RunBar({ view }: { view: RunView }) {
  const { incident } = view;
  const ModeIcon = { live: Zap, rehearsal: CircleDashed, tabletop: Users }[view.mode];
  return (
    <TopBar>
      <span className="mode">
        <ModeIcon {...ICON} />
        {MODE_LABELS[view.mode]}
      </span>
      <b className="semi cut title">{escapeInvisible(view.title)}</b>
      <span className="run-record cut s12 t3">{RUN.id(<span className="mono s12">{view.id}</span>)}</span>
      {view.dead.length > 0 && (
        <span className="offline">
          <Unplug {...ICON} />
          {RUN.down(view.dead.map(escapeInvisible).join(', '))}
        </span>
      )}
      {incident !== undefined && (
        <BarLink to={{ screen: 'incident', id: incident.id }} icon={Layers}>
          {RUN.incident}
        </BarLink>
      )}
      <BarLink to={{ screen: 'home' }} icon={House}>
        {RUN.home}
      </BarLink>
    </TopBar>
  );
}
