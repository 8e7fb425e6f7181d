/** Tests TCP connectivity to the database servers of a runbook that defines no targets. */
import { connect } from 'node:net';
import type { TargetTest } from '../../../contract/place-tests.ts';
import type { Runbook } from '../../../contract/runbook.ts';
import { setAnswerTimeout } from '../../base/platform/answer-timeout.ts';

const CONNECT_MS = 5000;

/** Lists the servers named in the steps' environment variables. */
export function listServers({ steps }: Runbook, fill: (text: string) => string): { host: string; port: number }[] {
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

export function testTcpPort({ host, port }: { host: string; port: number }): Promise<TargetTest> {
  return new Promise((resolve) => {
    const socket = connect({ host, port });
    const timer = setAnswerTimeout(() => end(false, 'The connection timed out.'), CONNECT_MS);
    const end = (ok: boolean, words: string): void => {
      clearTimeout(timer);
      socket.destroy();
      resolve({ title: `${host}, port ${port}`, findings: [{ about: 'login', outcome: ok ? 'pass' : 'fail', words }] });
    };
    socket.once('connect', () => end(true, 'The port is open. Login was not tested.'));
    socket.once('error', (error) => end(false, `The connection failed: ${error.message}.`));
  });
}
