// @needs hosts, postgres, mariadb, docker
/** Adds real applications without YAML, destroys their host and registry, and rebuilds them on an empty host. */
import { expect, it, onTestFinished } from 'vitest';
import { FIRST_START_MS, startHostLab } from '../support/hosts/host-lab.ts';
import { laptopFor, troubleOf } from '../support/hosts/laptop.ts';
import { GITEA, installGitea } from '../support/hosts/projects/gitea.ts';
import { ATTACHMENT } from '../support/hosts/projects/project.ts';
import { installWordPress, WORDPRESS } from '../support/hosts/projects/wordpress.ts';
import { startRegistry } from '../support/hosts/registry.ts';
import { pathWithCompose } from '../support/hosts/roots.ts';
import { filesWith } from '../support/secret-traces.ts';
import { isLongRun } from '../support/property-seed.ts';
import { expectMatch } from '../support/hosts/expect-match.ts';
import { comparerOf } from '../support/hosts/compare-again.ts';
import { expectEachLossNamed, tuneGitea } from '../support/hosts/spoil-gitea.ts';
import { useCheapScryptStandIn } from '../support/scrypt.ts';

useCheapScryptStandIn();

const CONTAINERD = { debian: 13, daemon: { features: { 'containerd-snapshotter': true } } } as const;

// Each project has an image that was built on its host, and each moves to another Docker version and image store.
const LOSSES = [
  { name: 'gitea', install: installGitea, from: {}, to: CONTAINERD, secret: GITEA.secretKey },
  { name: 'blog', install: installWordPress, from: CONTAINERD, to: { debian: 13 }, secret: WORDPRESS.databasePassword },
] as const;

it.each(isLongRun ? LOSSES : LOSSES.slice(0, 1))(
  '$name is rebuilt after its host and registry are lost',
  { timeout: FIRST_START_MS },
  async (row) => {
    const lab = await startHostLab();
    onTestFinished(() => lab.close());
    const laptop = laptopFor(lab, row.name, { PATH: await pathWithCompose() });
    onTestFinished(laptop.remove);
    const [old, registry] = await Promise.all([lab.startHost({ engine: 'docker', ...row.from }), startRegistry(lab)]);
    const project = await row.install(lab, old, registry);
    if (row.name === 'gitea') await tuneGitea(old);
    await project.backUp(laptop.nas);
    const backups = laptop.backupDigests();
    const mails = lab.mail.messages.length;

    // By default, whole-server and behind-login rehearse Gitea.
    const added = await laptop.add(old, ...(isLongRun ? [] : ['--no-rehearse']));
    const verdict = isLongRun ? 'ready' : 'not-rehearsed';
    expect(await laptop.status(), added.stdout + added.stderr).toMatchObject({ verdict });
    await Promise.all([old.destroy(), registry.host.destroy()]);

    const empty = await lab.startHost({ engine: 'docker', ...row.to });
    const run = await laptop.rebuildOn(empty);
    expect(run.state, troubleOf(run)).toBe('succeeded');
    expectMatch(run);
    expect(lab.mail.messages).toHaveLength(mails);
    expect(await project.logInAndOpenAttachment(empty.address)).toBe(ATTACHMENT);
    expect(laptop.backupDigests()).toEqual(backups);
    expect(filesWith(laptop.data, row.secret)).toEqual([]);
    if (row.name === 'gitea') await expectEachLossNamed(empty, await comparerOf(lab, empty, laptop.data, run));
  },
);
