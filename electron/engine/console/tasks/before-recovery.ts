/** What can be tried before a live run depends on it: whether its places answer, and whether a copy restores. */
import { connect } from 'node:net';
import { EngineError } from '../../../contract/errors.ts';
import type { BackupProof } from '../../../contract/prove.ts';
import type { PlaceTest } from '../../../contract/run-methods.ts';
import type { Runbook } from '../../../contract/runbook.ts';
import { fillForDisplay } from '../../recovery/run/rules/template-variables.ts';
import { PLACE_CHECK_PREFIX } from '../../runbooks/format/system/derived-checks.ts';
import { forReadiness, withOpenValues } from '../../runbooks/format/system/open-values.ts';
import { describePlace, Scene } from '../../runbooks/format/system/scene.ts';
import type { DataFolder } from '../data-folder/open-data-folder.ts';
import { runReadinessChecks, valuesFor, withRunbookSecrets } from '../data-folder/run-readiness-checks.ts';
import { backupsOf } from '../nightly/own-backups.ts';
import { proveCopy } from '../nightly/prove-copy.ts';

type Values = Readonly<Record<string, string>>;

const CONNECT_MS = 5000;

/** @param run its values count where `params` has none */
export async function testPlaces(folder: DataFolder, id: string, params: Values, run?: string): Promise<PlaceTest[]> {
  const read = folder.library.find(id).runbook;
  const { params: declared = {} } = withOpenValues(read).front;
  const ofRun =
    run === undefined ? [] : folder.runs.view(run).values.filter(({ name, value }) => name in declared && value !== '');
  const given = { ...Object.fromEntries(ofRun.map(({ name, value }) => [name, value])), ...params };
  const judged = forReadiness(read, given);
  const names = { values: valuesFor(folder, judged.runbook, judged.params).known, captures: new Set<string>() };
  const only = read.checks
    .filter((check) => check.id.startsWith(PLACE_CHECK_PREFIX) && check.follows !== undefined)
    .map((check) => check.id);
  if (only.length === 0) return Promise.all(listServers(read, (text) => fillForDisplay(text, names)).map(knock));
  const { checks } = await runReadinessChecks(folder, judged.runbook, { only, params: judged.params });
  const scene = new Scene(judged.runbook.system?.definition ?? null, 'check');
  return checks
    .filter((check) => only.includes(check.id))
    .map(({ id: check, outcome, summary }) => ({
      title: fillForDisplay(describePlace(scene.place(check.slice(PLACE_CHECK_PREFIX.length))), names),
      ok: outcome === 'unknown' ? null : outcome !== 'fail',
      words: outcome === 'pass' ? 'It answers and lets you in.' : summary,
    }));
}

/** Those that the steps of a runbook without places name in their variables. */
function listServers({ steps }: Runbook, fill: (text: string) => string): { host: string; port: number }[] {
  const all = steps.flatMap(({ block }) => {
    const {
      PGHOST,
      PGPORT = '5432',
      MYSQL_HOST,
      MYSQL_TCP_PORT = '3306',
    } = ('env' in block ? block.env : undefined) ?? {};
    const [host, port] = PGHOST === undefined ? [MYSQL_HOST, MYSQL_TCP_PORT] : [PGHOST, PGPORT];
    return typeof host === 'string' && typeof port === 'string' ? [{ host: fill(host), port: Number(fill(port)) }] : [];
  });
  const reachable = all.filter(({ host, port }) => /^[\w.:-]+$/u.test(host) && port > 0 && port < 65_536);
  return [...new Map(reachable.map((one) => [`${one.host} ${one.port}`, one])).values()];
}

function knock({ host, port }: { host: string; port: number }): Promise<PlaceTest> {
  return new Promise((resolve) => {
    const socket = connect({ host, port, timeout: CONNECT_MS });
    const end = (ok: boolean, words: string): void => {
      socket.destroy();
      resolve({ title: `${host}, port ${port}`, ok, words });
    };
    socket.once('connect', () => end(true, 'Something answers there. The login was not tried.'));
    socket.once('timeout', () => end(false, 'Nothing answers there.'));
    socket.once('error', (error) => end(false, `Nothing answers there: ${error.message}.`));
  });
}

/** With the checks of its runbook. @param copy its name */
export async function proveOfferedCopy(
  folder: DataFolder,
  { id, check, copy, by }: { id: string; check: string | null; copy: string; by: string },
): Promise<BackupProof> {
  const { runbook } = folder.library.find(id);
  const own = backupsOf(folder, runbook).find((one) => one.check.id === check);
  if (own === undefined)
    throw new EngineError('refused', 'The runbook has no check of this backup.', {
      hint: 'Prove the copy by its path.',
    });
  const { at, endpoint, region, credentials, database, stanza, cipher } = own.check;
  return withRunbookSecrets(folder, runbook, async (secrets) => {
    const passphrase = secrets.get(cipher?.secret ?? '')?.bytes();
    const backup = await folder.proofs.recognise(
      { at, endpoint, region, credentials, database, stanza },
      { secrets, passphrase },
    );
    const found = backup.copies.find(({ name }) => name === copy);
    if (found === undefined)
      throw new EngineError('not-found', `The copy ${copy} is not at ${at}.`, { hint: 'Prove it by its path.' });
    return proveCopy(
      folder,
      own,
      { backup, copy: found, choice: { by: 'person', among: backup.copies.length }, by, secrets },
      'lowered',
    );
  });
}
