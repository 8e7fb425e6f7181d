/** A simulated server in a rehearsal's folder, with its files, its services and a systemctl stub. */
import { globSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { until } from '../daemon.ts';
import { runInLab } from '../lab-account.ts';
import { PG_BIN } from '../postgres-server.ts';
import type { RehearsalPlace } from '../rehearsal.ts';

const SYSTEMCTL = `#!/bin/sh
# A stand-in: a service is a script in the folder above. It refuses a start that would wait for the unit.
site=$(dirname "$(dirname "$0")")
case "$1 $2" in
  'start --no-block') exec env -i PATH="$PATH" /sbin/start-stop-daemon --start --background --make-pidfile --pidfile "$site/$3.pid" --chdir "$site" --startas /bin/sh -- "$site/$3.service" ;;
  'stop --no-block') exec /sbin/start-stop-daemon --stop --oknodo --retry 60 --remove-pidfile --pidfile "$site/$3.pid" ;;
  'show --property=ActiveState') if /sbin/start-stop-daemon --status --pidfile "$site/$4.pid"; then echo active; else echo inactive; fi ;;
  *) exit 64 ;;
esac
`;

export class Site {
  readonly place: RehearsalPlace;
  readonly env: Record<string, string>;

  constructor(place: RehearsalPlace) {
    this.place = place;
    const units = ['starter-programs/usr/bin', 'n8n/bin'].map((folder) => join(place.state, folder));
    this.env = { PATH: [this.path('bin'), ...units, PG_BIN, '/usr/bin', '/bin'].join(':'), HOME: this.path('home') };
  }

  path(name: string): string {
    return join(this.place.folder, name);
  }

  sh(script: string, input = ''): string {
    const options = { env: { ...this.env, LANG: 'C.UTF-8' }, cwd: this.place.folder, input };
    return runInLab(['bash', '--norc', '-euo', 'pipefail', '-c', script], options).trim();
  }

  write(name: string, text: string): void {
    this.sh(`mkdir -p '${dirname(name)}'; cat > '${name}'`, text);
  }

  addFailingStandIn(program: string): void {
    this.write(`bin/${program}`, '#!/bin/sh\nexit 64\n');
    this.sh(`chmod +x bin/${program}`);
  }

  /** @param probe shell command that succeeds once the service is up */
  async serve(name: string, command: string, probe: string): Promise<void> {
    this.write('bin/systemctl', SYSTEMCTL);
    this.write(`${name}.service`, `exec ${command} >> ${name}.log 2>&1\n`);
    this.sh(`chmod +x bin/systemctl; systemctl start --no-block ${name}`);
    await until(`${name} answers`, () => this.sh(`${probe} > /dev/null; echo up`) === 'up', 90_000);
  }

  stopServices(): void {
    for (const file of globSync(this.path('*.service')))
      this.sh(`systemctl stop --no-block ${basename(file, '.service')}`);
  }
}
