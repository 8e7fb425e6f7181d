/** Labels that e2e tests use to locate elements on the key escrow screen. */
import { coverageLabel } from '../../renderer/src/screens/keys/texts.ts';

/** Matches the start of the cell for a backup that the key decrypts. */
export const KEY_OPENS = new RegExp(`^${coverageLabel({ level: 'L4', state: 'good', samples: [] }).word}`, 'u');
