/**
 * Prefix of the first option of an `ssh` command that connects to a system's target. It has no effect if the command is
 * run manually.
 */
export const PLACE_OPTION = '-oSetEnv=BLACKSTART_PLACE=';
