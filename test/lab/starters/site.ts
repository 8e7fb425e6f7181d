/** Somebody's server in the folder of one rehearsal: its files, its services, and a stand-in for systemctl. */
import { globSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { until } from '../daemon.ts';
import { runInLab } from '../lab-account.ts';
import { PG_BIN } from '../postgres-server.ts';
import type { RehearsalPlace } from '../rehearsal.ts';

const SYSTEMCTL = `#!/bin/sh
# A stand-in: a service is a script in the folder above.
site=$(dirname "$(dirname "$0")")
case $1 in
  start) exec env -i PATH="$PATH" /sbin/start-stop-daemon --start --background --make-pidfile --pidfile "$site/$2.pid" --chdir "$site" --startas /bin/sh -- "$site/$2.service" ;;
  stop) exec /sbin/start-stop-daemon --stop --oknodo --retry 60 --remove-pidfile --pidfile "$site/$2.pid" ;;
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

  /** @param probe succeeds when the service is up */
  async serve(name: string, command: string, probe: string): Promise<void> {
    this.write('bin/systemctl', SYSTEMCTL);
    this.write(`${name}.service`, `exec ${command} >> ${name}.log 2>&1\n`);
    this.sh(`chmod +x bin/systemctl; systemctl start ${name}`);
    await until(`${name} answers`, () => this.sh(`${probe} > /dev/null; echo up`) === 'up', 90_000);
  }

  stopServices(): void {
    for (const file of globSync(this.path('*.service'))) this.sh(`systemctl stop ${basename(file, '.service')}`);
  }
}
