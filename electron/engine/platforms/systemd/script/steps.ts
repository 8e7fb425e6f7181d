/** The printed steps that rebuild systemd services on a new server. */
import type { SystemdServices } from '../../../../contract/snapshot.ts';
import { joinWithAnd } from '../../../../contract/wording.ts';
import { dataFolders } from '../../../rebuild/host-facts.ts';
import { contains } from '../../../runbooks/system-file/rebuild/data-of-target.ts';
import { printBlob } from '../../../script-writer/print-blob.ts';
import { installCommand, isPackageName } from '../../../snapshots/store/packages.ts';
import type { Rebuild } from '../../../script-writer/recorder.ts';
import { ARGUMENTS, quoteAll, shellScript } from '../../../script-writer/shell-syntax.ts';
import type { StepList } from '../../../script-writer/printed-step.ts';
import { HostSteps, type HostTexts } from '../../../script-writer/host-steps.ts';
import { systemdScripts } from './scripts.ts';
import { servicesOf, unitsOf } from '../rebuild/units.ts';

function textsOf({ packages, package_manager, other_packages }: SystemdServices): HostTexts {
  const optional = other_packages.filter(isPackageName);
  const install = installCommand(package_manager ?? '', packages);
  return {
    software: packages.length === 0 ? 'systemd' : `systemd, with the packages from “${install}”`,
    notes: optional.length === 0 ? [] : [`The services may also call these packages: ${optional.join(', ')}.`],
  };
}

export class SystemdSteps extends HostSteps {
  constructor(rebuild: Rebuild, parts = systemdScripts(rebuild), texts = textsOf(servicesOf(rebuild.snapshot))) {
    super(rebuild, parts, texts);
  }

  load(list: StepList): void {
    const { procedure, snapshot } = this.rebuild;
    const { images } = procedure.facts.store;
    const extract = this.on('tar', '-xpf', '-', '-C', '/', '--no-wildcards', '--no-unquote', ARGUMENTS, '--');
    const paths = snapshot.images.flatMap(({ names }) => names.slice(0, 1));
    list.say('An account gets another id if its own is taken.');
    list.run(this.script('accounts.sh', this.scripts.accounts));
    if (paths.length === 0) return;
    list.say(`install_programs extracts ${joinWithAnd(paths)} from the kit with tar.`);
    const lines = (): string[] =>
      snapshot.images.flatMap(({ id, names: [path = ''] }) =>
        images
          .archiveParts(snapshot, [{ id, tags: [] }])
          .blobs.slice(-1)
          .map(({ digest }) => `${printBlob(this.rebuild, digest)} | ${quoteAll([...extract, `.${path}`])}`),
      );
    list.run(this.keep('keep-programs.sh', 'systemd-keep-programs'), procedure.define('install_programs', lines));
  }

  /** A restore replaces a folder entirely, including what was installed in it. The backup's version of a file stays. */
  override start(list: StepList): void {
    const { snapshot } = this.rebuild;
    const isInData = (path = ''): boolean => dataFolders(snapshot).some(({ name }) => contains({ path: name }, path));
    const hasPrograms = snapshot.images.some(({ names }) => isInData(names[0]));
    const hasSettings = snapshot.files.some(({ kind, path }) => kind !== 'folder' && isInData(path));
    if (hasPrograms || hasSettings)
      list.say('Programs and settings that the backup of their folder lacks are put back first.');
    if (hasPrograms) list.run('install_programs --skip-old-files');
    if (hasSettings) this.config(list, '--skip-old-files');
    super.start(list);
  }

  protected statusLine(): string {
    const units = unitsOf(this.rebuild.snapshot).map(({ name }) => name);
    const command = ['systemctl', 'show', '--property=Id,ActiveState,NRestarts', '--', ...units];
    return this.script('status.sh', () => shellScript([quoteAll(command)]));
  }

  startDatabase(list: StepList): void {
    list.run(this.script('start-database.sh', this.scripts.startDatabase));
  }
}
