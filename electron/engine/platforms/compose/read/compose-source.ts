/** Takes snapshots of a Compose project, from its host or from a copy of its files. */
import { EngineError } from '../../../../contract/errors.ts';
import type { Reading, SnapshotSource } from '../../../snapshots/store/source.ts';
import type { HostAccess, SourceFolder } from '../../../snapshots/sources/host-access.ts';
import { ProductionHost } from '../../../snapshots/sources/production-host.ts';
import { withLinks } from '../../links/read-links.ts';
import { listContainers } from '../measure/services.ts';
import type { ComposeSettings } from './assemble.ts';
import { type LocalCopy, readLocalProject } from './read-local-project.ts';
import { imageNamed } from './read-images.ts';
import { readProject } from './read-project.ts';
import { subjectOfProject } from './subject.ts';

export function composeSource(access: HostAccess, settings: ComposeSettings, measures: boolean): SnapshotSource {
  const subject = subjectOfProject(settings);
  const read = async (host: ProductionHost): Promise<Reading> =>
    withLinks(host, await readProject(host, settings, measures), listContainers, Object.keys(settings.exclude ?? {}));
  return {
    read: (signal) => ProductionHost.use(access, subject, signal, read),
    fetchImages: (images, signal) =>
      ProductionHost.stream(access, subject, signal, { verb: 'save', args: images.map(({ id }) => id) }),
  };
}

/** The images come from this laptop's container engine, if it has one. */
export function localComposeSource(folder: SourceFolder, copy: LocalCopy, settings: ComposeSettings): SnapshotSource {
  const access: HostAccess = { folder, place: 'laptop' };
  return {
    ...composeSource(access, settings, false),
    read: (signal) =>
      readLocalProject(copy, settings, (names) =>
        ProductionHost.use(access, subjectOfProject(settings), signal, (host) =>
          Promise.all(names.map((name) => imageNamed(host, name))),
        ).catch((thrown: unknown) => {
          if (thrown instanceof EngineError) return [];
          throw thrown;
        }),
      ),
  };
}
