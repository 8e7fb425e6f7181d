/** Prepares an SSH key that can only read one system, for scheduled refreshes. */
import { existsSync } from 'node:fs';
import { dirname, posix } from 'node:path';
import { EngineError } from '../../../contract/errors.ts';
import { proxiedUrlsOf } from '../../../contract/links.ts';
import type { Deployment } from '../../../contract/snapshot.ts';
import { createPrivateFolder, withDiskErrors } from '../../base/files/durable-file.ts';
import { toolEnvironment } from '../../base/tool/environment.ts';
import { runQuietly } from '../../base/tool/run-quietly.ts';
import type { Reading } from '../store/source.ts';
import { STANDARD_FOLDER } from './config-files.ts';
import { type HostAccess, type HostRequest, keyPathOf, type SourceFolder } from './host-access.ts';
import { isInside } from './host-files.ts';
import { proxyPageOf } from './measure/sites/request-site.ts';
import { PATH_VERBS, type ReadScope, readScript, type Subject } from './script/read-script.ts';
import { ownReadOnlyLogin } from './source-request.ts';
import { shellCommand } from '../../../contract/quoting.ts';

export interface ReadOnlyKey {
  /** The SSH destination whose `authorized_keys` gets the line. */
  host: string;
  script: string;
  /** Where the script must be installed on the host. */
  script_path: string;
  authorized_keys: string;
  /** The private key on this laptop. */
  identity: string;
  /** True if `snapshot.identity` already names the key. */
  is_configured: boolean;
  paths: readonly string[];
}

/** The script finds these itself, because they change whenever a container is recreated. */
const OF_ENGINE = /\/volumes\/[^/]+\/_data(?:\/|$)|\/overlay2?\/[0-9a-f]{64}\/diff$/u;

export interface KeyRequest {
  system: string;
  /** Null if the system is not read from a host. */
  access: HostAccess | null;
  subject: Subject;
  read(access: HostAccess): Promise<Reading>;
  /**
   * Returns what the platform's own verbs need in the scope.
   * @param asked Returns the first argument of each request with one of the verbs.
   */
  scope(deployment: Deployment, asked: (verbs: readonly string[]) => string[]): ReadScope;
}

export function needsNoKey(system: string): EngineError {
  return new EngineError('refused', `System ${system} is not read from an SSH host or a cluster, so it needs no key.`, {
    hint: `To read it from its host, run: blackstart system add ${system} --from ssh://USER@HOST`,
  });
}

/**
 * Reads production once with the target's own login, and limits the script to what that took.
 * @throws EngineError `refused` if the system is not read over SSH, or an error of its source
 */
export async function prepareReadOnlyKey(request: KeyRequest, signal: AbortSignal): Promise<ReadOnlyKey> {
  const { system, access, subject } = request;
  if (access === null || access.place === 'laptop') throw needsNoKey(system);
  const { folder } = access;
  const scope = await findScope(request, access);
  const identity =
    access.identity === undefined ? ownReadOnlyLogin(folder.dataDir, system) : keyPathOf(access, access.identity);
  const scriptPath = `/usr/local/bin/blackstart-read-${system}`;
  const command = `${access.place.sudo === true ? 'sudo -n ' : ''}${scriptPath}`;
  return {
    host: access.place.ssh,
    script: [
      '#!/bin/sh',
      `# Forced SSH command that lets Blackstart read the system ${system}. Only the functions named do_* can be called.`,
      ...relaunch(subject),
      `${readScript(subject, scope)}\n`,
    ].join('\n'),
    script_path: scriptPath,
    authorized_keys: `restrict,command="${command}" ${await publicKeyOf(folder, identity, signal)} blackstart-${system}`,
    identity,
    is_configured: access.identity !== undefined,
    paths: scope.paths,
  };
}

/** A forced command gets no arguments from the client. */
const relaunch = ({ launcher }: Subject): string[] =>
  launcher === undefined ? [] : [`[ "$1" = launched ] || exec ${shellCommand(launcher)} sh "$0" launched`];

async function findScope({ read, scope }: KeyRequest, access: HostAccess): Promise<ReadScope> {
  const requests: HostRequest[] = [];
  const onRequest = (request: HostRequest): void => void requests.push(request);
  const { deployment } = await read({ ...access, identity: undefined, onRequest });
  const asked = (verbs: readonly string[]): string[] =>
    requests.flatMap(({ verb, args: [first] }) => (verbs.includes(verb) && first !== undefined ? [first] : []));
  const own = scope(deployment, asked);
  const paths = [...asked(PATH_VERBS), ...own.paths, ...deployment.data.flatMap((item) => item.path ?? [])]
    .filter((path) => path.startsWith('/') && !STANDARD_FOLDER.test(path) && !OF_ENGINE.test(path))
    // Certbot writes each renewed certificate to a new file.
    .map((path) => (/\/archive\/[^/]+\/\w+\d+\.pem$/u.test(path) ? posix.dirname(path) : path));
  const distinct = [...new Set(paths)].sort();
  const pages = [...asked(['site']), ...proxiedUrlsOf(deployment).map(({ url }) => proxyPageOf(new URL(url)))];
  const routing = [
    ...asked(['proxy_files', 'proxy_variable', 'host_addresses']),
    ...pages.filter((page) => page.startsWith(':')),
  ];
  return {
    paths: distinct.filter((path) => !distinct.some((other) => other !== path && isInside(path, other))),
    images: [...new Set(own.images)].sort(),
    units: [...new Set(own.units)].sort(),
    routing: [...new Set(routing)].sort(),
  };
}

/** Creates the key if it does not exist. It has no passphrase, because a scheduled run has nobody to ask. */
async function publicKeyOf({ options }: SourceFolder, file: string, signal: AbortSignal): Promise<string> {
  const keygen = async (...args: string[]): Promise<string> => {
    const request = {
      cwd: dirname(file),
      env: toolEnvironment(options.env, []),
      signal,
      marker: `access/${crypto.randomUUID()}`,
    };
    const { stdout, problem } = await runQuietly(['ssh-keygen', ...args, '-f', file], request);
    if (problem === null) return stdout;
    throw new EngineError('refused', `The SSH key ${file} cannot be used (${problem}).`, {
      hint: 'It must be a private key without a passphrase. If the file does not exist, Blackstart creates it.',
    });
  };
  if (!existsSync(file)) {
    withDiskErrors('creating the SSH key', () => createPrivateFolder(dirname(file)));
    await keygen('-q', '-t', 'ed25519', '-N', '', '-C', 'blackstart');
  }
  return (await keygen('-y', '-P', '')).split(' ', 2).join(' ');
}
