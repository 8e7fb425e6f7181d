/** UI strings for the demo of an example. Its description comes from the engine. */
import { type Prerequisite, PREREQUISITE_LABELS } from '../../../../electron/contract/prerequisites.ts';
import { joinWithAnd } from '../../../../electron/contract/wording.ts';

export const EXAMPLE_DEMO = {
  title: (name: string) => `Try ${name}`,
  preparing: 'Creating the sample data and checking the prerequisites…',
  runbooks: 'View runbooks',
  start: 'Start the recovery',
  prerequisites: { title: 'Prerequisites', detail: 'These are real checks. Break one to see it fail.' },
  checking: (prerequisite: Prerequisite) => `Checking ${PREREQUISITE_LABELS[prerequisite]}…`,
  repair: 'Repair',
  repairNamed: (prerequisite: Prerequisite) => `Repair ${PREREQUISITE_LABELS[prerequisite]}`,
  repairFirst: (broken: readonly Prerequisite[]) =>
    `Repair ${joinWithAnd(broken.map((one) => PREREQUISITE_LABELS[one]))} first.`,
};
