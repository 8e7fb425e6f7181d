/** Loads a snapshot into a running Redis or Valkey server. It takes twice the memory of the data. */
import type { StepAction } from '../../../contract/step.ts';
import { scriptFile } from '../../base/shell/script-file.ts';
import { type LoadTarget, type ReplacedData, stagedFile, keptName, script } from '../core/load-target.ts';
import { requireEmpty } from '../core/require-empty.ts';

const LOAD = scriptFile(new URL('./load.sh', import.meta.url));
const COUNT_DATABASES = `$BLACKSTART_CLIENT info keyspace | awk '/^db/ { n++ } END { if (NR) print n + 0 }'`;

export function intoRedis(target: LoadTarget): StepAction[] {
  const { mode, fact } = target;
  const load: StepAction = {
    title: 'Load the snapshot into a staging server, keep the previous keys, replicate it and count the keys',
    run: target.client(script([LOAD], fact('new'), fact('kept')), true),
    stdin: stagedFile(target, 'data'),
    capture: keptName(target),
    on_failure: {
      left: `If the keys were already replaced, the previous ones are in ${fact('kept')}.rdb in the data directory.`,
    },
  };
  if (mode === 'replace') return [load];
  return [requireEmpty('The server has no keys', target.client(script([COUNT_DATABASES]))), load];
}

export const describePutBack = ({ kept }: ReplacedData): string =>
  `stop the server, copy ${kept} over its snapshot (usually dump.rdb), and start it with appendonly off. If that was on, then run: CONFIG SET appendonly yes`;
