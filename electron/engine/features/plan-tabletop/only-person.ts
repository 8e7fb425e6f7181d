/** Finds tasks that only one person has ever performed, according to the audit log. No side effects. */
import type { Facts } from '../../../contract/scenario/facts.ts';
import { joinWithAnd } from '../../../contract/wording.ts';
import { nameKey } from '../../audit-log/people/person-name.ts';

export interface RecordedTask {
  /** Completes the phrase "the only person who has …". */
  done: string;
  /** Everyone who has performed the task. */
  by: readonly string[];
}

const MAX_TASKS = 3;

/** If several people qualify, returns the one with the most tasks. */
export function findOnlyPerson(tasks: readonly RecordedTask[]): Facts {
  const alone = tasks.flatMap(({ done, by: [name, ...others] }) =>
    name !== undefined && others.every((other) => nameKey(other) === nameKey(name)) ? [{ done, name }] : [],
  );
  const [most = []] = [...Map.groupBy(alone, ({ name }) => nameKey(name)).values()].sort((a, b) => b.length - a.length);
  if (most[0] === undefined) return {};
  return { only_person: most[0].name, only_done: joinWithAnd(most.slice(0, MAX_TASKS).map(({ done }) => done)) };
}
