// @needs conda, root, sshd
/** Goes from two backups to a live recovery on another host, using only the interactive prompts. */
import { mkdirSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { z } from 'zod';
import { RunDocument } from '../../electron/contract/run.ts';
import { spawnInTerminal } from '../support/at-terminal.ts';
import { type CommandFolder, commandFolder } from '../support/command-folder.ts';
import { installPrograms, programFolder } from '../support/conda-programs.ts';
import { GITEA_ADDRESS, GiteaHost } from '../support/gitea-host.ts';
import { CAN_RUN_SSHD, type JumpedHost, type SshHost, SshLab } from '../support/ssh-host.ts';

const PREFIX = dirname(programFolder('gitea'));
const ATTACHMENT = 'The lamp is lit.';
const RESTORES = ['restore-db', 'restore-gitea', 'restore-settings'];
const OPERATOR = {
  point_of_no_return: Object.fromEntries(RESTORES.map((id) => [id, id])),
  confirmations: { notify: {} },
};

const keysOf = (...hosts: SshHost[]) => ({
  host_keys: Object.fromEntries(hosts.map((host) => [host.name, { fingerprint: host.fingerprint(), by: 'Kim' }])),
});

async function answerQuestions(cli: CommandFolder, home: string, { jump, host }: JumpedHost): Promise<void> {
  const env = { PATH: process.env['PATH'] ?? '', HOME: home };
  const kim = spawnInTerminal(['prove', 'nas', '--no-nightly', '--by', 'Kim', '--data-dir', cli.data], {
    cwd: cli.folder,
    env,
    patienceMs: 600_000,
  });
  const enter = async (...questions: string[]): Promise<void> => {
    for (const question of questions) await kim.at(question, '');
  };
  await enter('as a system, with checks', 'toggle a component', 'toggle a check', 'toggle a check', 'Enter to skip');
  await enter('System name [forge]', 'Output folder', 'RTO [', 'RPO');
  await kim.at('Target host', `root@${host.address}`);
  await kim.at('Jump host', `root@${jump.address}:${jump.port}`);
  await kim.at('Database name', 'gitea');
  await enter('Owner (default', 'Folder [/srv/gitea]', 'Owner (default', 'Folder [/srv/settings]', 'Owner (default');
  await kim.at('Service to stop', 'gitea');
  await kim.at('Health check', `${GITEA_ADDRESS}/api/v1/users/ada`);
  await kim.at('Expected text', '"login":"ada"');
  await enter('Contact to notify', 'Rehearse now', 'Press Enter to add forge:');
  await kim.at('Sign both files', 'y');
  const { status, shown } = await kim.end();
  expect(status, shown).toBe(0);
}

it.runIf(CAN_RUN_SSHD)(
  'recovers a destroyed Gitea live, despite a dropped connection and a changed host key',
  async () => {
    await installPrograms('gitea');
    const lab = new SshLab();
    const cli = commandFolder({ HOME: lab.home, PASS: 'a long passphrase of Kim' });
    onTestFinished(() => {
      lab.close();
      cli.remove();
    });
    const hosts = await lab.behindJumpHost();
    const { jump, host } = hosts;
    const gitea = new GiteaHost(lab, host);
    const address = await gitea.install(PREFIX, ATTACHMENT);
    // The large file makes extraction slow enough to drop the connection partway through.
    await gitea.sh('head -c 40M /dev/urandom > /srv/gitea/large; chown www-data: /srv/gitea/large');
    mkdirSync(join(cli.folder, 'nas'));
    await gitea.backUp(join(cli.folder, 'nas'), new Date().toISOString().slice(0, 10));
    await answerQuestions(cli, lab.home, hosts);
    await cli.run('people', 'enroll', 'Kim', '--role', 'operator', '--passphrase-env', 'PASS');

    const carry = async (words: string[], more: object = {}) => {
      const answers = cli.write('answers.json', JSON.stringify({ ...OPERATOR, ...more }));
      const said = await cli.run(...words, '--operator', 'Kim', '--answers', answers, '--json');
      expect(said.stdout, said.stderr).not.toBe('');
      return { ...z.object({ run: RunDocument }).parse(said.json()).run, said: said.stderr };
    };
    const live = (more?: object) => carry(['recover', 'forge-restore'], more);
    const expectBack = async ({ state, said }: Awaited<ReturnType<typeof carry>>): Promise<void> => {
      expect(state, said).toBe('succeeded');
      expect(await gitea.openAsAda(address)).toBe(ATTACHMENT);
    };

    await gitea.destroy();
    await expect(gitea.openAsAda(address)).rejects.toThrow('connect');
    await expectBack(await live(keysOf(jump, host)));

    await gitea.destroy();
    const cutOff = live();
    await Promise.race([
      cutOff,
      gitea.sh('until find /srv/gitea.blackstart-new_* -name large 2>/dev/null | grep -q .; do sleep 0.02; done'),
    ]);
    jump.dropConnections();
    const cut = await cutOff;
    expect(cut.said).toMatch(/restore-gitea +unknown/u);
    await expectBack(cut);

    await gitea.destroy();
    const former = keysOf(host);
    await host.rebuild();
    const waiting = await live(former);
    expect(waiting.said).toContain(host.fingerprint());
    expect(waiting.steps.filter(({ state }) => state === 'succeeded')).toEqual([]);
    await expectBack(await carry(['resume', waiting.id], keysOf(host)));
  },
  1_800_000,
);
