/** Has a real exchange with a mail, directory, file or database server. None of them needs a login. */
import { type Protocol, type ProtocolCheck, portOfCheck, programsOfCheck } from '../../contract/health-checks.ts';
import { toSentence } from '../../contract/wording.ts';
import { lastWords } from '../base/tool/last-words.ts';
import {
  type CheckedSite,
  failed,
  missingProgram,
  type Outcome,
  passed,
  unknown,
  unreachable,
} from './checked-site.ts';
import { type ClientAnswer, CURL_NOT_CONNECTED, inBrackets, runClient } from './run-client.ts';
import { ANSWER_SECONDS, CONNECT_SECONDS, CURL } from '../rebuild/page-request.ts';

interface Exchange {
  argv(address: string, port: string): string[];
  /** A server that asks for a login has answered too. */
  hasAnswered(answer: ClientAnswer): boolean;
}

const CURL_UNSUPPORTED = 1;
const CURL_LOGIN_DENIED = 67;
/** The result codes strongerAuthRequired, confidentialityRequired, inappropriateAuthentication and insufficientAccessRights. */
const LDAP_LOGIN_NEEDED = [8, 13, 48, 50];

/** The comparison judges the certificate, which is not valid for an address. */
function withCurl(scheme: Protocol, command: string): Exchange {
  return {
    argv: (address, port) => [
      ...CURL,
      '--insecure',
      '--request',
      command,
      '--url',
      `${scheme}://${inBrackets(address)}:${port}/`,
    ],
    hasAnswered: ({ status }) => status === 0 || status === CURL_LOGIN_DENIED,
  };
}

const LDAPSEARCH = ['ldapsearch', '-x', '-o', 'tls_reqcert=never', '-o', `nettimeout=${CONNECT_SECONDS}`];
const ROOT_ENTRY = ['-b', '', '-s', 'base', 'namingContexts'];

/** curl speaks LDAP too, but hangs when it closes a TLS connection to Samba. */
function withLdapsearch(scheme: Protocol): Exchange {
  return {
    argv: (address, port) => [...LDAPSEARCH, '-H', `${scheme}://${inBrackets(address)}:${port}`, ...ROOT_ENTRY],
    hasAnswered: ({ status }) => status === 0 || (status !== null && LDAP_LOGIN_NEEDED.includes(status)),
  };
}

const EXCHANGES: Readonly<Record<Protocol, Exchange>> = {
  smtp: withCurl('smtp', 'NOOP'),
  smtps: withCurl('smtps', 'NOOP'),
  imap: withCurl('imap', 'NOOP'),
  imaps: withCurl('imaps', 'NOOP'),
  pop3: withCurl('pop3', 'CAPA'),
  pop3s: withCurl('pop3s', 'CAPA'),
  ldap: withLdapsearch('ldap'),
  ldaps: withLdapsearch('ldaps'),
  smb: {
    argv: (address, port) => [
      'smbclient',
      '--configfile=/dev/null',
      '--use-kerberos=off',
      '--user=%',
      `--timeout=${ANSWER_SECONDS}`,
      `--port=${port}`,
      `--list=${address}`,
    ],
    hasAnswered: ({ status, stdout, stderr }) =>
      status === 0 || /NT_STATUS_(?:ACCESS_DENIED|LOGON_FAILURE)/u.test(`${stdout.text}${stderr.text}`),
  },
  postgres: {
    argv: (address, port) => ['pg_isready', `--host=${address}`, `--port=${port}`, `--timeout=${CONNECT_SECONDS}`],
    hasAnswered: ({ status }) => status === 0,
  },
  mysql: {
    argv: (address, port) => [
      'mariadb-admin',
      '--no-defaults',
      `--connect-timeout=${CONNECT_SECONDS}`,
      '--protocol=tcp',
      `--host=${address}`,
      `--port=${port}`,
      'ping',
    ],
    hasAnswered: ({ status }) => status === 0,
  },
};

/** Gopher is the protocol in which curl sends the least: an empty line. */
async function tryPort({ client, address }: CheckedSite, port: string): Promise<'open' | 'closed' | 'silent' | null> {
  const connect = ['--max-time', String(CONNECT_SECONDS), '--output', '/dev/null', '--write-out', '%{num_connects}'];
  const argv = [...CURL, ...connect, '--verbose', '--url', `gopher://${inBrackets(address)}:${port}/`];
  const answer = await runClient(client, { argv });
  if (answer === null) return null;
  if (answer.stdout.text.trim() === '1') return 'open';
  const isRefused = answer.status === CURL_NOT_CONNECTED && /refused/iu.test(answer.stderr.text);
  return isRefused ? 'closed' : 'silent';
}

/** A port that drops every packet looks like a server that is down, so only an active refusal counts. */
async function expectRefusal(site: CheckedSite, port: string): Promise<Outcome> {
  switch (await tryPort(site, port)) {
    case null:
      return missingProgram('curl', site.client);
    case 'open':
      return failed(`Port ${port} of ${site.address} accepts the connection.`);
    case 'closed':
      return passed('The connection was refused.');
    case 'silent':
      return unknown(`Port ${port} of ${site.address} neither accepts nor refuses the connection.`);
  }
}

export async function checkProtocol(check: ProtocolCheck, site: CheckedSite): Promise<Outcome> {
  const port = String(portOfCheck(check));
  if (check.refused === true) return expectRefusal(site, port);
  const exchange = EXCHANGES[check.protocol];
  const answer = await runClient(site.client, { argv: exchange.argv(site.address, port) });
  const [program = ''] = programsOfCheck(check);
  // Some builds of curl lack a protocol.
  if (answer === null || (program === 'curl' && answer.status === CURL_UNSUPPORTED))
    return missingProgram(answer === null ? program : `curl with ${check.protocol}`, site.client);
  if (exchange.hasAnswered(answer)) return passed();
  const said = lastWords(`${answer.stdout.text}\n${answer.stderr.text}`) || (answer.reason ?? '');
  const fault = `The exchange with ${inBrackets(site.address)}:${port} failed: ${toSentence(said)}`;
  return (await tryPort(site, port)) === 'open' ? failed(fault) : unreachable(fault);
}
