/** The command that starts a run in each mode. */
import type { Mode } from '../../electron/contract/vocabulary.ts';

export const START_COMMAND: Readonly<Record<Mode, string>> = {
  live: 'recover',
  rehearsal: 'rehearse',
  tabletop: 'tabletop',
};
