import { dirname } from 'node:path';
import { shellWord } from '../../contract/quoting.ts';
import { EXEC_WARNING, type ReadOnlyRole } from '../../engine/platforms/kubernetes/read/read-only-role.ts';
import { CliCommand } from '../cli-command.ts';
import { interruptible, STOP_SIGNALS } from '../interruptible.ts';
import { requireOwnSystem } from '../system-argument.ts';
import type { ReadOnlyKey } from '../../engine/snapshots/sources/read-only-key.ts';
import { EngineError } from '../../contract/errors.ts';
import { EXIT, type ExitStatus } from '../../contract/exit-codes.ts';
import {
  listOwnSystemFiles,
  type OwnSystemFile,
  listWholeServers,
} from '../../engine/data-folder/open/own-system-files.ts';
import {
  contextOfSystem,
  installReadOnlyAccess,
  prepareAccess,
  type RoleOptions,
  sshLoginOf,
} from '../../engine/features/servers/install-access.ts';
import { actorName } from '../keys-input.ts';
import { BY_OPTION } from '../option-values.ts';
import type { Session } from '../session.ts';
import { isCluster, parseClusterAddress } from '../../contract/cluster-address.ts';
import { siteOfSystem } from '../../engine/runbooks/system-file/site-of.ts';
import type { RunbookLibrary } from '../../engine/data-folder/open/runbook-library.ts';
import { describeServerKeys } from '../../contract/server-key.ts';
import { agrees } from '../consent.ts';

interface Options {
  all?: boolean;
  install?: boolean;
  exec?: boolean;
  yes?: boolean;
  by?: string;
}

export function accessCommand(): CliCommand {
  return new CliCommand('access')
    .description('create an SSH key or a Kubernetes role that can only read one system, for the nightly refresh')
    .argument('[system]', 'system name, or kubernetes://CONTEXT for every system of a cluster')
    .option('--all', 'every system that is read over SSH; requires --install')
    .option('--install', 'install the key or the role in production, test it, and update the system file')
    .option('--exec', 'let the Kubernetes role run commands in pods, so that claims and databases are compared')
    .option('-y, --yes', 'install the key of a whole server, which can read every file, without asking')
    .option(...BY_OPTION)
    .note(
      'Without --install, prints the forced command for the key, or the manifest of the role, to stdout, and the installation steps to stderr. Nothing is changed in production.\nFor a host, run it again if the system mounts new paths, or if a refresh reports that the key is too old.',
    )
    .example('blackstart system access shop > blackstart-read-shop')
    .example('blackstart system access --all --install')
    .example('blackstart system access kubernetes://prod --install')
    .handle((session, name: string | undefined, options: Options) => {
      const isAll = options.all === true;
      if (isAll === (name !== undefined))
        throw new EngineError('usage', 'Exactly one of a system name and --all is required.', {
          hint: 'For every system on a server, run: blackstart system access --all --install',
        });
      const role = { allowsExec: options.exec, listsCluster: isCluster(name ?? null) };
      if (options.install === true) return install(session, name, role, options);
      if (name !== undefined) return printAccess(session, name, role);
      throw new EngineError('usage', 'The option --all requires --install.', {
        hint: 'To review a script or a role first, name one system, or a cluster as kubernetes://CONTEXT.',
      });
    });
}

function selectSystems(library: RunbookLibrary, name: string): OwnSystemFile[] {
  if (!isCluster(name)) return [requireOwnSystem(library, name)];
  const { context, namespace } = parseClusterAddress(name) ?? {};
  const files = listOwnSystemFiles(library).filter((file) => namespace === '' && contextOfSystem(file) === context);
  if (files.length === 0)
    throw new EngineError('not-found', `No system is read from the cluster ${name}.`, {
      hint: 'Use kubernetes://CONTEXT without a namespace, or the name of one system.',
    });
  if (new Set(files.map(({ runbooks }) => siteOfSystem(runbooks))).size === 1) return files;
  throw new EngineError(
    'refused',
    `The systems of ${name} use several kubeconfig files, which may be different clusters.`,
    {
      hint: 'Run the command with the name of each system.',
    },
  );
}

async function agreesToServerKeys(session: Session, servers: readonly string[], options: Options): Promise<boolean> {
  if (servers.length === 0) return false;
  session.terminal.progress(describeServerKeys(servers));
  return agrees(session, options, 'Allow access to every file?');
}

async function install(
  session: Session,
  name: string | undefined,
  role: RoleOptions,
  options: Options,
): Promise<ExitStatus> {
  const { terminal } = session;
  const by = actorName(options.by);
  session.shareFolder();
  const folder = await session.signing();
  const files =
    name === undefined
      ? listOwnSystemFiles(folder.library).filter((file) => sshLoginOf(folder, file) !== null)
      : selectSystems(folder.library, name);
  if (files.length === 0)
    throw new EngineError('not-found', 'No system is read over SSH.', {
      hint: 'For a cluster, run: blackstart system access kubernetes://CONTEXT --install',
    });
  const systems = files.map(({ definition }) => definition.system);
  if (files.some((file) => contextOfSystem(file) !== null)) terminal.progress(...describeRole(role));
  const allowsServerKeys = await agreesToServerKeys(session, listWholeServers(files), options);
  const results = await interruptible(STOP_SIGNALS, (signal) =>
    installReadOnlyAccess(folder, { ...role, systems, allowsServerKeys, by, signal }),
  );
  terminal.document({ systems: results });
  for (const { system, host, problem } of results)
    terminal.line(
      problem === null
        ? terminal.paint(
            'green',
            `✓ ${system}: installed and tested its ${isCluster(host) ? 'role' : 'read-only key'} on ${host}.`,
          )
        : terminal.paint('red', `✕ ${system}: ${problem}`),
    );
  return results.every(({ problem }) => problem === null) ? EXIT.good : EXIT.bad;
}

async function printAccess({ terminal, reader, dataDir, io }: Session, name: string, role: RoleOptions): Promise<void> {
  const { library, journal } = reader();
  const folder = { dataDir, journal, options: { env: io.env } };
  const prepared: { file: OwnSystemFile; access: ReadOnlyKey | ReadOnlyRole }[] = [];
  await interruptible(STOP_SIGNALS, async (signal) => {
    for (const file of selectSystems(library, name))
      prepared.push({ file, access: await prepareAccess(folder, file, role, signal) });
  });
  const first = prepared[0]?.access;
  if (first === undefined) return;
  const systems = prepared.map(({ file, access }) => ({ system: file.definition.system, ...access }));
  terminal.document(isCluster(name) ? { systems } : first);
  const isRole = 'manifest' in first;
  const roles = prepared.flatMap(({ access }) => ('manifest' in access ? access : []));
  const text = isRole ? roles.map(({ manifest }) => manifest).join('---\n') : first.script;
  terminal.line(...text.trimEnd().split('\n'));
  if (terminal.json) return;
  const login = isRole ? 'kubeconfig' : 'key';
  const edits = prepared.flatMap(({ file, access }, index) => {
    const number = index === 0 ? '3.' : '  ';
    if (access.is_configured) return `${number} ${file.path} already uses the ${login}.`;
    return [
      `${number} Add this field under "snapshot" in ${file.path}:`,
      `  identity: ${JSON.stringify(access.identity)}`,
    ];
  });
  const edited = new Set(prepared.flatMap(({ file, access }) => (access.is_configured ? [] : dirname(file.path))));
  terminal.progress(
    '',
    ...(isRole ? [...describeRole(role), ...stepsForRoles(roles)] : stepsForKey(first, name)),
    ...edits,
    ...[...edited].map((path) => `   Then sign the change: blackstart runbook sign ${shellWord(path)}`),
    `4. To test the ${login}, run: blackstart system refresh${isCluster(name) ? '' : ` ${name}`}`,
  );
}

const describeScope = (access: ReadOnlyKey, name: string): string[] => [
  `The key can read the settings of ${name}, including its secrets, images and data, and these paths:`,
  ...access.paths.map((path) => `  ${path}`),
  'It can also list the names of all containers, ports, services and cron files on the server.',
];

const stepsForKey = (access: ReadOnlyKey, name: string): string[] => [
  ...(access.paths.includes('/') ? [describeServerKeys([name])] : describeScope(access, name)),
  'To have Blackstart do the following steps, add --install.',
  '',
  `1. Install the script on the host as ${access.script_path}, owned by root and with mode 755.`,
  `2. Add this line to ~/.ssh/authorized_keys of ${access.host}, unless it is already there:`,
  `  ${access.authorized_keys}`,
];

const describeRole = ({ allowsExec = false, listsCluster = false }: RoleOptions): string[] => [
  `${listsCluster ? 'Each' : 'The'} role can list all objects of its namespace, including the Secrets.`,
  "It can also list the cluster's namespaces, nodes, Services, roles, classes, CRDs and webhooks.",
  ...(listsCluster ? ['In default and kube-system, it can list the workloads and claims.'] : []),
  ...(allowsExec
    ? EXEC_WARNING
    : [
        'It cannot change anything, or enter a pod.',
        'Claims and databases are then not compared, so a system with data needs a health check to be Ready.',
        'To compare them, add --exec.',
      ]),
];

const stepsForRoles = (roles: readonly ReadOnlyRole[]): string[] => [
  'To have Blackstart do the following steps, add --install.',
  '',
  '1. Save the manifest as blackstart-read.yaml, and apply it as an administrator of the cluster:',
  ...new Set(roles.map(({ apply }) => `  ${apply}`)),
  `2. Create ${roles.length === 1 ? 'its kubeconfig' : 'the kubeconfig of each system'}:`,
  ...roles.map(({ create_kubeconfig: command }) => `  ${command}`),
];
