/** Defines a project by its containers, because it has no Compose file on the host. */
import { posix } from 'node:path';
import { AbsolutePath, type SnapshotGap } from '../../../../../contract/snapshot.ts';
import { ConfigFiles } from '../../../../snapshots/sources/config-files.ts';
import { gap } from '../../../../snapshots/sources/gaps.ts';
import { filesOn } from '../../../../snapshots/sources/host-files.ts';
import { DERIVED_FOLDER } from '../../own-files.ts';
import { isExcludedBy } from '../assemble.ts';
import { labelOf } from '../container-labels.ts';
import type { Definition, RunningProject } from '../definition.ts';
import { parseVolumes } from '../inspect.ts';
import { readProjectFiles } from '../project-files.ts';
import { deriveFile, type DerivedFile } from './derive-file.ts';

const WITHOUT_FILES = 'compose-files';

/** @param missing The file that the containers name, if they name one. */
export async function deriveDefinition(running: RunningProject, missing: string | null): Promise<Definition> {
  const { host, settings, images, serverName } = running;
  const { compose: project, engine = 'docker' } = settings;
  const isExcluded = isExcludedBy(settings);
  const [answer, volumes] = await Promise.all([host.ask('defaults'), host.ask('volumes', ['used'])]);
  const [state = '', ids = '', daemon = ''] = answer.stdout.toString().split('\n');
  const [cgroupVersion = '', logDriver = '', runtime = ''] = daemon.split(' ');
  const [uid = 0, gid = 0] = /^\d{1,10} \d{1,10}$/u.test(ids) ? ids.split(' ').map(Number) : [];
  const { text, lost } = deriveFile({
    project,
    engine,
    serverName,
    images,
    containers: running.containers.filter((container) => !isExcluded(labelOf(container, 'service'))),
    volumes: parseVolumes(volumes),
    defaults: { cgroupVersion, logDriver, runtime },
  });
  const folder = `${AbsolutePath.safeParse(state).data ?? '/var/lib'}/${DERIVED_FOLDER}/${project}`;
  const file = `${folder}/compose.yaml`;
  const config = new ConfigFiles(filesOn(host));
  for (const path of [posix.dirname(folder), folder])
    config.put({ path, kind: 'folder', uid, gid, mode: 0o755, content: new Uint8Array() });
  config.put({ path: file, kind: 'file', uid, gid, mode: 0o600, content: Buffer.from(text) });
  const location = { project, folder, files: [file], envFiles: [] };
  const gaps = lost.filter(({ setting }) => !isExcluded(`setting:${setting}`)).map(lostSettingGap);
  if (missing !== null && !isExcluded(WITHOUT_FILES)) gaps.push(missingFileGap(missing));
  return {
    config,
    files: await readProjectFiles(config, location, { shell: new Map(), isExcluded }),
    origin: settings.container === undefined ? 'stack' : 'container',
    variables: null,
    gaps,
  };
}

function lostSettingGap({ service, setting }: DerivedFile['lost'][number]): SnapshotGap {
  const text = `The container ${service} has the setting ${setting}, which a rebuild cannot apply. Run it from a Compose file, or exclude "setting:${setting}".`;
  return gap('config', setting === 'NetworkMode' ? 'fail' : 'warn', text, `setting:${setting}`);
}

function missingFileGap(path: string): SnapshotGap {
  const text = `${path} is neither on the host nor in a container's mounts, so a rebuild uses a Compose file that is derived from the containers. Restore the file. If a manager such as Coolify generates it, exclude "${WITHOUT_FILES}".`;
  return gap('config', 'warn', text, WITHOUT_FILES);
}
