// @needs hosts
/** A Docker server that Blackstart never saw comes back from its restic repository. */
import { expect, it } from 'vitest';
import { FIRST_START_MS } from '../support/hosts/host-lab.ts';
import { loadImage } from '../support/hosts/images.ts';
import { REPOSITORY, startLostServerLab } from '../support/hosts/lost-server.ts';
import { runProgram } from '../support/hosts/shell.ts';
import { useCheapScryptStandIn } from '../support/scrypt.ts';

useCheapScryptStandIn();

const PROJECT = `services:
  web:
    image: busybox:1
    command: [httpd, -f, -p, '8080', -h, /pages]
    ports: ['8080:8080']
    volumes: ['pages:/pages']
    stop_signal: SIGKILL
volumes: { pages: {} }
`;
const SETUP = `cd /srv/board; docker compose up -d
echo 'Training is on Friday.' >/var/lib/docker/volumes/board_pages/_data/index.html
export RESTIC_REPOSITORY=${REPOSITORY.path} RESTIC_PASSWORD=${REPOSITORY.passphrase}; restic init
restic backup --compression off --no-cache / --exclude={/proc,/sys,/dev,/run,/tmp,/mnt,/usr/share/doc,/usr/share/locale,merged}`;

it('is rehearsed, and rebuilt with its image and its volume', { timeout: FIRST_START_MS }, async () => {
  const { lab, loseAndAdd, recover } = await startLostServerLab();
  const old = await lab.startHost({ name: 'hall', systemd: 'bare', engine: 'docker', packages: ['restic'] });
  await loadImage(old, 'busybox');
  await old.write('/srv/board/compose.yaml', PROJECT);
  await old.run(SETUP);

  const added = await loseAndAdd(old);
  expect(added.match(/full rehearsal on this laptop/gu), added).toHaveLength(2);

  const fresh = await recover();
  expect(await runProgram(['curl', '-fsS', '--noproxy', '*', `http://${fresh.address}:8080/`])).toBe(
    'Training is on Friday.\n',
  );
  expect(await fresh.run('ls /usr/local/sbin')).not.toContain('start-docker');
});
