/** Shared instructions for fixing a typo in an enrollment. */
const HOW = 'run "blackstart keys enroll" with --correct, or select Change, "Correct enrollment" in the window';
/** Both messages omit the final full stop. */
export const ENROL_AGAIN = `Re-enroll the shares: ${HOW}`;
export const IF_SHARE_IS_RIGHT = `If it matches the printed share, re-enroll the shares: ${HOW}`;
