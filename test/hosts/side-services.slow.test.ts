// @needs hosts, docker
/** A project whose services are unusual: a failed dependency, replicas, a rare health check, no shell, a tunnel and a closed port. */
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { FIRST_START_MS, startHostLab } from '../support/hosts/host-lab.ts';
import { loadImage } from '../support/hosts/images.ts';
import { laptopFor, troubleOf } from '../support/hosts/laptop.ts';
import { tarOfVolume } from '../support/hosts/projects/project.ts';
import { pathWithCompose } from '../support/hosts/roots.ts';
import { useCheapScryptStandIn } from '../support/scrypt.ts';

useCheapScryptStandIn();

/** The scanner is only healthy with a file that somebody has created in its container. */
const COMPOSE = `x-small: &small { image: 'busybox:1', stop_signal: SIGKILL }
services:
  web:
    <<: *small
    image: bare:1
    user: '1200'
    command: [httpd, -f, -p, '8080', -h, /www]
    ports: ['8080:8080']
    volumes: [site:/www]
    healthcheck: { test: [CMD, ls, /www], interval: 1h }
    depends_on: { scanner: { condition: service_healthy } }
  scanner:
    <<: *small
    command: httpd -f -p 3310
    healthcheck: { test: cat /dev/shm/signatures, interval: 1s, retries: 2 }
  render: { <<: *small, command: httpd -f -p 7000, deploy: { replicas: 2 } }
  resize: { <<: *small, command: httpd -f -p 7000 }
  tunnel: { <<: *small, image: 'cloudflared:1', command: httpd -f -p 2000 }
volumes: { site: {} }
`;

it(
  'starts the application without its failed dependency, and hands the differences over',
  { timeout: FIRST_START_MS },
  async () => {
    const lab = await startHostLab();
    onTestFinished(() => lab.close());
    const laptop = laptopFor(lab, 'gallery', { PATH: await pathWithCompose() });
    onTestFinished(laptop.remove);
    const old = await lab.startHost({ engine: 'docker' });
    await loadImage(old, 'busybox');
    await old.write('/srv/gallery/compose.yaml', COMPOSE);
    await old.run(`cd /srv/gallery
    docker run --name bare busybox:1 sh -c 'mkdir /www; echo "<title>Gallery</title>" >/www/index.html; chown -R 1200 /www
      rm -f /bin/sh /bin/ash /bin/bash'
    docker commit bare bare:1; docker rm bare; docker tag busybox:1 cloudflared:1
    iptables -I DOCKER-USER -i eth0 -p tcp --dport 8080 -j DROP
    docker compose up --detach scanner; docker exec gallery-scanner-1 touch /dev/shm/signatures
    until docker ps | grep -F '(healthy)'; do sleep 0.5; done
    docker compose up --detach --scale resize=3`);
    mkdirSync(laptop.nas);
    await old.run(tarOfVolume(old, 'gallery_site'), { outputFile: join(laptop.nas, 'site-1.tar.gz') });
    await laptop.add(old, '--no-rehearse');
    await old.destroy();

    const target = await lab.startHost({ engine: 'docker' });
    const run = await laptop.rebuildOn(target);
    expect(run.state, troubleOf(run)).toBe('succeeded');
    const { comparison } = run.rebuild ?? {};
    expect(comparison?.rows.filter(({ result }) => result !== 'matches')).toMatchObject([
      { item: 'Service scanner', found: expect.stringMatching(/^Unhealthy: .*signatures/u) },
      { item: 'Replicas of resize', production: '3', found: '1' },
      { item: 'Port 8080 from this laptop', production: 'Closed', found: expect.stringMatching(/^Open.*firewall/u) },
      { item: 'Service tunnel', found: 'Paused' },
    ]);
    expect(comparison?.rows).toContainEqual(expect.objectContaining({ item: 'Service web', found: 'Healthy' }));
    expect(comparison?.rows).toContainEqual(expect.objectContaining({ part: 'sites', found: '200, “Gallery”' }));
    expect(await target.run('docker ps')).toContain('gallery-tunnel-1');
    const { stdout: remaining } = await laptop.run('normal');
    expect(remaining).toMatch(/✓ Release tunnel/u);
    expect(remaining).toMatch(/○ Review the findings\s+3 open findings \(Service scanner/u);
    expect(await laptop.status()).toMatchObject({ verdict: 'not-ready' });
  },
);
