/** Prepares an SSH key or a Kubernetes role that can only read one system, for scheduled refreshes. */
import { existsSync } from 'node:fs';
import { dirname, join, posix } from 'node:path';
import { EngineError } from '../../contract/errors.ts';
import { isOnCluster, type SystemFile } from '../../contract/system.ts';
import { createPrivateFolder, withDiskErrors } from '../base/files/durable-file.ts';
import { toolEnvironment } from '../base/tool/environment.ts';
import { runQuietly } from '../base/tool/run-quietly.ts';
import type { Reading } from '../snapshots/store/source.ts';
import { STANDARD_FOLDER } from '../snapshots/sources/config-files.ts';
import { type HostRequest, keyPathOf, type SourceFolder } from '../snapshots/sources/host-access.ts';
import { isInside } from '../snapshots/sources/host-files.ts';
import { prepareReadOnlyRole, type ReadOnlyRole } from './kubernetes/read/read-only-role.ts';
import { accessTo, accessToCluster, openSource } from './open-source.ts';
import { PATH_VERBS, type ReadScope, readScript } from '../snapshots/sources/script/read-script.ts';
import { subjectOfProject } from './compose/read/subject.ts';
import { subjectOfUnits } from './systemd/read/subject.ts';

export interface ReadOnlyAccess {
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

/**
 * For a host, reads production once with the target's own login, and limits the script to what that took.
 * @throws EngineError `refused` if the system is not read over SSH, or an error of its source
 */
export async function prepareReadOnlyAccess(
  folder: SourceFolder,
  { path, definition }: { path: string; definition: SystemFile },
  signal: AbortSignal,
): Promise<ReadOnlyAccess | ReadOnlyRole> {
  const { system, snapshot: settings } = definition;
  const request = { definition, baseDir: dirname(path) };
  if (isOnCluster(settings)) {
    const subject = { system, namespace: settings.kubernetes, dataDir: folder.dataDir };
    return prepareReadOnlyRole(accessToCluster(folder, { ...request, settings }), subject, signal);
  }
  const access = settings === undefined || 'file' in settings ? null : accessTo(folder, { ...request, settings });
  if (settings === undefined || access === null || access.place === 'laptop')
    throw new EngineError(
      'refused',
      `System ${system} is not read from an SSH host or a cluster, so it needs no key.`,
      {
        hint: `To read it from its host, run: blackstart system add ${system} --from ssh://USER@HOST`,
      },
    );
  const requests: HostRequest[] = [];
  const onRequest = (one: HostRequest): void => void requests.push(one);
  const source = openSource(folder, { ...request, settings: { ...settings, identity: undefined }, onRequest });
  const scope = scopeOf(await source.read(signal), requests);
  const identity =
    access.identity === undefined ? join(folder.dataDir, 'ssh', system) : keyPathOf(access, access.identity);
  const scriptPath = `/usr/local/bin/blackstart-read-${system}`;
  const command = `${access.place.sudo === true ? 'sudo -n ' : ''}${scriptPath}`;
  const subject = 'compose' in settings ? subjectOfProject(settings) : subjectOfUnits(settings.systemd);
  return {
    host: access.place.ssh,
    script: [
      '#!/bin/sh',
      `# Forced SSH command that lets Blackstart read the system ${system}. Only the functions named do_* can be called.`,
      `${readScript(subject, scope)}\n`,
    ].join('\n'),
    script_path: scriptPath,
    authorized_keys: `restrict,command="${command}" ${await publicKeyOf(folder, identity, signal)} blackstart-${system}`,
    identity,
    is_configured: access.identity !== undefined,
    paths: scope.paths,
  };
}

function scopeOf(
  { deployment: { runtime, images, data, workloads } }: Reading,
  requests: readonly HostRequest[],
): ReadScope {
  const firstOf = (verbs: readonly string[]): string[] =>
    requests.flatMap(({ verb, args: [first] }) => (verbs.includes(verb) && first !== undefined ? [first] : []));
  const paths = [
    ...firstOf([...PATH_VERBS, 'survey', 'ids', 'digest', 'program']),
    ...(runtime.kind === 'compose' ? [runtime.folder] : []),
    ...images.flatMap(({ kind, names }) => (kind === 'program' ? names : [])),
    ...data.flatMap((item) => item.path ?? []),
  ]
    .filter((one) => one.startsWith('/') && !STANDARD_FOLDER.test(one) && !OF_ENGINE.test(one))
    // Certbot writes each renewed certificate to a new file.
    .map((one) => (/\/archive\/[^/]+\/\w+\d+\.pem$/u.test(one) ? posix.dirname(one) : one));
  const distinct = [...new Set(paths)].sort();
  return {
    paths: distinct.filter((one) => !distinct.some((other) => other !== one && isInside(one, other))),
    images: [...new Set(firstOf(['images']))].filter((name) => !name.startsWith('sha256:')).sort(),
    units:
      runtime.kind === 'compose'
        ? []
        : [...new Set([...workloads.map(({ name }) => name), ...firstOf(['unit', 'unit_text', 'server'])])].sort(),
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
