/** Hosts on a private network, and the laptop that can log in to them. A test file declares `@needs hosts`. */
import { appendFileSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { makeAuthority } from '../certificates.ts';
import { bootHost, type Host, type HostOptions } from './host.ts';
import { type MailSink, startMailSink } from './mail-sink.ts';
import { startNetwork, type Tap, type Traffic } from './network.ts';
import { runProgram } from './shell.ts';

/** A timeout for hooks that start hosts. The first run on a machine builds the roots and images. */
export const FIRST_START_MS = 1_200_000;
export const AUTHORITY = 'example-ca';

export interface HostLab {
  /** A temporary folder, which has the private CA as `example-ca.crt` and `example-ca.key`. */
  folder: string;
  /** Path of the CA's certificate. */
  authority: string;
  /** Environment for Blackstart, such as `commandFolder(lab.env)`. Its `~/.ssh` has the key and the known hosts. */
  env: { HOME: string };
  /** For `ssh -F`, because OpenSSH ignores `HOME`. */
  sshConfig: string;
  /** The laptop's address on the network. */
  address: string;
  mail: MailSink;
  /** The laptop's. */
  traffic(): Traffic;
  /** @param options With `isKnown: false`, the host key is not added to the laptop's `known_hosts`. */
  startHost(options?: HostOptions & { isKnown?: boolean }): Promise<Host>;
  addTap(): Promise<Tap>;
  close(): Promise<void>;
}

/** Returns a client configuration that takes the key and the known hosts from `folder`. */
export function sshConfigFor(folder: string): string {
  const settings = `UserKnownHostsFile ${folder}/known_hosts\nGlobalKnownHostsFile none\nIdentityFile ${folder}/id_ed25519\n`;
  // OpenSSH 9.2's default key exchange is most of the cost of a login. Benchmarks keep it, because users pay for it too.
  const keyExchange = process.env['VITEST'] === undefined ? '' : 'KexAlgorithms curve25519-sha256\n';
  return settings + keyExchange;
}

export async function startHostLab(): Promise<HostLab> {
  const folder = mkdtempSync(join(tmpdir(), 'host-lab-'));
  const home = join(folder, 'laptop');
  const ssh = (name: string): string => join(home, '.ssh', name);
  const key = ssh('id_ed25519');
  const knownHosts = ssh('known_hosts');
  const sshConfig = ssh('config');
  mkdirSync(ssh('.'), { recursive: true, mode: 0o700 });
  await runProgram(['ssh-keygen', '-q', '-t', 'ed25519', '-N', '', '-C', 'laptop', '-f', key]);
  writeFileSync(knownHosts, '');
  writeFileSync(sshConfig, sshConfigFor(ssh('.')), { mode: 0o600 });
  makeAuthority(folder, AUTHORITY);
  const network = await startNetwork();
  const mail = await startMailSink(network.laptop);
  const hosts: Promise<Host>[] = [];
  return {
    folder,
    sshConfig,
    mail,
    traffic: () => network.traffic(),
    addTap: () => network.addTap(),
    env: { HOME: home },
    address: network.laptop,
    authority: join(folder, `${AUTHORITY}.crt`),
    async startHost(options = {}) {
      const booting = bootHost(network, readFileSync(`${key}.pub`, 'utf8'), options);
      hosts.push(booting);
      const host = await booting;
      if (options.isKnown !== false) appendFileSync(knownHosts, `${host.address} ${host.publicKey}\n`);
      return host;
    },
    async close() {
      await Promise.allSettled(hosts.map(async (host) => (await host).destroy()));
      mail.close();
      await network.close();
      rmSync(folder, { recursive: true, force: true });
    },
  };
}
