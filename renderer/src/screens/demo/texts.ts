/** UI strings for the demos. Their stories come from the engine. */
import { SHOP_STORY } from '../../../../electron/contract/shop-demo.ts';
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

export const SHOP = {
  title: 'Demo',
  loading: 'Starting the sample shop…',
  busy: 'Working…',
  page: 'The shop’s page',
  down: 'Nothing answers at this address',
  job: 'Backup job',
  saves: (paths: readonly string[]) => `It saves ${joinWithAnd(paths)}, and reported success.`,
  sheets: 'Share sheets',
  sheet: (number: number, total: number) => `Sheet ${number} of ${total}`,
  bring: (number: number) => `${SHOP_STORY.destroyed.action} ${number}`,
  brought: 'Brought by its custodian',
  open: 'Open the shop',
  report: 'Report',
  openReport: 'View report',
};
