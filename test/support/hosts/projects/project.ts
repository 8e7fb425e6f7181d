/** What the test projects have in common. */
import { mkdirSync, readFileSync } from 'node:fs';
import { isIP } from 'node:net';
import { join } from 'node:path';
import { backdateLeaf, makeLeaf } from '../../certificates.ts';
import { supportFile } from '../cache.ts';
import { AUTHORITY, type HostLab } from '../host-lab.ts';
import type { Host } from '../host.ts';
import { runProgram } from '../shell.ts';

/** The text of the file that a user has uploaded to each project. */
export const ATTACHMENT = 'Invoice 1001: one storm lantern.\n';

export const USER = { name: 'editor', password: 'made-up-password-of-a-user-1' };

export interface Project {
  name: string;
  hostName: string;
  /**
   * Writes `NAME-db-DAY.*` and `NAME-files-DAY.tar.gz` to a folder on the laptop.
   * @param day defaults to today
   */
  backUp(folder: string, day?: string): Promise<{ database: string; files: string }>;
  /** Acts as a user of the site at this address, over TLS with the real host name. Returns the attachment's text. */
  logInAndOpenAttachment(address: string): Promise<string>;
}

/** Copies `projects/NAME/` to a folder on the host. */
export async function copyProject(host: Host, name: string, folder: string): Promise<void> {
  const pack = 'tar -C "$0" --owner=0 --group=0 --mode=a+rX,go-w -c . | base64';
  const input = await runProgram(['sh', '-c', pack, supportFile('projects', name)]);
  await host.run(`mkdir -p ${folder}; base64 -d | tar -C ${folder} --no-overwrite-dir -x`, { input });
}

/**
 * Issues a certificate from the lab's CA for a host name or an IP address.
 * @param days What is left of a lifetime of 90 days.
 */
export function issueCertificate(lab: HostLab, hostName: string, days = 90): { chain: string; key: string } {
  // pgBackRest looks for an IP address among the DNS names.
  const names = `DNS:${hostName}${isIP(hostName) === 0 ? '' : `,IP:${hostName}`}`;
  makeLeaf(lab.folder, hostName, { by: AUTHORITY, names, days });
  if (days < 90) backdateLeaf(lab.folder, hostName, { by: AUTHORITY, from: days - 90, to: days });
  const read = (name: string): string => readFileSync(join(lab.folder, name), 'utf8');
  return { chain: read(`${hostName}.crt`) + read(`${AUTHORITY}.crt`), key: read(`${hostName}.key`) };
}

/** Issues a certificate, and writes `fullchain.pem` and `privkey.pem` to a folder on the host. */
export async function installCertificate(
  lab: HostLab,
  host: Host,
  { hostName, folder, days = 90 }: { hostName: string; folder: string; days?: number },
): Promise<void> {
  const { chain, key } = issueCertificate(lab, hostName, days);
  await host.write(`${folder}/fullchain.pem`, chain);
  await host.write(`${folder}/privkey.pem`, key, '600');
}

export function writeEnvFile(host: Host, path: string, variables: Record<string, string | number>): Promise<void> {
  const lines = Object.entries(variables).map(([name, value]) => {
    return String(value).includes('$') ? `${name}='${value}'\n` : `${name}=${value}\n`;
  });
  return host.write(path, lines.join(''), '600');
}

export type Browser = (path: string, ...curlOptions: string[]) => Promise<string>;

/** Returns a client with its own cookies that trusts only the lab's CA. It throws on an HTTP error. */
export function openBrowser(lab: HostLab, hostName: string, address: string): Browser {
  const cookies = join(lab.folder, `cookies-${crypto.randomUUID()}`);
  return (path, ...options) =>
    runProgram([
      'curl',
      '--silent',
      '--show-error',
      '--fail-with-body',
      '--noproxy',
      '*',
      '--max-time',
      '120',
      '--cacert',
      lab.authority,
      '--resolve',
      `${hostName}:443:${address}`,
      '-b',
      cookies,
      '-c',
      cookies,
      ...options,
      `https://${hostName}${path}`,
    ]);
}

/** curl options that wait for a site that is starting. */
export const UNTIL_UP = ['--retry', '120', '--retry-delay', '1', '--retry-all-errors'];

/** @param scripts commands on the host that write each backup to stdout */
export function backUpWith(
  host: Host,
  name: string,
  scripts: { database: string; extension: string; files: string },
): Project['backUp'] {
  return async (folder, day = new Date().toISOString().slice(0, 10)) => {
    mkdirSync(folder, { recursive: true });
    const database = join(folder, `${name}-db-${day}.${scripts.extension}`);
    const files = join(folder, `${name}-files-${day}.tar.gz`);
    await host.run(scripts.database, { outputFile: database });
    await host.run(scripts.files, { outputFile: files });
    return { database, files };
  };
}

export const composeCommand = (host: Host): string => (host.engine === 'podman' ? 'podman-compose' : 'docker compose');

/** Returns the start of a command in a container. podman-compose 1.0.3 would add its own lines to stdout. */
export function inService({ engine = 'docker' }: Host, project: string, service: string): string {
  const filters = `--filter label=com.docker.compose.project=${project} --filter label=com.docker.compose.service=${service}`;
  return `${engine} exec "$(${engine} ps --quiet ${filters})"`;
}

/** A running application may change a file while tar reads it, which gives status 1. */
export const tarOf = (folder: string): string => `tar -C "${folder}" -cz . || [ $? = 1 ]`;

export const tarOfVolume = (host: Host, volume: string): string =>
  tarOf(`$(${host.engine ?? 'docker'} volume inspect --format '{{.Mountpoint}}' ${volume})`);
