/** The requests for systemd services. With a forced command, they reach only the units in `$units`. */
import { sh } from './sh.ts';

export const SYSTEMD_VERBS = sh`
do_units() { for unit; do member "$unit" "$units"; done; systemctl show -- "$@"; }`;
