/** The demo's id, its users, its planned failure and its opening card, shared by the window and the terminal. */

/** The id of the demo runbook, which is also the name of the demo's data folder. */
export const DEMO_ID = 'first-drill';

/** The interactive demo starts with this wrong value to teach the user how to change a parameter. */
export const DEMO_MISTAKE = { backup_folder: 'old-disk' } as const;

export const DEMO_OPERATOR = { id: 'demo-operator', name: 'Demo Operator', roles: ['operator'] } as const;
export const DEMO_APPROVER = { id: 'demo-approver', name: 'Demo Approver', roles: ['approver'] } as const;

export function isDemoUser(id: string): boolean {
  return id === DEMO_OPERATOR.id || id === DEMO_APPROVER.id;
}

/** The passphrase of both demo users. It is shown to the user and protects nothing. */
export const DEMO_PASSPHRASE = 'demo1234';

export const DEMO_CARD = {
  title: 'Demo: recover a web shop',
  facts: [
    {
      label: 'Incident',
      text: 'A small web shop is down, and its server is gone. Its encrypted backups, key shares, TLS certificate and container image are on this laptop.',
    },
    {
      label: 'Your task',
      text: 'Verify the backup, restore the database, start the shop and run its health check. At the end, you get a report.',
    },
    { label: 'Planned failure', text: 'One step fails on purpose. You fix it and continue the same run.' },
    {
      label: 'Duration',
      text: 'About 3 minutes. The RTO (recovery time objective) is 10 minutes, and the clock does not run until you start.',
    },
    {
      label: 'Scope',
      text: 'The demo runs offline on sample data. It touches nothing outside its own folder.',
    },
  ],
} as const;
