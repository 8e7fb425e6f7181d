/**
 * Computes notification deadlines between run updates. In a tabletop exercise, they follow the speed of the exercise
 * clock.
 */
import type { AudienceView } from '../../../../../electron/contract/run.ts';
import type { AudienceTimes, DueNotification } from './texts.ts';

/** A notification counts as due soon below this number of seconds. */
export const DUE_SOON_S = 5 * 60;

/**
 * Returns the seconds until an audience is due, or null if it has no scheduled notification.
 * @param received When the view was received, on the same clock as `now`.
 */
export function secondsUntilDue(
  view: AudienceTimes,
  audience: AudienceView,
  received: number,
  now: number,
): number | null {
  if (audience.due_in_s === null) return null;
  const speed = view.exercise === undefined ? 1 : view.exercise.clock.speed / 1000;
  return audience.due_in_s - (Math.max(0, now - received) / 1000) * speed;
}

/** Returns the scheduled notifications, earliest first. */
export function dueNotifications(view: AudienceTimes, received: number, now: number): DueNotification[] {
  return view.audiences
    .flatMap((audience) => {
      const in_s = secondsUntilDue(view, audience, received, now);
      return in_s === null ? [] : [{ audience, in_s }];
    })
    .sort((a, b) => a.in_s - b.in_s);
}
