/** The printed steps of a whole server. They unpack its software and settings, but only Blackstart can merge them. */
import { releasedUnits, unitsOf } from '../../../../platforms/systemd/rebuild/units.ts';
import { kitSnapshotPath } from '../../../../runbooks/kit/kit-layout.ts';
import { runtimeFacts } from '../../../../runbooks/system-file/platforms/models.ts';
import { listStoredLayers } from '../../../../snapshots/store/layer-images.ts';
import { blobName } from '../../../../snapshots/store/oci.ts';
import { SEALED_FILES } from '../../../../snapshots/store/paths.ts';
import { ADDRESS } from '../../health-check.ts';
import { type HostTexts, IMAGES } from '../../host-steps.ts';
import { NoPrintedCommand, type StepList } from '../../printed-step.ts';
import { decrypt } from '../../procedure.ts';
import type { Rebuild } from '../../recorder.ts';
import { KIT, quoteAll, shellScript, variable } from '../../shell-syntax.ts';
import { systemdScripts } from '../systemd/scripts.ts';
import { SystemdSteps } from '../systemd/steps.ts';
import { describeRelease } from '../../../../runbooks/system-file/platforms/server/model.ts';
import { serverOf } from '../../../../platforms/server/rebuild/target.ts';

/** It is on the new server, so no decrypted setting reaches the operator's disk. */
const FOLDER = '/root/production';
const TAR_OPTIONS = [
  '--numeric-owner',
  '--acls',
  '--xattrs',
  '--xattrs-include=*',
  '--keep-directory-symlink',
  '--warning=no-timestamp',
];

/** Every step that would print one of these is overridden. */
const NO_TEXTS: HostTexts = {
  software: '',
  notes: [],
  lastInstallScript: '',
  installOutput: [],
  startCommand: '',
  startOutput: [],
};

const MERGE = [
  "Only Blackstart can merge production's accounts, packages and settings into the new server.",
  `To do it manually, create the accounts in ${FOLDER}/etc/passwd and group with the same ids.`,
  'Install the packages in layers.txt with apt, which needs a package repository.',
  `Then copy the settings and state of each service from ${FOLDER}, and delete that folder when the recovery is complete.`,
  'Keep a second SSH session open while you change the firewall or sshd.',
  'Nothing is paused for you: keep cron jobs, timers, outgoing mail and VPNs off until users are on the new site.',
].join(' ');

function formatLayers({ procedure, snapshot }: Rebuild): string {
  const versions = new Map(runtimeFacts(snapshot).storedPackages?.map(({ name, version }) => [name, version]));
  const lines = listStoredLayers(procedure.facts.store.images, snapshot).map(({ kind, name, blob }) =>
    [kind, blobName(blob.digest), name, versions.get(name) ?? ''].join(' ').trim(),
  );
  return lines.map((line) => `${line.replace(/\p{C}/gu, '?')}\n`).join('');
}

export class ServerSteps extends SystemdSteps {
  readonly loadTitle = 'Unpack the packages and settings';

  constructor(rebuild: Rebuild) {
    super(rebuild, systemdScripts(rebuild), NO_TEXTS);
  }

  override check(list: StepList): void {
    const { procedure, snapshot } = this.rebuild;
    const release = describeRelease(serverOf(snapshot).release);
    list.say(`You need an empty server with ${release}. Without Blackstart, it also needs a package repository.`);
    const commands = [
      ['grep', 'PRETTY', '/etc/os-release'],
      ['dpkg', '--print-architecture'],
      ['df', '-h'],
    ];
    list.run(...commands.map((command) => procedure.line(this.on(...command))));
    list.expect(`${release}, with room for the data and for two copies of the software.`);
    list.ask(ADDRESS, 'the IP address at which users will reach the new server', '203.0.113.20');
  }

  override load(list: StepList): void {
    const { procedure, snapshot } = this.rebuild;
    const layers = procedure.file('layers.txt', () => formatLayers(this.rebuild));
    const layer = `${IMAGES}/${variable('blob')}`;
    const print = procedure.define('print_layers', () => [
      'while read -r kind blob _; do',
      `  if [ "$kind" = package ]; then ${quoteAll(['cat', layer])}; else ${quoteAll(decrypt(layer))}; fi`,
      `done < ${quoteAll([layers])}`,
      quoteAll(decrypt(`${KIT}/${kitSnapshotPath(snapshot.system, snapshot.id)}/${SEALED_FILES.files}`)),
    ]);
    const create = quoteAll(this.on('install', '-d', '-m', '700', FOLDER));
    const extract = quoteAll(this.on('tar', '-x', '-p', '-i', '-f', '-', ...TAR_OPTIONS, '-C', FOLDER));
    list.say(
      `"$R"/layers.txt lists the layers in the kit: a tar archive for each package, and encrypted ones for the settings. unpack_server decrypts them with age, and extracts all of them with tar -i into ${FOLDER} on the new server. It installs nothing.`,
    );
    list.run(
      procedure.define('unpack_server', () => ['set -o pipefail', create, `${print} | ${extract}`, 'echo Unpacked.']),
    );
    list.expect('The last line is “Unpacked.”');
  }

  override install(): void {
    throw new NoPrintedCommand(MERGE);
  }

  override start(list: StepList): void {
    const { snapshot, settings } = this.rebuild;
    const units = releasedUnits(unitsOf(snapshot), settings).filter(({ is_running }) => is_running);
    const lines = units.map(({ name }) => quoteAll(['systemctl', 'restart', '--', name]));
    list.say(
      'The script restarts the services that ran in production, so block outgoing mail first. To start them at boot, enable them with systemctl.',
    );
    list.run(this.script('start.sh', () => shellScript(['systemctl daemon-reload', ...lines])));
  }

  /** The release scripts only exist after a merge by Blackstart. */
  override releases(): [] {
    return [];
  }
}
