/** The input and the result of finding what defines a running project. */
import type { ComposeProject, SnapshotGap } from '../../../../contract/snapshot.ts';
import type { ConfigFiles } from '../../../snapshots/sources/config-files.ts';
import type { ProductionHost } from '../../../snapshots/sources/production-host.ts';
import type { ComposeSettings } from './assemble.ts';
import type { Container, Image } from './inspect.ts';
import type { ProjectFiles } from './project-files.ts';

export interface RunningProject {
  host: ProductionHost;
  serverName: string;
  settings: ComposeSettings;
  /** Latest first. */
  containers: readonly Container[];
  /** Keyed by service. */
  images: ReadonlyMap<string, Image>;
}

export interface Definition extends Pick<ComposeProject, 'origin'> {
  config: ConfigFiles;
  files: ProjectFiles;
  /** The variables that no file defines: all of them, and those that are not the account's. Null for a derived file. */
  variables: { all: ReadonlyMap<string, string>; shell: ReadonlyMap<string, string> } | null;
  gaps: SnapshotGap[];
}
