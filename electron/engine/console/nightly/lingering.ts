/** systemd runs the timers of an account only while that account is logged in, unless lingering is on for it. */
import type { TimerSystem } from '../../../contract/nightly.ts';
import { runSystemProgram, type SystemHost } from './run-system-program.ts';

const NOT_LINGERING =
  'The timer does not run while you are logged out, as after a restart. To change that, run: loginctl enable-linger';

/** loginctl fails for an account that is neither logged in nor lingering, so only its "yes" counts. @returns one warning or none */
export async function warnOfLingering(host: SystemHost, system: TimerSystem): Promise<string[]> {
  if (system !== 'systemd') return [];
  const uid = String(process.getuid?.() ?? 0);
  const { ok, stdout } = await runSystemProgram(host, ['loginctl', 'show-user', uid, '--property=Linger']);
  return ok && stdout.text.trim() === 'Linger=yes' ? [] : [NOT_LINGERING];
}
