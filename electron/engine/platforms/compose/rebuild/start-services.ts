/** Starts the services of a Compose project. */
import { explainStart, judgeStart } from '../../../rebuild/failed-services.ts';
import { nulSeparated, type RebuildTask, type Runner } from '../../../rebuild/task.ts';
import { findValue, readValue } from '../../../runbooks/system-file/rebuild/task-values.ts';

/** Compose waits for a service to become healthy without any limit, and Podman only runs health checks under systemd. */
const UP_MS = 10 * 60_000;

export const up: Runner<'compose-up'> = async (context) => {
  const { args, values, open, run } = context;
  // Without a list of services, Compose would start all of them.
  if (args.services === '') return {};
  // An error message of Compose can quote a secret.
  await open();
  const judge = args.services === findValue(values, 'compose_started') ? judgeStart : explainStart;
  return judge(context, await run(undefined, UP_MS), args.services.split(' '));
};

/** Compose gives up at the first service that fails. The others are started without it, as they are after a reboot. */
export const startRemaining: RebuildTask = async (context) => {
  const { values, services, open, print, run } = context;
  let candidates = readValue(values, 'compose_started').split(' ');
  for (;;) {
    const listed = (await services?.list()) ?? [];
    // Compose only waits for the services that it is given, so those that are still starting stay in the list.
    const remaining = listed
      .filter(({ name, health }) => candidates.includes(name) && health !== 'unhealthy')
      .filter(({ state, restarts }) => state === 'stopped' || (state === 'running' && restarts === 0));
    const waiting = remaining.filter(({ state }) => state === 'stopped').map(({ name }) => name);
    if (waiting.length === 0 || remaining.length === candidates.length) return {};
    candidates = remaining.map(({ name }) => name);
    print(`Starting without the failed services: ${waiting.join(', ')}.`);
    await open();
    const result = await run(nulSeparated(candidates), UP_MS);
    const judged = await judgeStart(context, result, candidates);
    if (result.ok || judged.problem !== undefined) return judged;
  }
};
