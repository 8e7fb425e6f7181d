/** A Compose project on Docker or Podman. */
import { resolve } from 'node:path';
import { AbsolutePath, type ComposeProject } from '../../../contract/snapshot.ts';
import { onHost } from '../../rebuild/on-host.ts';
import { COMPOSE_MODEL } from '../../runbooks/system-file/platforms/compose-model.ts';
import type { HostAccess, SourceFolder } from '../../snapshots/sources/host-access.ts';
import { type KeyRequest, prepareReadOnlyKey } from '../../snapshots/sources/read-only-key.ts';
import { accessTo, type SourceRequest } from '../../snapshots/sources/source-request.ts';
import type { Platform } from '../platform.ts';
import { HEALTH_VERB, listContainers } from './measure/services.ts';
import { COMPOSE_PLANNING } from './planning.ts';
import type { ComposeSettings } from './read/assemble.ts';
import { composeSource, localComposeSource } from './read/compose-source.ts';
import { discoverLocalProject, discoverProjects } from './read/discover-projects.ts';
import { defaultFolder } from './read/read-local-project.ts';
import { COMPOSE_VERBS, subjectOfProject } from './read/subject.ts';
import { listMissingBuildContexts } from './rebuild/build-contexts.ts';
import { serviceImages } from './rebuild/images.ts';
import { COMPOSE_FILES } from './read/list-assets.ts';
import { ITEM_ID } from '../server/server-item.ts';
import { measureOnHost } from '../measure-on-host.ts';
import { COMPOSE } from './rebuild/rebuild-project.ts';

const hostAccess = (folder: SourceFolder, request: SourceRequest<ComposeSettings>): HostAccess | null =>
  request.settings.file === undefined ? accessTo(folder, request) : null;

export const COMPOSE_PLATFORM: Platform<ComposeSettings, ComposeProject> = {
  ...onHost(COMPOSE, async (context) => ({ action_items: await listMissingBuildContexts(context) })),
  listRestoredFolders: async ({ snapshot }, host, items) =>
    (await import('./measure/files.ts')).locateItems(host, snapshot(), items),
  model: COMPOSE_MODEL,
  discovery: {
    noun: 'Compose project',
    onHost: { verbs: COMPOSE_VERBS, find: discoverProjects, items: listItems },
    inFile: discoverLocalProject,
  },
  planning: COMPOSE_PLANNING,
  measuring: measureOnHost<ComposeSettings>({
    access: hostAccess,
    subject: subjectOfProject,
    instances: listContainers,
    rebuiltVerbs: HEALTH_VERB,
    files: async (host, request) => (await import('./measure/files.ts')).measureFiles(host, request),
    databases: async (host, deployment) => (await import('./measure/databases.ts')).reachDatabases(host, deployment),
  }),
  files: COMPOSE_FILES,
  hostAccess,

  openSource(folder, request) {
    const { settings, baseDir, measures = false } = request;
    if (settings.file === undefined) return composeSource(accessTo(folder, request), settings, measures);
    const copy = { file: resolve(baseDir, settings.file), folder: deployedFolder(request) };
    return localComposeSource(folder, copy, settings);
  },

  async prepareReadOnlyAccess(folder, request, signal) {
    const { system, settings } = request;
    const key: KeyRequest = {
      system,
      access: hostAccess(folder, request),
      subject: subjectOfProject(settings),
      read: (access) => composeSource(access, settings, false).read(signal),
      scope: ({ runtime }, asked) => ({
        paths: runtime.kind === 'compose' ? [runtime.folder] : [],
        images: asked(['images']).filter((name) => !name.startsWith('sha256:')),
        units: [],
      }),
    };
    return prepareReadOnlyKey(key, signal);
  },

  claims: (snapshot) => [
    { name: `the Compose project ${snapshot.runtime.project}` },
    ...snapshot.runtime.volumes.map(({ name }) => ({ name: `the volume ${name}` })),
    ...serviceImages(snapshot).map(({ name, id }) => ({ name: `the image name ${name}`, content: id })),
  ],
};

/** A container that was started with `docker run` comes back as a project. */
function listItems({ compose, container }: ComposeSettings): string[] {
  return [ITEM_ID.project(compose), ...(container === undefined ? [] : [ITEM_ID.container(container)])];
}

/** Returns the folder on the host that a local copy of the project stands for. */
function deployedFolder({ definition, settings }: SourceRequest<ComposeSettings>): string {
  const targets = Object.values(definition.places ?? {});
  const folders = targets.flatMap((target) => (target !== 'laptop' && 'compose' in target ? target.compose : []));
  return folders.find((path) => AbsolutePath.safeParse(path).success) ?? defaultFolder(settings.compose);
}
