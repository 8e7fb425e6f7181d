/** Implements `blackstart isolated`, which runs the `application` of a system file on a throwaway host. */
import { text } from 'node:stream/consumers';
import { describeError } from '../../../contract/errors.ts';
import type { ProgramAnswer } from '../../base/tool/start-attached.ts';
import { type IsolationSpec, parseIsolationArgs } from './isolation-spec.ts';
import { askApplication, stopApplication } from './running-application.ts';
import { MissingPrerequisiteError } from '../throwaway-host.ts';

/**
 * `check` takes the same arguments as `start`. If isolation is not possible, it fails with one line that names the
 * missing prerequisite. `start` runs `bridge` inside the host's network.
 */
export async function runIsolatedTool(
  [verb, ...args]: readonly string[],
  env: Readonly<Record<string, string | undefined>>,
): Promise<ProgramAnswer> {
  try {
    const spec = parseIsolationArgs(args, env);
    if (spec.folder === '') return failure(ONLY_FOR_STEPS);
    if (verb === 'ask') return (await askApplication(spec)) ?? failure('The application is not running.');
    if (verb === 'stop') await stopApplication(spec.folder);
    else if (verb === 'bridge') await bridge(spec);
    else if (verb === 'start' || verb === 'check') await (await import('./supervise.ts')).supervise(spec, verb, args);
    else return failure(ONLY_FOR_STEPS);
    return { status: 0, stdout: '', stderr: '' };
  } catch (thrown) {
    return failure(thrown instanceof MissingPrerequisiteError ? thrown.message : describeError(thrown));
  }
}

const ONLY_FOR_STEPS = 'This command is only for use by rehearsal steps.';
const failure = (why: string): ProgramAnswer => ({ status: 1, stdout: '', stderr: `${why}\n` });

async function bridge(spec: IsolationSpec): Promise<void> {
  process.chdir(spec.folder);
  await (await import('./database-bridge.ts')).bridgeDatabases(spec);
  process.stdout.write('ready\n');
  await text(process.stdin);
}
