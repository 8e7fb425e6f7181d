/** Reads what a merge must know about its target. Each use is a new login. */
import { EngineError } from '../../../../contract/errors.ts';
import type { Snapshot, WholeServer } from '../../../../contract/snapshot.ts';
import { scriptFile } from '../../../base/shell/script-file.ts';
import { lastWords } from '../../../base/tool/last-words.ts';
import type { TaskContext } from '../../../rebuild/task.ts';
import { SSH_SERVER } from '../steps/server-target.ts';
import { ProductionHost } from '../../../snapshots/sources/production-host.ts';
import { type ConfigFile, type ServerSetup, fileOfRoot } from '../../../snapshots/store/source.ts';

export const TARGET_VERBS = [SSH_SERVER, scriptFile(new URL('./target-verbs.sh', import.meta.url))].join('\n');
const SUBJECT = { verbs: TARGET_VERBS, variables: {} };

export const STATE_FOLDER = '/var/lib/blackstart-server';

const otherKind = (): EngineError =>
  new EngineError('refused', 'The snapshot is not of a whole server.', { hint: 'Choose another snapshot.' });

export function serverOf({ runtime }: Pick<Snapshot, 'runtime'>): WholeServer {
  if (runtime.kind === 'server') return runtime;
  throw otherKind();
}

export async function openSetup({ open }: TaskContext): Promise<ServerSetup> {
  const { server } = (await open()).values;
  if (server !== undefined) return server;
  throw otherKind();
}

/** The output of an action's command is limited and masked, so it cannot carry whole files. */
export function onTarget<T>(
  { comparing, signal }: TaskContext,
  work: (host: ProductionHost) => Promise<T>,
): Promise<T> {
  if (comparing?.access != null) return ProductionHost.use(comparing.access, SUBJECT, signal, work);
  throw new EngineError('refused', 'A server can only be rebuilt by a runbook that has the step compare.', {
    hint: 'Add the step again.',
  });
}

/** @throws EngineError `bad` */
export async function readRequired(host: ProductionHost, path: string): Promise<Buffer> {
  const { status, stdout, stderr } = await host.ask('read', [path]);
  if (status === 0) return stdout;
  throw new EngineError('bad', `${path} cannot be read on the target (${lastWords(stderr)}).`, {
    hint: 'Use a newly installed server.',
  });
}

export async function readOperator(host: ProductionHost): Promise<{ account: string; port: string }> {
  const [account = 'root', port = '22'] = (await host.ask('operator')).stdout.toString().trim().split(' ');
  return { account, port };
}

/** The lists that the script after `stage` reads, with one entry on each line. */
export function planFiles(lists: Readonly<Record<string, readonly string[]>>): ConfigFile[] {
  return Object.entries(lists).map(([name, entries]) => {
    const lines = entries.filter((entry) => !entry.includes('\n')).map((entry) => `${entry}\n`);
    return fileOfRoot(`/.plan/${name}`, lines.join(''));
  });
}
