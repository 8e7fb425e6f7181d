import { dirname } from 'node:path';
import { shellWord } from '../../contract/quoting.ts';
import type { ReadOnlyRole } from '../../engine/platforms/kubernetes/read/read-only-role.ts';
import { CliCommand } from '../cli-command.ts';
import { interruptible } from '../interruptible.ts';
import { requireOwnSystem } from '../system-argument.ts';
import { prepareReadOnlyAccess } from '../../engine/platforms/read-only-access.ts';
import type { ReadOnlyKey } from '../../engine/snapshots/sources/read-only-key.ts';

export function accessCommand(): CliCommand {
  return new CliCommand('access')
    .description('create an SSH key or a Kubernetes role that can only read one system, for the nightly refresh')
    .argument('<system>', 'system name')
    .note(
      'Prints the forced command for the key, or the manifest of the role, to stdout, and the installation steps to stderr. Nothing is changed in production.\nFor a host, run it again if the system mounts new paths, or if a refresh reports that the script is outdated.',
    )
    .example('blackstart system access shop > blackstart-read-shop')
    .handle(async ({ terminal, reader, dataDir, io }, name: string) => {
      const { library, journal } = reader();
      const file = requireOwnSystem(library, name);
      const access = await interruptible(['SIGINT', 'SIGTERM', 'SIGHUP'], (signal) =>
        prepareReadOnlyAccess({ dataDir, journal, options: { env: io.env } }, file, signal),
      );
      terminal.document(access);
      const isRole = 'manifest' in access;
      terminal.line(...(isRole ? access.manifest : access.script).trimEnd().split('\n'));
      if (terminal.json) return;
      const login = isRole ? 'kubeconfig' : 'key';
      terminal.progress(
        '',
        ...(isRole ? stepsForRole(access) : stepsForKey(access, name)),
        ...(access.is_configured
          ? [`3. ${file.path} already uses the ${login}.`]
          : [
              `3. Add this field under "snapshot" in ${file.path}:`,
              `  identity: ${JSON.stringify(access.identity)}`,
              `   Then sign the change: blackstart runbook sign ${shellWord(dirname(file.path))}`,
            ]),
        `4. To test the ${login}, run: blackstart system refresh ${name}`,
      );
    });
}

const stepsForKey = (access: ReadOnlyKey, name: string): string[] => [
  `The key can read the settings of ${name}, including its secrets, images and data, and these paths:`,
  ...access.paths.map((path) => `  ${path}`),
  '',
  `1. Install the script on the host as ${access.script_path}, owned by root and with mode 755.`,
  `2. Add this line to ~/.ssh/authorized_keys of ${access.host}, unless it is already there:`,
  `  ${access.authorized_keys}`,
];

const stepsForRole = ({ namespace, apply, create_kubeconfig }: ReadOnlyRole): string[] => [
  `The role can list all objects of the namespace ${namespace}, including its Secrets, and the cluster's nodes and roles.`,
  'It cannot change anything, or enter a pod.',
  '',
  '1. Save the manifest as blackstart-read.yaml, and apply it as an administrator of the cluster:',
  `  ${apply}`,
  '2. Create its kubeconfig:',
  `  ${create_kubeconfig}`,
];
