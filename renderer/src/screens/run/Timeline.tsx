/** The run timeline. Labels are HTML so that they do not scale with the width. */
import { type CSSProperties, useLayoutEffect, useRef, useState } from 'react';
import type { RunView } from '../../../../electron/contract/run.ts';
import { Glyph } from '../../components/Glyph.tsx';
import { LegendKey } from '../../components/Measures.tsx';
import { useNow } from '../../use-now.ts';
import { TIMELINE, describeTimeline, KIND_WORD } from './texts.ts';
import { layoutTimeline, type TimelineMark, type TimelineLayout } from './timeline-layout.ts';

const MARK_CLASS: Readonly<Record<TimelineMark['key'], string>> = {
  outage: '',
  now: 'now',
  'no-return': 'ponr-m c-amber',
  forecast: 'fc',
  target: 'target c-red',
  restored: 'c-green',
};
const LEGEND = ['tool', 'people', 'blocked', 'failed', 'plan'] as const;
const SIDE_CLASS = { middle: '', left: 'l', right: 'r', hidden: 'sr' } as const;

function spot(at: number, width?: number): CSSProperties & Record<'--s' | '--d' | '--span', string> {
  return { '--s': String(at), '--d': String(width ?? 0), '--span': '1' };
}

/**
 * Returns the width normalised to 16 px per rem, because labels take more space when the font scales with the window.
 */
function useWidth(): [React.RefObject<HTMLDivElement | null>, number] {
  const place = useRef<HTMLDivElement>(null);
  const [width, setWidth] = useState(1000);
  useLayoutEffect(() => {
    const element = place.current;
    if (element === null) return undefined;
    const observer = new ResizeObserver(([entry]) => {
      if (entry !== undefined)
        setWidth(
          Math.round((entry.contentRect.width * 16) / parseFloat(getComputedStyle(document.documentElement).fontSize)),
        );
    });
    observer.observe(element);
    return () => observer.disconnect();
  }, []);
  return [place, width];
}

function Lane({ lane }: { lane: TimelineLayout['lanes'][number] }) {
  return (
    <>
      <span className="name cut" title={lane.name}>
        {lane.name}
      </span>
      <div className="lane">
        {lane.bars.map((bar) => (
          <span
            key={bar.key}
            className={`bar-i p-${bar.kind}${bar.live ? ' live' : ''}`}
            style={spot(bar.at, bar.width)}
            title={bar.title}
          />
        ))}
      </div>
    </>
  );
}

export function Timeline({ view }: { view: RunView }) {
  const now = useNow();
  const [place, width] = useWidth();
  const layout = layoutTimeline(view, now, width);
  const kinds = new Set(layout.lanes.flatMap((lane) => lane.bars.map((bar) => bar.kind)));
  return (
    <section className="tl-panel" aria-label={TIMELINE.timeline}>
      <div className="tl-head legend">
        <b className="s12 semi t1">{TIMELINE.timelineUtc}</b>
        <span className="grow" />
        {LEGEND.filter((kind) => kinds.has(kind)).map((kind) => (
          <LegendKey key={kind} look={`p-${kind}`}>
            {KIND_WORD[kind]}
          </LegendKey>
        ))}
      </div>
      <div className="tl" role="img" aria-label={describeTimeline(view, now)}>
        <span />
        <div className="axis" ref={place}>
          {layout.ticks.map((tick) => (
            <span key={tick.label} style={spot(tick.at)}>
              {tick.label}
            </span>
          ))}
        </div>
        {layout.lanes.map((lane) => (
          <Lane key={lane.id} lane={lane} />
        ))}
        {layout.notifications.length > 0 && (
          <>
            <span className="name">{TIMELINE.notified}</span>
            <div className="lane">
              {layout.notifications.map((sent) => (
                <span key={sent.key} className="ev" style={spot(sent.at)} title={sent.title}>
                  <Glyph
                    shape={sent.sent ? 'confirmed' : sent.late ? 'needs' : 'pending'}
                    tone={sent.sent ? 'green' : sent.late ? 'amber' : 'grey'}
                  />
                </span>
              ))}
            </div>
          </>
        )}
        <div className="over">
          {layout.marks.map((mark) => (
            <span key={mark.key} className={`mark ${MARK_CLASS[mark.key]}`} style={spot(mark.at)}>
              <b className={SIDE_CLASS[mark.side]}>{mark.label}</b>
            </span>
          ))}
        </div>
      </div>
    </section>
  );
}
