/** The action of a `restore` step with `replace: false`, which fails where the step would replace anything. */
import { quoteTemplate } from '../../../../../contract/quoting.ts';
import type { StageOrder } from '../../../../../contract/stage-order.ts';
import type { StepAction } from '../../../../../contract/step.ts';
import { PSQL } from './load-commands.ts';
import type { RestoreSpelling } from './restore-spelling.ts';

/** A folder that is created here is private. */
const COUNT = {
  folder: 'set -e; mkdir -p -m 700 -- "$1"; ls -A "$1/." | wc -l',
  sqlite: 'set -e; mkdir -p -m 700 -- "$(dirname -- "$1")"; if [ -e "$1" ]; then echo 1; else echo 0; fi',
};

function countPresent(into: StageOrder['into'], { place, placer, target }: RestoreSpelling): string[] {
  if (into === 'folder' || into === 'sqlite') return placer.onMachineOf(place, ['sh', '-c', COUNT[into], 'sh', target]);
  if (into === 'postgres') {
    const query = `SELECT count(*) FROM pg_database WHERE datname = '${quoteTemplate(target, '|sql')}'`;
    return placer.at(place, [...PSQL, '-At', '--dbname=postgres', `--command=${query}`]);
  }
  const ask = place.behaviour.ask?.([`SELECT count(*) FROM schemata WHERE schema_name = '${target}'`]) ?? [];
  return placer.at(place, [...ask, '--database=information_schema']);
}

export function requireEmpty(into: StageOrder['into'], spelling: RestoreSpelling): StepAction {
  const title = into === 'folder' ? 'The folder is empty' : 'The database is not there yet';
  return {
    title: 'Check that nothing would be replaced',
    run: countPresent(into, spelling),
    verify: [{ title, number: { equals: 0 } }],
  };
}
