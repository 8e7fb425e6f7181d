/** The ids, users and texts of the demos, shared by the window and the terminal. */
import { z } from 'zod';
import { Prerequisite, Prerequisites } from './prerequisites.ts';

/** The id of the practice runbook, which is also the name of the data folder of all demos. */
export const DEMO_ID = 'first-drill';
/** The runbook that rebuilds the demo's shop. */
export const SHOP_DEMO_ID = 'blackstart-demo-shop';

/** The examples that have a demo, starting with the simplest. */
export const Example = z.enum(['kravn', 'akko', 'kredete', 'ampora', 'veza']);
export type Example = z.infer<typeof Example>;

/** The id differs from that of the example's runbook, so that no result of a demo counts for the runbook. */
export function demoIdOf(example: Example): string {
  return `blackstart-demo-${example}`;
}

export function exampleOfDemo(id: string): Example | undefined {
  return Example.options.find((example) => demoIdOf(example) === id);
}

/** Returns true for every runbook that runs in the demo's data folder. */
export function isDemoId(id: string): boolean {
  return id === DEMO_ID || id === SHOP_DEMO_ID || exampleOfDemo(id) !== undefined;
}

/** The interactive practice run starts with this wrong value to teach the user how to change a parameter. */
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
      text: 'The tea shop is down, and its server is gone. Its encrypted backup and two of its three key shares are on this laptop.',
    },
    {
      label: 'Your task',
      text: 'Verify the backup, restore the shop, start it and run its health check. At the end, you get a report.',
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

/** What breaking each prerequisite does to the sample data. */
export const BREAKS: Readonly<Record<Prerequisite, string>> = {
  backups: 'Truncate the backup',
  keys: 'Rotate the master key',
  tls: 'Expire the certificate',
  images: 'Corrupt an image layer',
  config: 'Edit a manifest',
};

export const ExampleDemo = z.object({
  /** The title and the scenario of the runbook that the demo walks through. */
  title: z.string(),
  scenario: z.string(),
  /** What the sample data is, and what runs on this laptop. */
  facts: z.array(z.object({ label: z.string(), text: z.string() })),
  prerequisites: Prerequisites,
  broken: z.array(Prerequisite),
});
export type ExampleDemo = z.infer<typeof ExampleDemo>;

export const DEMO_METHODS = {
  /** Creates or repairs the sample data, and checks all prerequisites. */
  'demo.open': { params: z.strictObject({ example: Example }), result: ExampleDemo },
  /** Breaks or repairs one prerequisite, and checks it again. */
  'demo.break': {
    params: z.strictObject({ example: Example, prerequisite: Prerequisite, is_broken: z.boolean() }),
    result: ExampleDemo,
  },
} as const;
