/** Implements `blackstart isolated`, which rehearsal steps use to start and query an application. */
import { describeError } from '../../../contract/errors.ts';
import type { ProgramAnswer } from '../../base/tool/start-attached.ts';
import { sendRequest } from './control.ts';
import { Lacking, type Order, readOrder, requireProgram } from './order.ts';

const DONE: ProgramAnswer = { status: 0, stdout: '', stderr: '' };

/**
 * `check` takes the same arguments as `start`. If isolation is not possible, it fails with one line that names the
 * missing prerequisite.
 */
export async function runIsolatedTool(
  [verb, ...words]: readonly string[],
  env: Readonly<Record<string, string | undefined>>,
): Promise<ProgramAnswer> {
  try {
    const order = readOrder(words, env);
    const { folder, argv, isHttp, service } = order;
    if (verb === 'stop') return (await sendRequest(folder, { do: 'stop' })) ?? DONE;
    if (verb === 'ask')
      return (
        (await sendRequest(folder, { do: 'ask', argv, isHttp, service })) ?? failure('The application is not running.')
      );
    if (folder === '' || (verb !== 'start' && verb !== 'check'))
      return failure('This command is only for use by rehearsal steps.');
    await isolate(order, verb);
    return DONE;
  } catch (thrown) {
    return failure(thrown instanceof Lacking ? thrown.message : describeError(thrown));
  }
}

const failure = (why: string): ProgramAnswer => ({ status: 1, stdout: '', stderr: `${why}\n` });

/** Imports the startup modules lazily, because `ask` runs frequently and does not need them. */
async function isolate(order: Order, verb: 'start' | 'check'): Promise<void> {
  await (await import('./own-network.ts')).enterOwnNetwork(order);
  if (order.mysql.length > 1) throw new Lacking('An application with at most one MySQL database. Specify it in application.data.');
  if (order.address !== null) requireProgram(order, 'curl', 'curl');
  const box =
    order.compose === undefined
      ? (await import('./command-box.ts')).commandBox(order)
      : new (await import('./compose-box.ts')).ComposeBox(order, order.compose);
  await (verb === 'check' ? box.check() : (await import('./supervise.ts')).supervise(order, box));
}
