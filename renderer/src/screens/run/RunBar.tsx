import { CircleDashed, House, Layers, Unplug, Users, Zap } from 'lucide-react';
import type { RunView } from '../../../../electron/contract/run.ts';
import { BarLink, TopBar } from '../../app/TopBar.tsx';
import { MODE_LABELS } from '../../mode-labels.ts';
import { escapeInvisible } from '../../escape-invisible.ts';
import { RUN } from './texts.ts';

const ICON = { size: 14, strokeWidth: 2, 'aria-hidden': true } as const;

/** As many words as fit the bar and a memory; all of them are under Record. */
const SPOKEN_WORDS = 3;

export function RunBar({ view }: { view: RunView }) {
  const { incident } = view;
  const words = view.checkpoint_words?.split(/\s+/u).slice(0, SPOKEN_WORDS).join(' ') ?? null;
  const ModeIcon = { live: Zap, rehearsal: CircleDashed, tabletop: Users }[view.mode];
  return (
    <TopBar>
      <span className="mode">
        <ModeIcon {...ICON} />
        {MODE_LABELS[view.mode]}
      </span>
      <b className="semi cut title">{escapeInvisible(view.title)}</b>
      <span className="run-record s12 t3">
        <span className="cut">{RUN.id(<span className="mono s12">{view.id}</span>)}</span>
        {words !== null && (
          <span className="cut words" title={RUN.checkWordsHint(view.checkpoint_words ?? '')}>
            {RUN.checkWords(escapeInvisible(words))}
          </span>
        )}
      </span>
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
