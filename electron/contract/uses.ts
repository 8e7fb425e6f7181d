/** The three uses that a first start offers, in the window, in `status` and at the end of the demo. */
import { z } from 'zod';

/** In the order in which they are proposed. */
export const Use = z.enum(['system', 'plan', 'key']);
export type Use = z.infer<typeof Use>;

/** `action` is the button of the window, and `args` the command that does the same. */
export const USES: Readonly<Record<Use, { title: string; text: string; action: string; args: readonly string[] }>> = {
  system: {
    title: 'Protect a system',
    text: 'Blackstart reads a server or a cluster, tests its backups, and rehearses its rebuild.',
    action: 'Add system…',
    args: ['system', 'add', '--all', '--from', 'ssh://USER@HOST'],
  },
  plan: {
    title: 'Rehearse your plan',
    text: 'Your recovery document becomes a timed checklist, for rehearsals and for a real incident.',
    action: 'Import your plan…',
    args: ['runbook', 'import', 'FILE'],
  },
  key: {
    title: 'Split a recovery key',
    text: 'Split a backup key among colleagues, and verify that their share sheets open the latest backup.',
    action: 'Create key shares…',
    args: ['keys', 'create'],
  },
};
