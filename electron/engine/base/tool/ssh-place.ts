/** Begins the first option of an `ssh` that goes to a place of a system. Typed by hand, it changes nothing. */
export const PLACE_OPTION = '-oSetEnv=BLACKSTART_PLACE=';
