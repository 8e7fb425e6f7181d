// @needs hosts, postgres, docker
/** Production's database has an extension that the laptop lacks. The tests run in order. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { listFiles } from '../../electron/engine/base/files/file-access.ts';
import { type LaptopEngine, startLaptopEngine } from '../support/containers/laptop-engine.ts';
import { FIRST_START_MS, type HostLab, startHostLab } from '../support/hosts/host-lab.ts';
import type { Host } from '../support/hosts/host.ts';
import { type Laptop, laptopFor, troubleOf } from '../support/hosts/laptop.ts';
import { inService } from '../support/hosts/projects/project.ts';
import { installShop } from '../support/hosts/projects/shop.ts';
import { pathWithCompose } from '../support/hosts/roots.ts';
import { isLongRun } from '../support/property-seed.ts';
import { useCheapScryptStandIn } from '../support/scrypt.ts';

useCheapScryptStandIn();

const EMBEDDINGS = `CREATE EXTENSION embedding; CREATE TABLE photos (id int, meaning embedding);
  INSERT INTO photos VALUES (1, '{1,2}'), (2, '{3,4}')`;
const NAMED = "Tested in production's image postgres:15.";

describe("a dump that needs production's image", { timeout: 600_000 }, () => {
  let lab: HostLab;
  let engine: LaptopEngine;
  let laptop: Laptop;
  let old: Host;
  let dump: string;

  beforeAll(async () => {
    [lab, engine] = await Promise.all([startHostLab(), startLaptopEngine()]);
    laptop = laptopFor(lab, 'shop', { ...engine.env, PATH: `${engine.bin}:${await pathWithCompose()}` });
    old = await lab.startHost({ engine: 'docker' });
    const shop = await installShop(lab, old, 'postgres-custom');
    await old.run(`${inService(old, 'shop', 'db')} psql -U shop -c "${EMBEDDINGS}"`);
    dump = (await shop.backUp(laptop.nas)).database;
    await old.startDaemon('saves', "docker events --filter event=save --format '{{.ID}}'");
  }, FIRST_START_MS);

  afterEach(() => expect(engine.contents()).toBe(''));

  afterAll(async () => {
    await Promise.all([lab.close(), engine.stop()]);
    laptop.remove();
  });

  it('is verified by system add, which copies the image once', async () => {
    const added = await laptop.add(old, '--no-rehearse');
    expect(await laptop.status(), added.stdout + added.stderr).toMatchObject({
      verdict: 'not-rehearsed',
      prerequisites: { backups: { state: 'ok' }, images: { state: 'ok' } },
    });
    const copies = await old.run(`grep -c "$(docker inspect --format '{{.Id}}' postgres:15)" /var/log/saves.log`);
    expect(copies.trim()).toBe('1');
    expect(readdirSync(join(laptop.data, 'snapshots', 'incoming'))).toEqual([]);
  });

  it.runIf(isLongRun)('is verified and rehearsed by the nightly run', async () => {
    const { stdout, stderr } = await laptop.run('prove', '--all');
    expect(await laptop.status(), stdout + stderr).toMatchObject({ verdict: 'ready' });
  });

  it('is verified from the snapshot after production is lost', async () => {
    await old.destroy();
    const { status, stdout } = await laptop.run('prove', dump);
    expect(stdout.replace(/\s+/gu, ' ')).toContain(NAMED);
    expect(status).toBe(0);
  });

  it.runIf(isLongRun)('is staged in the image by a rebuild', async () => {
    const target = await lab.startHost({ engine: 'docker' });
    const run = await laptop.rebuildOn(target);
    expect(run.state, troubleOf(run)).toBe('succeeded');
    const outputs = listFiles(laptop.data).filter(({ path, size }) => size < 20_000 && !path.includes('/snapshots/'));
    const staging = outputs
      .map(({ path }) => readFileSync(path, 'utf8'))
      .filter((text) => text.includes('Read in full from'));
    expect(staging.join('\n')).toContain(NAMED);
    const photos = await target.run(
      `${inService(target, 'shop', 'db')} psql -U shop -Atc 'SELECT count(*) FROM photos'`,
    );
    expect(photos.trim()).toBe('2');
  });
});
