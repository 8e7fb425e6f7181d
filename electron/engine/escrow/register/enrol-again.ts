/** Shared instructions for fixing a typo in an enrollment. */
const HOW = 'run "blackstart escrow enroll" with --correct, or in the window choose Change, "Correct the enrolment"';
/** Both messages omit the final full stop. */
export const ENROL_AGAIN = `Enrol the shares again: ${HOW}`;
export const IF_SHARE_IS_RIGHT = `If it is as on the paper, enrol the shares again: ${HOW}`;
