/** The backup fault that is matched to a runbook's symptoms. */
import { z } from 'zod';
import { BackupFault } from './readiness.ts';

/** A fault and the text that revealed it, such as a line of program output or a check summary. */
export const ObservedFault = z.object({ kind: BackupFault, words: z.string() });
export type ObservedFault = z.infer<typeof ObservedFault>;
