/**
 * Names from the sample service of earlier releases. Their answers files and interrupted runs still use them. Their
 * sample data is never removed, because an interrupted run needs it to resume.
 */
import { DEMO_APPROVER } from '../../../contract/demo.ts';

/** The approver in released answers files, with the passphrase that scripts pass in `BLACKSTART_DRILL_WITNESS`. */
export const RELEASED_APPROVER = {
  name: 'Ada Keeper',
  roles: DEMO_APPROVER.roles,
  passphrase: 'light the north quay',
} as const;

/** The former name of `open-credential --name`. */
export const RELEASED_NAME_OPTION = 'warden';

/** The function that the program in a released image exports instead of `startService`. */
export const RELEASED_START_FUNCTION = 'startLanterns';
