/**
 * Lets the target's own restic or Borg restore a step's folder, together with those of the steps that follow. It reads
 * the store directly if it can, and otherwise through this laptop's relay.
 */
import { readFileSync } from 'node:fs';
import { promisify } from 'node:util';
import { gzip } from 'node:zlib';
import { createTurns } from '../../base/platform/turns.ts';
import { scriptFile } from '../../base/shell/script-file.ts';
import { findProgramPath } from '../../base/tool/find-program.ts';
import type { BackupContext } from '../core/context.ts';
import type { RelayServer, RepositoryAccess, RepositorySource, TargetPolicy } from '../core/repository-source.ts';
import { isOverSsh, parseRepositoryAddress } from '../../../contract/repository-address.ts';
import { openRelay } from './relay.ts';
import { inputOf, MATCHES_PACKAGE, type Printed, TargetUnable, withCommonPart } from './target-commands.ts';
import { prepareChanges } from './standby/fetch-changes.ts';
import type { BackupFolder, FolderRestore } from './folder-restore.ts';

const AWAIT = scriptFile(new URL('./await.sh', import.meta.url));
const DETACH = scriptFile(new URL('./detach.sh', import.meta.url));
const RECEIVE_PROGRAM = scriptFile(new URL('./receive-program.sh', import.meta.url));
const RESTORE = scriptFile(new URL('./restore.sh', import.meta.url));
export const MAY_NOT_OPEN = 'it may not open the repository. To allow that, use --fetch-on-target';
const STORE_SECRET = /KEY|SECRET|PASS|TOKEN|SAS|REPOSITORY/u;

/** The first step restores the data of all, and the others find theirs ready. The key is the name of their policy. */
export const takeTurn = createTurns();

/** Returns the files of root's `.ssh` on the lost server, by name. */
export type ListSshFiles = () => Promise<ReadonlyMap<string, Uint8Array>>;

export interface RestoreOutcome {
  route: 'direct' | 'relay';
  hasLostAttributes: boolean;
  /** The work folder. Its folder `ready` has what was restored, by id. */
  work: string;
  /** Null unless the step's own data is a regular file. */
  size: number | null;
}

/** @throws TargetUnable */
export async function requireConsent({ password, key }: RepositorySource, policy: TargetPolicy): Promise<void> {
  // A key that has a passphrase is of no use without it.
  const secret = password ?? key;
  if (!policy.mayRead || (secret !== null && !(await policy.mayReceive(secret)))) throw new TargetUnable(MAY_NOT_OPEN);
}

/** @throws TargetUnable */
export async function restoreFolders(whole: FolderRestore, context: BackupContext): Promise<RestoreOutcome> {
  const { source } = whole;
  const before = await awaitTarget(whole, context);
  const earlier = outcomeOf(before);
  if (earlier !== null) return earlier;
  if (before('Program') === undefined) await sendProgram(whole, context);
  const restore = await prepareChanges(whole, context);

  let failure = 'it cannot reach the store';
  const direct = await findDirectAccess(restore, before('Mounted') !== undefined);
  if (direct !== null) {
    await startDirectly(restore, direct);
    const after = await awaitTarget(restore, context);
    const outcome = outcomeOf(after);
    if (outcome !== null) return outcome;
    failure = after('Failure') ?? `its ${source.program} was stopped`;
  }

  const server = await source.prepareRelay();
  if (server === null) throw new TargetUnable(`${failure}, and this laptop cannot relay this store`);
  if (direct !== null) context.progress(`relaying the store, because ${context.redactor.text(failure)}`);
  const refusal = await restoreThroughRelay(restore, server, context);
  const after = await awaitTarget(restore, context);
  const outcome = outcomeOf(after);
  if (outcome !== null) return outcome;
  throw new TargetUnable(refusal ?? after('Failure') ?? `its ${source.program} was stopped`);
}

/**
 * Starts the program before the restore steps, which then find it running or finished. On the direct route, this returns
 * at once. If the store does not answer, the steps try again, because the settings may bring what the target lacks.
 * @throws TargetUnable
 */
export async function startFolders(
  restore: FolderRestore,
  listSshFiles: ListSshFiles,
  context: BackupContext,
): Promise<void> {
  const before = await awaitTarget(restore, context, false);
  if (before('Running') !== undefined || outcomeOf(before) !== null) return;
  if (before('Program') === undefined) await sendProgram(restore, context);
  const direct = await findDirectAccess(restore, before('Mounted') !== undefined);
  if (direct !== null) {
    const address = parseRepositoryAddress(direct.repository);
    const needsLogin = address !== null && isOverSsh(address);
    return startDirectly(restore, needsLogin ? { ...direct, sshFiles: await listSshFiles() } : direct);
  }
  const server = await restore.source.prepareRelay();
  if (server === null) throw new TargetUnable('this laptop cannot relay this store');
  await restoreThroughRelay(restore, server, context);
}

function outcomeOf(printed: Printed): RestoreOutcome | null {
  const ready = printed('Ready');
  const work = printed('Work');
  if (ready === undefined || work === undefined) return null;
  const size = printed('Size');
  return {
    route: printed('Route') === 'direct' ? 'direct' : 'relay',
    work,
    hasLostAttributes: ready === 'attributes-lost',
    size: size === undefined ? null : Number(size),
  };
}

function reportBytes({ own, others }: FolderRestore, { progress }: BackupContext): (done: number) => void {
  const total = others.reduce((sum, { bytes }) => sum + bytes, own.bytes);
  return (done) => progress('restoring on the target', Math.min(done, total), total, 'bytes');
}

function awaitTarget(restore: FolderRestore, context: BackupContext, waits = true): Promise<Printed> {
  const { source, policy, commands, own, isShared } = restore;
  const path = source.direct?.repository.startsWith('/') === true ? source.direct.repository : '/dev/null';
  const args = [source.id, own.id, source.program, path, String(policy.isAttack), String(isShared), String(waits)];
  const command = {
    title: `Look for ${source.program} and its results on the target`,
    script: `${MATCHES_PACKAGE}\n${AWAIT}`,
    args,
  };
  return commands.ask(command, reportBytes(restore, context));
}

/** restic is one file. Borg needs its Python. */
async function sendProgram({ source, policy, commands }: FolderRestore, { env }: BackupContext): Promise<void> {
  const path = source.program === 'restic' && process.platform === 'linux' ? findProgramPath('restic', env) : null;
  const lack = policy.isAttack ? 'is missing, or does not match its package' : 'is not installed';
  if (path === null) throw new TargetUnable(`${source.program} ${lack}`);
  const input = inputOf(await promisify(gzip)(readFileSync(path), { level: 1 }));
  await commands.ask({ title: "Send this laptop's restic", script: RECEIVE_PROGRAM, args: [], input });
}

/** The store's credentials may be able to delete backups. After an attack, the target gets none. */
async function findDirectAccess(restore: FolderRestore, isMounted: boolean): Promise<RepositoryAccess | null> {
  const { source, policy } = restore;
  const { direct } = source;
  if (direct === null || !policy.isLive || policy.isAttack) return null;
  if (direct.repository.startsWith('/')) return isMounted ? direct : null;
  for (const [name, value] of Object.entries(direct.env))
    if (STORE_SECRET.test(name) && !(await policy.mayReceive(Buffer.from(value)))) return null;
  return direct;
}

function argsOf({ source, policy, own, others }: FolderRestore, route: string, access: RepositoryAccess): string[] {
  // A refresh keeps all folders on the standby's file system.
  const isHere = (folder: BackupFolder): boolean => folder === own || policy.standby?.next != null;
  const folders = [own, ...others].map((folder) => (isHere(folder) ? { ...folder, destination: '.' } : folder));
  const lines = folders.map(({ id, bytes, destination, path }) => [id, bytes, destination, `/${path}`].join('\t'));
  return [route, source.program, source.point, access.repository, lines.join('\n'), ...access.options];
}

function secretsOf({ password, key }: RepositorySource, access: RepositoryAccess): Buffer {
  const { env, certificates = '', sshFiles = [] } = access;
  const encode = (value: Uint8Array | string): string => Buffer.from(value).toString('base64');
  const files = [...sshFiles].map(([name, content]) => `${name}:${encode(content)}`).join(' ');
  const encoded = [password ?? '', key ?? '', certificates].map(encode);
  const variables = Object.entries(env).map(([name, value]) => `${name}=${value.trim()}`);
  return Buffer.from([...encoded, files, ...variables, '', ''].join('\n'));
}

function startDirectly(restore: FolderRestore, access: RepositoryAccess): Promise<void> {
  const { source, commands } = restore;
  return commands.run({
    title: `Start ${source.program} on the target`,
    script: DETACH,
    args: [withCommonPart(RESTORE), ...argsOf(restore, 'direct', access)],
    input: inputOf(secretsOf(source, access)),
  });
}

/** Returns why the relay has refused a request, or null. */
async function restoreThroughRelay(
  restore: FolderRestore,
  server: RelayServer,
  context: BackupContext,
): Promise<string | null> {
  const { source, commands } = restore;
  const relay = openRelay(source.program, server, context);
  const report = reportBytes(restore, context);
  async function* stream(): AsyncGenerator<Uint8Array> {
    yield secretsOf(source, relay.access);
    let sent = 0;
    for await (const chunk of relay.answers) {
      sent += chunk.length;
      report(sent);
      yield chunk;
    }
  }
  try {
    await commands.run({
      title: `Run ${source.program} on the target, through the read-only relay`,
      script: RESTORE,
      args: argsOf(restore, 'relay', relay.access),
      input: { stream: stream(), isSelfChecking: true, isDialogue: true },
      onOutput: (bytes) => relay.request(bytes),
    });
    return relay.refusal();
  } finally {
    relay.close();
  }
}
