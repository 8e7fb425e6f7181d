/** Lets the readers of production read a rebuilt host. They run the command of the step `compare`. */
import { EngineError } from '../../../../contract/errors.ts';
import { createHostKeyReader } from '../../../audit-log/journal/host-keys.ts';
import { findProgram } from '../../../base/tool/find-program.ts';
import { startSshSession } from '../../../base/tool/ssh/ssh-session.ts';
import { hasSshTarget, readSshStage } from '../../../base/tool/ssh/ssh-stage.ts';
import { deferSession, type Session, startSession } from '../../../base/tool/start-session.ts';
import { fillArgv } from './programs.ts';
import type { RunContext, StepExecution } from './run-context.ts';
import { actionsOf } from '../../../../contract/step.ts';
import type { HostAccess } from '../../../snapshots/sources/host-access.ts';
import type { StepState } from '../state/state.ts';
import { runHelper } from './run-helper.ts';
import { hostWaitOf } from './ssh-problems.ts';
import type { SshLogin } from '../../../base/tool/ssh/ssh-route.ts';

/** Returns null if the step has no command, as in a cluster. */
export function rebuiltHostOf(context: RunContext, step: StepState): HostAccess | null {
  const { dataDir, folderJournal: journal, processEnv: env } = context;
  const { scope } = step.plan;
  const command = actionsOf(step.plan.block)[0]?.run;
  if (command === undefined) return null;
  const shell = {
    address: 'the rebuilt host',
    start: () => startShell(context, scope, command),
    login: () => loginOf(fillArgv(command, context.templateVariables(scope), {})),
  };
  return { folder: { dataDir, journal, options: { env } }, place: 'laptop', shell };
}

function loginOf(argv: readonly string[]): SshLogin | null {
  if (!hasSshTarget(argv)) return null;
  const stage = readSshStage(argv);
  return 'problem' in stage ? null : stage;
}

/** The readers' own login does not wait for the host. It reports the failure if the host stays away. */
export async function waitForRebuiltHost(
  context: RunContext,
  { step: { plan }, signal }: StepExecution,
): Promise<void> {
  const command = fillArgv(actionsOf(plan.block)[0]?.run ?? [], context.templateVariables(plan.scope), {});
  const hostWait = hostWaitOf(context, plan.path);
  if (hostWait === undefined || !hasSshTarget(command)) return;
  const env = context.toolEnvironment(plan.scope);
  const marker = `${context.id}/${plan.path}`;
  await runHelper(context, { argv: command.with(-1, ''), cwd: context.runDir, env, marker, signal, hostWait });
}

/** @throws EngineError if the address is invalid or the program is missing */
function startShell(context: RunContext, scope: string, command: readonly string[]): Session {
  const argv = fillArgv(command, context.templateVariables(scope), {});
  const env = context.toolEnvironment(scope);
  if (hasSshTarget(argv)) {
    const stage = readSshStage(argv);
    if ('problem' in stage) throw new EngineError('refused', stage.problem);
    const accepted = createHostKeyReader(context.folderJournal)();
    // The step's PATH also has the programs of a recovery kit.
    const processEnv = { ...context.processEnv, PATH: env['PATH'] };
    const login = { ...stage, withoutAgent: false, processEnv, accepted };
    // The connection test names the run's own connection, which saves the round trips of a login.
    const stopped = new AbortController();
    const test = { argv: argv.with(-1, ''), cwd: context.runDir, env, marker: context.id, signal: stopped.signal };
    const session = deferSession(
      runHelper(context, test).then(({ sshSocket: socket }) => startSshSession({ ...login, socket }, stage.line)),
    );
    stopped.signal.addEventListener('abort', () => session.stop());
    return { ...session, stop: () => stopped.abort() };
  }
  const [program = '', ...args] = argv;
  const found = findProgram(program, env, context.runDir);
  if ('problem' in found) throw new EngineError('not-found', found.problem);
  return startSession(found.path, args, env);
}
