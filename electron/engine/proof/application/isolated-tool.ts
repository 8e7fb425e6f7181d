/** `blackstart isolated`: the program of the steps that start and ask an application in a rehearsal. */
import { describeError } from '../../../contract/errors.ts';
import type { ProgramAnswer } from '../../base/tool/start-attached.ts';
import { sendRequest } from './control.ts';
import { Lacking, type Order, readOrder, requireProgram } from './order.ts';

const DONE: ProgramAnswer = { status: 0, stdout: '', stderr: '' };

/** `check` takes the words of `start`. It fails, with one line that says what is lacking, where `start` could not isolate. */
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
        (await sendRequest(folder, { do: 'ask', argv, isHttp, service })) ?? failure('The application does not run.')
      );
    if (folder === '' || (verb !== 'start' && verb !== 'check'))
      return failure('Only the steps of a rehearsal run this command.');
    await isolate(order, verb);
    return DONE;
  } catch (thrown) {
    return failure(thrown instanceof Lacking ? thrown.message : describeError(thrown));
  }
}

const failure = (why: string): ProgramAnswer => ({ status: 1, stdout: '', stderr: `${why}\n` });

/** What only a start needs is loaded here, since `ask` runs again and again. */
async function isolate(order: Order, verb: 'start' | 'check'): Promise<void> {
  await (await import('./own-network.ts')).enterOwnNetwork(order);
  if (order.mysql.length > 1) throw new Lacking('An application with one MySQL database. Name it in application.data.');
  if (order.address !== null) requireProgram(order, 'curl', 'curl');
  const box =
    order.compose === undefined
      ? (await import('./command-box.ts')).commandBox(order)
      : new (await import('./compose-box.ts')).ComposeBox(order, order.compose);
  await (verb === 'check' ? box.check() : (await import('./supervise.ts')).supervise(order, box));
}
