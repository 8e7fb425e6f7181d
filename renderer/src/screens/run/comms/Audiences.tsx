/**
 * Lists the audiences with their interval and their next and last notification. Overdue ones are shown as text, without
 * sound or animation.
 */
import type { AudienceView, RunView } from '../../../../../electron/contract/run.ts';
import { Glyph } from '../../../components/Glyph.tsx';
import type { StatusLabel } from '../../../components/texts.ts';
import { useNow } from '../../../use-now.ts';
import { secondsUntilDue, DUE_SOON_S } from './due-notifications.ts';
import { AUDIENCES, describeCondition, describeLastNotification, formatDueIn } from './texts.ts';

function audienceStatus({ wanted, told }: AudienceView, in_s: number | null): StatusLabel {
  if (wanted === false) return AUDIENCES.notRequired;
  const word = in_s === null ? AUDIENCES.nothingDue : formatDueIn(in_s);
  if (in_s === null && told.length > 0) return { word, shape: 'confirmed', tone: 'green' };
  if (in_s !== null && in_s < DUE_SOON_S) return { word, shape: 'needs', tone: 'amber' };
  return { word, shape: 'pending', tone: 'grey' };
}

function Row({ audience, in_s, onTell }: { audience: AudienceView; in_s: number | null; onTell: (() => void) | null }) {
  const { shape, tone, word } = audienceStatus(audience, in_s);
  const down = audience.channels.filter((channel) => channel.dead !== null).map(({ name }) => name);
  const tried = audience.channels.filter((channel) => channel.tried.length > 0).map(({ name }) => name);
  return (
    <li className="audience">
      <Glyph shape={shape} tone={tone} />
      {onTell === null ? (
        <span>{audience.title}</span>
      ) : (
        <button type="button" className="plain" onClick={onTell}>
          {audience.title}
          <span className="sr">{AUDIENCES.notifyThem}</span>
        </button>
      )}
      <span className={`end due${tone === 'amber' ? ' tx c-amber' : ''}`}>{word}</span>
      <span className="under">
        {audience.cadence}; {describeLastNotification(audience)}
      </span>
      {audience.condition !== null && audience.wanted === null && (
        <span className="under">{AUDIENCES.onlyIf(describeCondition(audience.condition))}</span>
      )}
      {down.length > 0 && <span className="under">{AUDIENCES.channelsDown(down.join(', '), down.length)}</span>}
      {tried.length > 0 && <span className="under">{AUDIENCES.noAnswer(tried.join(', '))}</span>}
    </li>
  );
}

export function Audiences({
  view,
  received,
  onTell,
}: {
  view: RunView;
  received: number;
  onTell: ((audience: string) => void) | null;
}) {
  const now = useNow();
  if (view.audiences.length === 0) return null;
  const sent = view.audiences.reduce((sum, audience) => sum + audience.told.length, 0);
  return (
    <section aria-label={AUDIENCES.notifications}>
      <h2>
        {AUDIENCES.notifications} <span className="end">{AUDIENCES.sent(sent)}</span>
      </h2>
      <ul>
        {view.audiences.map((audience) => (
          <Row
            key={audience.id}
            audience={audience}
            in_s={secondsUntilDue(view, audience, received, now)}
            onTell={onTell === null ? null : () => onTell(audience.id)}
          />
        ))}
      </ul>
    </section>
  );
}
