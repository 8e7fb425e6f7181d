import { Button } from '../../components/Buttons.tsx';
import { Glyph } from '../../components/Glyph.tsx';
import { PROVING } from './texts.ts';
import { useActivity } from './use-activity.ts';

/** The way back to a restore that runs, or that ended while nobody looked. */
export function ActivityLine() {
  const { activity } = useActivity();
  if (activity === null) return null;
  const hasEnded = activity.state === 'ended';
  return (
    <div className="card row prove-activity">
      <Glyph tone={hasEnded ? 'amber' : 'blue'} />
      <span className="grow" role="status">
        {hasEnded ? PROVING.ended(activity.name) : PROVING.title(activity)}
      </span>
      <Button to={{ screen: 'proving' }}>{hasEnded ? PROVING.showResult : PROVING.showProgress}</Button>
    </div>
  );
}
