import { expect, it } from 'vitest';
import { LongTasks, type TaskRequest } from '../../../electron/engine/window-api/long-tasks.ts';

function start(request: Partial<TaskRequest> = {}) {
  const clock = { time: 0, now: () => clock.time };
  const tasks = new LongTasks(clock, { emit: () => undefined });
  const end = Promise.withResolvers<void>();
  const ended = tasks.run({ kind: 'kit', title: 'Packing', stages: ['a', 'b', 'c', 'd'], ...request }, ({ signal }) => {
    signal.addEventListener('abort', () => end.reject(new Error('stopped')));
    return end.promise;
  });
  const task = tasks.find('kit') ?? expect.fail('The task is not listed');
  const list = () => tasks.handlers['task.list']().tasks;
  const stages = () => list()[0]?.stages.map(({ id, state }) => `${id} ${state}`);
  return { clock, tasks, task, end, ended, list, stages };
}

it('drops a stage that was passed over instead of calling it done, and adds an unexpected one where it runs', () => {
  const { task, stages } = start();
  task.report({ doing: 'Reading' });
  task.report({ stage: 'c' });
  expect(stages()).toEqual(['a done', 'c running', 'd pending']);
  task.report({ stage: 'x' });
  task.report({ done_bytes: 1, total_bytes: 2 });
  expect(stages()).toEqual(['a done', 'c done', 'x running', 'd pending']);
});

it('adds up the time of a stage that is entered twice', () => {
  const { clock, task, list } = start();
  for (const stage of ['a', 'b', 'a', 'c']) {
    task.report({ stage });
    clock.time += 1000;
  }
  expect(list()[0]?.stages.map(({ spent_ms }) => spent_ms)).toEqual([2000, 1000, 0, 0]);
});

it('lists a task with a result until it is dismissed', async () => {
  const { tasks, end, ended, list } = start({ hasResult: true });
  end.resolve();
  await ended;
  expect(list()).toMatchObject([{ state: 'ended' }]);
  expect(tasks.find('kit')).toBeUndefined();
  tasks.dismiss('kit');
  expect(list()).toEqual([]);
});

it('cancels only the named task, and forgets it once it has stopped', async () => {
  const { tasks, task, ended, list } = start({ hasResult: true });
  tasks.handlers['task.cancel']({ task: task.view.id + 1 });
  expect(list()).toMatchObject([{ state: 'running' }]);
  tasks.handlers['task.cancel']({ task: task.view.id });
  expect(list()).toMatchObject([{ state: 'stopping' }]);
  await expect(ended).rejects.toThrow('stopped');
  expect(list()).toEqual([]);
});
