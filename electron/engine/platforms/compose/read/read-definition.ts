/** Reads a project's Compose files from the host or from its manager, or else derives one from its containers. */
import { posix } from 'node:path';
import { ConfigFiles } from '../../../snapshots/sources/config-files.ts';
import { filesOn, type HostFiles } from '../../../snapshots/sources/host-files.ts';
import type { ProductionHost } from '../../../snapshots/sources/production-host.ts';
import { DERIVED_FOLDER } from '../own-files.ts';
import { findAccountVariables } from './account-variables.ts';
import { isExcludedBy } from './assemble.ts';
import type { Definition, RunningProject } from './definition.ts';
import { deriveDefinition } from './derive/derived-definition.ts';
import { containersByService, parseVolumes } from './inspect.ts';
import { locateProject } from './locate-project.ts';
import { findManagedFiles } from './managed-files.ts';
import { type ProjectFiles, type ProjectLocation, readProjectFiles } from './project-files.ts';
import { hidingHolds, type RebuildTraces } from './rebuild-traces.ts';
import { declaredService, runningService, volumeKeys } from './services.ts';
import { findShellVariables } from './shell-variables.ts';

export async function readDefinition(running: RunningProject, traces: RebuildTraces): Promise<Definition> {
  const { host, settings, containers } = running;
  if (settings.container !== undefined) return deriveDefinition(running, null);
  const onHost = filesOn(host);
  const location = await locateProject(onHost, settings.compose, containers, traces);
  const [main = ''] = location.files;
  const isMissing = (await onHost.list(main, 0)).problem?.fault === 'missing';
  const isDerived = posix.basename(posix.dirname(location.folder)) === DERIVED_FOLDER;
  // A paused service has no container yet, so only the file that the rebuild installed describes it.
  if (isDerived && !traces.holds.some(({ kind }) => kind === 'service')) return deriveDefinition(running, null);
  const managed = isMissing || traces.isRebuilt ? await findManagedFiles(host, location, containers) : null;
  if (managed !== null) return { ...(await readFiles(running, location, managed)), origin: 'manager' };
  if (isMissing && host.knows('defaults')) return deriveDefinition(running, main);
  return { ...(await readFiles(running, location, onHost)), ...(isDerived && { origin: 'stack' }) };
}

async function readFiles(running: RunningProject, location: ProjectLocation, source: HostFiles): Promise<Definition> {
  const { host, settings, containers, images } = running;
  const read = async (shell: ReadonlyMap<string, string>) => {
    const config = new ConfigFiles(hidingHolds(source));
    return { config, files: await readProjectFiles(config, location, { shell, isExcluded: isExcludedBy(settings) }) };
  };
  const written = await read(new Map());
  const { files, config } = written;
  const services = [...containersByService(containers)].map(([name, container]) =>
    runningService(files, declaredService(files, config, name, images.get(name) ?? null), container),
  );
  const shell = findShellVariables(files, config, services);
  const devices = await listDevices(host, files);
  const account = findAccountVariables({ ...location, contents: config, services, devices });
  const all = new Map([...account.values, ...shell]);
  // Without those variables, some paths were wrong, so the files and their gaps are collected again.
  return { ...(all.size === 0 ? written : await read(all)), variables: { all, shell }, gaps: [] };
}

/** A container does not show the folder that its volume is bound to. */
async function listDevices(host: ProductionHost, files: ProjectFiles): Promise<string[]> {
  const isAnyBound = [...volumeKeys(files).values()].some((key) => files.model.deviceOf(key) !== undefined);
  return isAnyBound ? parseVolumes(await host.ask('volumes')).map(({ Options }) => Options.device) : [];
}
