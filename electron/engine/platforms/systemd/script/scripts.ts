/** What the kit's scripts do for systemd services. */
import { systemdTarget } from '../steps/systemd-target.ts';
import { dataFolders } from '../../../rebuild/host-facts.ts';
import { SYSTEMD } from '../rebuild/tasks.ts';
import { releasedUnits, servicesOf, unitsOf } from '../rebuild/units.ts';
import type { ConfigFile } from '../../../snapshots/store/source.ts';
import type { Rebuild } from '../../../script-writer/recorder.ts';
import { failWith, quoteAll } from '../../../script-writer/shell-syntax.ts';
import { demand, NOT_ROOT, refuse } from '../../../script-writer/check-script.ts';
import type { ScriptParts } from '../../../script-writer/host-scripts.ts';
import { isPackageName } from '../../../snapshots/store/packages.ts';
import { runtimeFacts } from '../../../runbooks/system-file/platforms/models.ts';

export function systemdScripts(rebuild: Rebuild): ScriptParts {
  return {
    platform: SYSTEMD,
    target: systemdTarget,
    softwareTests: () => softwareTests(rebuild),
    finishInstall: (files) => ownersByName(rebuild, files),
    verifyRunning: async () => verifyUnits(rebuild),
  };
}

function softwareTests({ snapshot }: Rebuild): string[] {
  const runtime = servicesOf(snapshot);
  const packages = runtime.packages.map(({ name }) => name).filter(isPackageName);
  return [
    NOT_ROOT,
    demand('^systemd ', 'The server does not run systemd.'),
    ...packages.map((name) =>
      demand(`^package ${name.replace(/[.+]/gu, '[$&]')} `, `The package ${name} is not installed.`),
    ),
    refuse('^(uninitialised|silent) ', 'The database server does not answer. Create its cluster, and start it.'),
    ...unitsOf(snapshot).flatMap(({ name, is_packaged: isPackaged }, index) =>
      isPackaged ? [] : refuse(`^unit ${index} loaded`, `The unit ${name} exists. Use an empty server.`),
    ),
  ];
}

function verifyUnits({ snapshot, settings }: Rebuild): string[] {
  return releasedUnits(unitsOf(snapshot), settings)
    .filter((unit) => unit.is_running)
    .map(
      ({ name }) =>
        `${quoteAll(['systemctl', 'is-active', '--quiet', '--', name])} || ${failWith(`${name} is not active. Check its log with journalctl.`)}`,
    );
}

/** An account gets another id if its old one is taken, and the archive has the old ids. */
function ownersByName({ snapshot }: Rebuild, files: readonly ConfigFile[]): string[] {
  const { accounts = [], groups = [] } = runtimeFacts(snapshot);
  const folders = dataFolders(snapshot).flatMap(({ name, owner }) => (owner === null ? [] : { path: name, ...owner }));
  return [...files, ...folders].flatMap(({ path, uid, gid }) => {
    const user = accounts.find((entry) => entry.uid === uid)?.name;
    const group = groups.find((entry) => entry.gid === gid)?.name;
    return (user ?? group) === undefined ? [] : quoteAll(['chown', '-h', '--', `${user ?? uid}:${group ?? gid}`, path]);
  });
}
