import type { StepList } from './printed-step.ts';

/** The steps of a rebuild that differ between platforms. Each adds its text and commands to the list. */
export interface SiteSteps {
  /** Changes nothing. */
  check(list: StepList): void;
  checkOldSite(list: StepList): void;
  /** Loads all images or programs. */
  load(list: StepList): void;
  install(list: StepList): void;
  /** Only starts the servers. */
  startDatabase(list: StepList): void;
  importBackups?(list: StepList): void;
  start(list: StepList): void;
  /** Shows production's baseline and the state of the rebuilt services. */
  compare(list: StepList): void;
  /** Returns what stays paused, with the command that releases it. */
  releases(): { name: string; line: string }[];
}

export const releaseFile = (name: string): string => `release-${name.replace(/[^\w.]+/gu, '-').toLowerCase()}`;
