/** The banner for an open incident. It shows what is down and the remaining RTO, and links to the recovery. */
import type { HomeView } from '../../../../electron/contract/home.ts';
import { type IncidentView, isAskedNow } from '../../../../electron/contract/incident-view.ts';
import { formatClock } from '../../../../electron/contract/wording.ts';
import { PrimaryButton } from '../../components/Buttons.tsx';
import { Glyph } from '../../components/Glyph.tsx';
import { useNow } from '../../use-now.ts';
import { OPEN_WORK } from './texts.ts';

export function OutageBanner({ view, outage }: { view: HomeView; outage: IncidentView }) {
  const now = useNow();
  const down = outage.members.filter(({ state }) => state !== 'recovered');
  const isEnded = down.length === 0 && outage.members.length > 0;
  const tone = outage.mode === 'live' && !isEnded ? 'red' : 'amber';
  const since = Math.max(0, (now - Date.parse(outage.outage_at)) / 1000);
  const targets = down.flatMap(({ target_s }) => target_s ?? []);
  const target = targets.length === 0 ? null : Math.min(...targets);
  const waiting = outage.members.filter(({ needs_operator: need }) => need !== undefined && isAskedNow(need));
  const isLeft = outage.needs_resume === true;
  return (
    <section className={`notice c-${tone} outage-banner`} aria-label={OPEN_WORK.outage(outage.title)}>
      <Glyph shape={tone === 'red' ? 'failed' : 'needs'} tone={tone} size={24} />
      <div className="grow">
        <h1>{view.headline}</h1>
        <p>{view.detail}</p>
        {(isLeft || waiting.length > 0) && (
          <p className="med">
            {isLeft ? OPEN_WORK.interrupted : OPEN_WORK.waiting(waiting.map(({ system }) => system))}
          </p>
        )}
      </div>
      {!isEnded && (
        <div>
          <div className="s12 t2">{OPEN_WORK.clock(since, target)}</div>
          <div className="time tn">{formatClock(target === null ? since : Math.abs(target - since))}</div>
        </div>
      )}
      <PrimaryButton
        id={`outage ${outage.id}`}
        label={OPEN_WORK.back(isEnded)}
        to={{ screen: 'incident', id: outage.id }}
      />
    </section>
  );
}
