/** Services that systemd runs on a host. */
import type { SystemdServices } from '../../../contract/snapshot.ts';
import { onHost } from '../../rebuild/on-host.ts';
import type { SettingsOf } from '../../runbooks/system-file/platforms/platform-model.ts';
import { SYSTEMD_MODEL } from '../../runbooks/system-file/platforms/systemd-model.ts';
import { type KeyRequest, prepareReadOnlyKey } from '../../snapshots/sources/read-only-key.ts';
import { accessTo } from '../../snapshots/sources/source-request.ts';
import type { Platform } from '../platform.ts';
import { listUnitInstances } from './measure/services.ts';
import { SYSTEMD_PLANNING } from './planning.ts';
import { discoverServices } from './read/discover-services.ts';
import { subjectOfUnits, SYSTEMD_VERBS } from './read/subject.ts';
import { systemdSource } from './read/systemd-source.ts';
import { fullUnitName } from './read/units.ts';
import { ITEM_ID } from '../server/server-item.ts';
import { measureOnHost } from '../measure-on-host.ts';
import { SYSTEMD } from './rebuild/rebuild-services.ts';

export const SYSTEMD_PLATFORM: Platform<SettingsOf<'systemd'>, SystemdServices> = {
  ...onHost(SYSTEMD),
  model: SYSTEMD_MODEL,
  discovery: {
    noun: 'systemd service',
    onHost: {
      verbs: SYSTEMD_VERBS,
      find: discoverServices,
      items({ systemd, exclude = {} }, deployment) {
        const related = deployment?.workloads.map(({ name }) => name) ?? [];
        const units = [...systemd, ...related, ...Object.keys(exclude)].map(fullUnitName).map(ITEM_ID.unit);
        const databases = deployment?.data.filter(({ kind, file }) => kind === 'database' && file === undefined) ?? [];
        return [...units, ...databases.map(({ id }) => id)];
      },
    },
    isAlias: (name, { workloads }) => workloads.includes(fullUnitName(name)),
    merge(first, second) {
      const systemd = [...new Set([...first.systemd, ...second.systemd])];
      const paused = [...new Set([first, second].flatMap((settings) => settings.paused ?? []))];
      return { systemd, on: first.on, ...(paused.length > 0 && { paused }) };
    },
  },
  planning: SYSTEMD_PLANNING,
  measuring: measureOnHost<SettingsOf<'systemd'>>({
    access: accessTo,
    subject: ({ systemd }) => subjectOfUnits(systemd),
    instances: listUnitInstances,
    files: async (host, request) => (await import('./measure/files.ts')).measureFiles(host, request),
    databases: async (host) => (await import('./measure/databases.ts')).reachDatabases(host),
  }),
  hostAccess: accessTo,
  openSource: (folder, request) =>
    systemdSource(accessTo(folder, request), request.settings, request.measures ?? false),

  async prepareReadOnlyAccess(folder, request, signal) {
    const { system, settings } = request;
    const key: KeyRequest = {
      system,
      access: accessTo(folder, request),
      subject: subjectOfUnits(settings.systemd),
      read: (access) => systemdSource(access, settings, false).read(signal),
      scope: ({ images: programs, workloads }, asked) => ({
        paths: [...asked(['survey', 'ids', 'digest', 'program']), ...programs.flatMap(({ names }) => names)],
        images: [],
        units: [...workloads.map(({ name }) => name), ...asked(['unit', 'unit_text', 'server'])],
      }),
    };
    return prepareReadOnlyKey(key, signal);
  },

  claims: ({ runtime, data }) => [
    ...runtime.units.map(({ name, is_packaged }) => ({ name: `the unit ${name}`, isService: is_packaged })),
    ...data.filter(({ kind }) => kind === 'database').map(({ id }) => ({ name: id.replace(':', ' ') })),
  ],
};
