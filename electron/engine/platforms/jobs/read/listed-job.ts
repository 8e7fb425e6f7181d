/** A job as its crontab or unit defines it, before its scripts are read. */
import type { HostJob } from '../../../../contract/host-jobs.ts';
import type { SnapshotGap } from '../../../../contract/snapshot.ts';

export interface ListedJob extends Pick<HostJob, 'name' | 'kind' | 'file' | 'line' | 'unit' | 'user' | 'schedule'> {
  isPaused: boolean;
  /** Shell code. Like the variables, it may contain secrets. */
  commands: string[];
  variables: Record<string, string>;
  /** Where it starts. Null for the account's home folder. */
  folder: string | null;
  /** The files and groups that its units name. */
  settings: string[];
  groups?: string[];
  /** The files that systemd passes to it as credentials. */
  credentials?: { name: string; path: string }[];
}

export interface JobListing {
  jobs: ListedJob[];
  gaps: SnapshotGap[];
}
