/** Installs the read-only SSH keys or roles of several systems. Outside a recovery, nothing else writes to production. */
import { hash } from 'node:crypto';
import { basename, dirname } from 'node:path';
import { describeError, EngineError } from '../../../contract/errors.ts';
import { formatAssignments } from '../../base/shell/assignments.ts';
import { runScript } from '../../snapshots/sources/run-script.ts';
import { scriptFile } from '../../base/shell/script-file.ts';
import { lastWords } from '../../base/tool/last-words.ts';
import { entriesOfSystem, RunbookFileEditor } from '../../data-folder/open/edit-own-files.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { listOwnSystemFiles, type OwnSystemFile, listWholeServers } from '../../data-folder/open/own-system-files.ts';
import { openSource } from '../../platforms/open-source.ts';
import { prepareReadOnlyAccess } from '../../platforms/read-only-access.ts';
import { platformOf } from '../../platforms/registry.ts';
import { withField } from '../../runbooks/authoring/extend-text.ts';
import { escapeTemplate } from '../../base/shell/template.ts';
import { siteOfSystem } from '../../runbooks/system-file/site-of.ts';
import type { HostAccess, SourceFolder } from '../../snapshots/sources/host-access.ts';
import { needsNoKey, type ReadOnlyKey } from '../../snapshots/sources/read-only-key.ts';
import { withInventoryRole } from '../../platforms/kubernetes/read/inventory-role.ts';
import { accessToCluster } from '../../platforms/kubernetes/read/kubernetes-source.ts';
import { fillerOf } from '../../snapshots/sources/source-request.ts';
import { createPrivateFolder, withDiskErrors, writeFileDurably } from '../../base/files/durable-file.ts';
import { type ClusterAccess, ProductionCluster } from '../../platforms/kubernetes/read/kubectl.ts';
import { printKubeconfigArgs, type ReadOnlyRole } from '../../platforms/kubernetes/read/read-only-role.ts';
import { READER } from '../../platforms/kubernetes/read/select-objects.ts';

const INSTALL = scriptFile(new URL('./install-key.sh', import.meta.url));
const TIMEOUT_MS = 120_000;

export interface InstalledAccess {
  system: string;
  host: string;
  /** Null if the key or role is installed, works, and is named in the system file. */
  problem: string | null;
}

export interface RoleOptions {
  allowsExec?: boolean | undefined;
  /** The role can also list the workloads and claims in default and kube-system. */
  listsCluster?: boolean | undefined;
}

interface InstallRequest extends RoleOptions {
  systems: readonly string[];
  /** A person has agreed to keys that can read every file. */
  allowsServerKeys: boolean;
  by: string;
  signal: AbortSignal;
}

/** Returns the system's own login, or null if it is not read over SSH. */
export function sshLoginOf(folder: SourceFolder, { path, definition }: OwnSystemFile): HostAccess | null {
  const { snapshot: settings } = definition;
  const access = settings && platformOf(settings).hostAccess(folder, { settings, definition, baseDir: dirname(path) });
  return !access || access.place === 'laptop' ? null : { ...access, identity: undefined };
}

/** Returns null unless the system is read from a cluster. */
export function contextOfSystem({ path, definition }: OwnSystemFile): string | null {
  const { snapshot: settings, places = {} } = definition;
  const target = places[settings?.on ?? ''];
  if (settings === undefined || typeof target !== 'object' || !('kubernetes' in target)) return null;
  return fillerOf({ settings, definition, baseDir: dirname(path) })(target.kubernetes) ?? null;
}

export async function prepareAccess(
  folder: SourceFolder,
  file: OwnSystemFile,
  options: RoleOptions,
  signal: AbortSignal,
) {
  const access = await prepareReadOnlyAccess(folder, file, signal, options.allowsExec);
  return 'manifest' in access && options.listsCluster === true ? withInventoryRole(access) : access;
}

async function installKey(access: HostAccess, key: ReadOnlyKey, signal: AbortSignal): Promise<void> {
  const variables = {
    script: key.script,
    script_path: key.script_path,
    key_line: key.authorized_keys,
    uses_sudo: access.place !== 'laptop' && access.place.sudo === true ? 'yes' : '',
  };
  const script = [...formatAssignments(variables), INSTALL].join('\n');
  const { exitCode, stderr } = await runScript(
    access,
    script,
    AbortSignal.any([signal, AbortSignal.timeout(TIMEOUT_MS)]),
  );
  if (exitCode !== 0)
    throw new EngineError('refused', `The key could not be installed on ${key.host} (${lastWords(stderr)}).`, {
      hint: 'Log in as root or with sudo. To install it manually, run: blackstart system access NAME',
    });
}

function requireConsent(file: OwnSystemFile, { allowsServerKeys }: InstallRequest): void {
  if (allowsServerKeys || listWholeServers([file]).length === 0) return;
  throw new EngineError('waiting', 'Its key was not installed, because access to every file was not confirmed.', {
    hint: `To confirm, run: blackstart system access ${file.definition.system} --install --yes`,
  });
}

async function installFor(folder: DataFolder, file: OwnSystemFile, request: InstallRequest): Promise<void> {
  const { by, signal } = request;
  const { path, definition } = file;
  const { system, snapshot: settings } = definition;
  const login = sshLoginOf(folder, file);
  const context = contextOfSystem(file);
  if (settings === undefined || (login ?? context) === null) throw needsNoKey(system);
  requireConsent(file, request);
  // A kubeconfig that the system file names may be the user's own, and must not be overwritten.
  const snapshot = context === null ? settings : { ...settings, identity: undefined };
  const key = await prepareAccess(folder, { ...file, definition: { ...definition, snapshot } }, request, signal);
  const installed =
    'manifest' in key
      ? { host: context, namespace: key.namespace, sha256: hash('sha256', key.manifest) }
      : { host: key.host, path: key.script_path, sha256: hash('sha256', key.script) };
  folder.journal.append({
    type: 'access.installing',
    run: null,
    actor: `person/${by}`,
    data: { system, ...installed, by },
  });
  const source = { settings: snapshot, definition, baseDir: dirname(path) };
  if ('manifest' in key) await installRole(accessToCluster(folder, source), key, signal);
  else if (login !== null) await installKey(login, key, signal);
  // The system file only names a key that works. sshd may read its authorized keys from another file.
  const withKey = { ...source, settings: { ...settings, identity: key.identity } };
  await openSource(folder, withKey).read(signal);
  const [entry] = entriesOfSystem(folder, system).filter(({ runbook }) => runbook.system !== undefined);
  if (key.is_configured || settings.identity === key.identity || entry === undefined) return;
  await folder.exclusively(() => {
    const editor = new RunbookFileEditor(folder, entry);
    editor.edit(basename(path), (text) => withField(text, ['snapshot', 'identity'], escapeTemplate(key.identity)));
    return editor.save(by);
  });
}

/** It uses the login that each system file has now, and can be repeated. One failure does not stop the others. */
export async function installReadOnlyAccess(folder: DataFolder, request: InstallRequest): Promise<InstalledAccess[]> {
  const files = listOwnSystemFiles(folder.library).filter(({ definition }) =>
    request.systems.includes(definition.system),
  );
  const results: InstalledAccess[] = [];
  for (const file of files) {
    const about = { system: file.definition.system, host: siteOfSystem(file.runbooks) ?? '' };
    try {
      await installFor(folder, file, request);
      results.push({ ...about, problem: null });
    } catch (thrown) {
      if (!(thrown instanceof EngineError) || request.signal.aborted) throw thrown;
      results.push({ ...about, problem: describeError(thrown) });
    }
  }
  return results;
}

/** Applies the read-only role of a namespace, and writes its kubeconfig. */
async function installRole(access: ClusterAccess, role: ReadOnlyRole, signal: AbortSignal): Promise<void> {
  const { namespace, manifest, identity } = role;
  const kubectl = await ProductionCluster.open(access, signal);
  const run = async (args: readonly string[], input = ''): Promise<string> => {
    const { stdout, stderr, problem } = await kubectl.ask(args, input);
    if (problem === null) return stdout;
    // kubectl prints the whole Secret if a template fails, so that output is never shown.
    const cause = args.includes('get') ? 'its token could not be read' : lastWords(stderr);
    throw new EngineError('refused', `The role could not be installed in ${kubectl.context} (${cause}).`, {
      hint: 'Use the context of an administrator. To get the manifest instead, remove --install.',
    });
  };
  await run(['apply', '--validate=false', '--filename=-'], manifest);
  await run([`--namespace=${namespace}`, 'wait', `secret/${READER}`, '--for=jsonpath={.data.token}']);
  const kubeconfig = await run(printKubeconfigArgs(kubectl, namespace));
  withDiskErrors('saving the kubeconfig', () => {
    createPrivateFolder(dirname(identity));
    writeFileDurably(identity, kubeconfig);
  });
}
