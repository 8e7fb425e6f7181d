/** What the office's administrator does with the command line, and what must be true afterwards. */
import { join } from 'node:path';
import { expect } from 'vitest';
import { z } from 'zod';
import { SystemRow } from '../../../electron/contract/home.ts';
import { spawnInTerminal } from '../at-terminal.ts';
import { type CommandFolder, commandFolder } from '../command-folder.ts';
import { type HostLab, startHostLab } from './host-lab.ts';
import type { Host } from './host.ts';
import { ENROLL, OPERATOR_ENV, PASSPHRASE, UNLOCK } from './operator.ts';
import { HOST_WITHOUT_SYSTEMD, type Office, type OfficeVariant, startOffice, visitOffice } from './projects/office.ts';
import { INTRANET_PAGE } from './projects/office/applications.ts';
import { ATTACHMENT } from './projects/project.ts';
import { recoverAll } from './recover-all.ts';
import { pathWithCompose } from './roots.ts';

/** The laptop has no keyring, and nothing tells it the repository's password. Any other question fails the test. */
const ANSWERS: Readonly<Record<string, string>> = {
  'Press Enter to add': '',
  'New passphrase for': PASSPHRASE,
  'Confirm new passphrase': PASSPHRASE,
  'Credential file passphrase': PASSPHRASE,
};
const ENDED = 'The command has ended.';
const ANNOUNCE_END = `"$@"; status=$?; echo '${ENDED}'; exit $status`;

const repositoryOf = (lab: HostLab): string => join(lab.folder, 'nas', 'restic');

export class OfficeAdmin {
  readonly lab: HostLab;
  readonly office: Office;
  readonly cli: CommandFolder;
  readonly #env: Record<string, string>;
  #enrolled: Promise<unknown> | undefined;

  static async start(variant: OfficeVariant): Promise<OfficeAdmin> {
    const lab = await startHostLab();
    try {
      const options = variant === 'nginx' ? undefined : HOST_WITHOUT_SYSTEMD;
      return new OfficeAdmin(lab, await startOffice(lab, repositoryOf(lab), variant, options), await pathWithCompose());
    } catch (error) {
      await lab.close();
      throw error;
    }
  }

  constructor(lab: HostLab, office: Office, path: string) {
    this.lab = lab;
    this.office = office;
    this.#env = { ...lab.env, ...OPERATOR_ENV, PATH: path };
    this.cli = commandFolder(this.#env);
  }

  /** Runs a command that must succeed, and returns its JSON output. */
  async run(...args: string[]): Promise<unknown> {
    const result = await this.cli.run(...args, '--json', ...UNLOCK);
    expect(result.status, result.stderr + result.stdout).toBe(0);
    return result.json();
  }

  /** Adds a server with one command in a terminal, and at most three answers. Returns what the terminal showed. */
  async add({ url }: Host, ...options: string[]): Promise<string> {
    // Without --no-nightly, the confirmation would install a scheduled job on this machine.
    const args = ['system', 'add', '--all', '--from', url, '--backups', repositoryOf(this.lab), '--no-nightly'];
    const terminal = spawnInTerminal([...args, ...options, '--data-dir', this.cli.data], {
      env: this.#env,
      cwd: this.cli.folder,
      patienceMs: 900_000,
      as: (command) => ['sh', '-c', ANNOUNCE_END, 'sh', ...command],
    });
    const asked: string[] = [];
    for (;;) {
      const question = await terminal.atAny([...Object.keys(ANSWERS), ENDED]);
      if (question === ENDED) break;
      asked.push(question);
      expect(asked.length, asked.join('\n')).toBeLessThanOrEqual(3);
      terminal.press(`${ANSWERS[question]}\r`);
    }
    return (await terminal.end()).shown;
  }

  async systems(): Promise<SystemRow[]> {
    const listed = await this.cli.run('system', 'list', '--json');
    return z.object({ systems: z.array(SystemRow) }).parse(listed.json()).systems;
  }

  /** The proxy, the database, three applications, and the jobs of each host. */
  get #count(): number {
    return this.office.database === this.office.server ? 6 : 7;
  }

  /** Asserts that all systems were added and are Ready, and returns them. */
  async expectReady(output = ''): Promise<SystemRow[]> {
    const systems = await this.systems();
    const others = systems.filter(({ verdict }) => verdict !== 'ready');
    expect(
      others.map(({ system, because }) => `${system}: ${because}`),
      output,
    ).toEqual([]);
    expect(systems, output).toHaveLength(this.#count);
    return systems;
  }

  /**
   * Recovers everything with one command and no override, and logs in as a user. No mail may be sent, and no backup changed.
   * @param server the new host of the sites
   * @param targets the values of `--to`
   */
  async recover(server: Host, targets = [server.url]): Promise<{ incident: string; customers: string }> {
    const { lab, office, cli } = this;
    this.#enrolled ??= this.run(...ENROLL);
    await this.#enrolled;
    const mails = [...lab.mail.messages];
    const backups = office.nas.digests();
    const to = targets.flatMap((target) => ['--to', target]);
    const { incident, runs } = await recoverAll(cli, ...to, ...UNLOCK);
    expect(runs).toHaveLength(this.#count);
    const customers = await this.expectWorking(server);
    expect(lab.mail.messages).toEqual(mails);
    expect(office.nas.digests()).toEqual(backups);
    return { incident, customers };
  }

  /** Returns the CRM's page of customers. */
  async expectWorking(server: Host): Promise<string> {
    const { customers, ...files } = await visitOffice(this.lab, server);
    expect(files).toEqual({ upload: ATTACHMENT, attachment: ATTACHMENT, intranet: INTRANET_PAGE });
    expect(customers).toContain('Customer 40');
    expect(await server.run('docker exec crm-redis-1 redis-cli get next-invoice')).toBe('1002\n');
    return customers;
  }

  async close(): Promise<void> {
    await this.office.nas.close();
    await this.lab.close();
    this.cli.remove();
  }
}
