/** The schedulers whose jobs are not listed one by one. A rebuild pauses each as a whole. No side effects. */
import type { Snapshot } from '../../../contract/snapshot.ts';

interface Scheduler {
  /** Its name among the paused jobs. */
  name: string;
  package: string;
  unit: string;
  /** If set, it only has jobs of its own once this file differs from the package's. */
  table?: string;
}

const SCHEDULERS: readonly Scheduler[] = [
  { name: 'at-jobs', package: 'at', unit: 'atd.service' },
  { name: 'anacron-jobs', package: 'anacron', unit: 'anacron.service', table: '/etc/anacrontab' },
];

export const isScheduler = (name: string): boolean => SCHEDULERS.some(({ unit }) => unit === name);

export function listSchedulers({ runtime, files }: Pick<Snapshot, 'runtime' | 'files'>): Scheduler[] {
  const packages = runtime.kind === 'server' ? runtime.packages.map(({ name }) => name) : [];
  const installed = SCHEDULERS.filter((scheduler) => packages.includes(scheduler.package));
  return installed.filter(({ table }) => table === undefined || files.some(({ path }) => path === table));
}
