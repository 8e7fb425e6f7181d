/** Implements `blackstart isolated`, which rehearsal steps use to start and query an application. */
import { describeError } from '../../../contract/errors.ts';
import type { ProgramAnswer } from '../../base/tool/start-attached.ts';
import { sendRequest } from './control.ts';
import { MissingPrerequisiteError, type IsolationSpec, parseIsolationArgs, requireProgram } from './isolation-spec.ts';

const DONE: ProgramAnswer = { status: 0, stdout: '', stderr: '' };

/**
 * `check` takes the same arguments as `start`. If isolation is not possible, it fails with one line that names the
 * missing prerequisite.
 */
export async function runIsolatedTool(
  [verb, ...args]: readonly string[],
  env: Readonly<Record<string, string | undefined>>,
): Promise<ProgramAnswer> {
  try {
    const spec = parseIsolationArgs(args, env);
    const { folder, argv, isHttp, service } = spec;
    if (verb === 'stop') return (await sendRequest(folder, { do: 'stop' })) ?? DONE;
    if (verb === 'ask')
      return (
        (await sendRequest(folder, { do: 'ask', argv, isHttp, service })) ?? failure('The application is not running.')
      );
    if (folder === '' || (verb !== 'start' && verb !== 'check'))
      return failure('This command is only for use by rehearsal steps.');
    await isolate(spec, verb);
    return DONE;
  } catch (thrown) {
    return failure(thrown instanceof MissingPrerequisiteError ? thrown.message : describeError(thrown));
  }
}

const failure = (why: string): ProgramAnswer => ({ status: 1, stdout: '', stderr: `${why}\n` });

/** Imports the startup modules lazily, because `ask` runs frequently and does not need them. */
async function isolate(spec: IsolationSpec, verb: 'start' | 'check'): Promise<void> {
  await (await import('./own-network.ts')).enterNetworkNamespace(spec);
  if (spec.mysql.length > 1)
    throw new MissingPrerequisiteError(
      'An application with at most one MySQL database. Specify it in application.data.',
    );
  if (spec.address !== null) requireProgram(spec, 'curl', 'curl');
  const box =
    spec.compose === undefined
      ? (await import('./command-box.ts')).createCommandRuntime(spec)
      : new (await import('./compose-box.ts')).ComposeRuntime(spec, spec.compose);
  await (verb === 'check' ? box.check() : (await import('./supervise.ts')).supervise(spec, box));
}
