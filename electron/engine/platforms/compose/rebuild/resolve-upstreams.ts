/** Gets an nginx container running while some of its upstreams have not been rebuilt, and reloads it after each one. */

import { createTurns } from '../../../base/platform/turns.ts';
import { nulSeparated, type RebuildTask } from '../../../rebuild/task.ts';
import { findProxySnapshots } from '../../../snapshots/links/stored-links.ts';

/** The systems behind one proxy are rebuilt in parallel. */
const takeTurn = createTurns();

/** A failure is only a warning, because the health check and the comparison judge the result. */
export const resolveUpstreams: RebuildTask = async ({ snapshot, store, isLive, run, print, signal }) => {
  const proxies = [snapshot(), ...findProxySnapshots(store, snapshot())].flatMap(({ links }) => links?.proxies ?? []);
  for (const { at, static_upstreams: all } of proxies) {
    // A name with a dot comes from DNS, which only a rehearsal lacks.
    const names = all.filter((name) => /^\w[\w.-]*$/u.test(name) && !(isLive && name.includes('.')));
    if (!('container' in at) || names.length === 0) continue;
    const input = nulSeparated([at.project, at.service, at.container, names.join(' ')]);
    const { ok, error } = await takeTurn(at.container, () => run(input), signal);
    if (!ok) print(`Warning: The proxy ${at.container} was not reloaded. ${error}`);
  }
  return {};
};
