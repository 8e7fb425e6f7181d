/** The steps that merge a whole server into a new one. `merge-functions.sh` has their commands. */
import { scriptFile } from '../../../base/shell/script-file.ts';
import { releaseScriptPath } from '../rebuild/releases.ts';
import { serverOf } from '../rebuild/server-snapshot.ts';
import { describeRelease } from '../../../runbooks/system-file/platforms/server-model.ts';
import { ADDRESSES } from '../../../script-writer/old-addresses.ts';
import { askForAddress } from '../../../script-writer/host-steps.ts';
import type { StepList } from '../../../script-writer/printed-step.ts';
import type { Rebuild } from '../../../script-writer/recorder.ts';
import { ARGUMENTS, quoteAll, variable } from '../../../script-writer/shell-syntax.ts';
import { SystemdSteps } from '../../systemd/script/steps.ts';
import { addMergeFiles, serverScripts, startScript } from './scripts.ts';

const MERGE_FUNCTIONS = scriptFile(new URL('./merge-functions.sh', import.meta.url));

export class ServerSteps extends SystemdSteps {
  constructor(rebuild: Rebuild) {
    super(rebuild, serverScripts(rebuild), { software: '', notes: [] });
    const line = quoteAll(this.on(ARGUMENTS));
    rebuild.procedure.include(MERGE_FUNCTIONS);
    rebuild.procedure.define('on_server', () => [line]);
    addMergeFiles(rebuild);
  }

  override check(list: StepList): void {
    const release = describeRelease(serverOf(this.rebuild.snapshot).release);
    list.say(`You need a newly installed server with ${release}. It needs no other packages, and no internet.`);
    list.run('require_key_login', this.script('check.sh', this.scripts.check), this.addresses());
    askForAddress(list);
  }

  override load(list: StepList): void {
    list.say('An account gets another id if its own is taken. If both servers have a package, the newer one stays.');
    list.run(this.script('pause.sh', this.scripts.accounts), 'merge_software');
  }

  override install(list: StepList): void {
    list.say(
      'The server undoes the firewall and the SSH policy unless a new login succeeds within 45 seconds. Replaced files are kept in /var/lib/blackstart-kept.',
    );
    list.run(this.addresses(), 'merge_settings');
  }

  override start(list: StepList): void {
    const { procedure } = this.rebuild;
    const print = procedure.secretFile('start.sh', (open) => startScript(this.rebuild, this.scripts, open));
    list.say('Jobs, tunnels and outgoing mail stay paused.');
    const start = procedure.line({ pipe: [print, this.on('sh', '-s', variable(ADDRESSES))] });
    list.run(this.addresses(), 'complete_data', start, 'start_user_units');
  }

  /** Only the script knows whether the incident is an attack. The operator's login is released last. */
  override releases(): { name: string; line: string }[] {
    const line = quoteAll(this.on('sh', releaseScriptPath('passwords-and-keys')));
    return super.releases().toSpliced(-1, 0, { name: 'the passwords and SSH keys that an attack has locked', line });
  }
}
