/** Says what a proposal lacks without a server system. No side effects. */
import { joinWithAnd } from '../../../contract/wording.ts';
import { isServerRow, listSuperseded, nameOfRow, type Row } from './server-rows.ts';

const NOT_STORED =
  "The server's accounts, firewall and packages are not stored, so a rebuild needs the internet for packages.";

export function adviseServerSystem(rows: readonly Row[]): string[] {
  const server = rows.find(isServerRow);
  if (server === undefined)
    return [`${NOT_STORED} A server system stores them. It requires dpkg, systemd, and a login as root or with sudo.`];
  const name = nameOfRow(server);
  const superseded = joinWithAnd(listSuperseded(rows).map(nameOfRow));
  const overlap = superseded === '' ? [] : [`${name} includes ${superseded}, which you can remove once it is Ready.`];
  if (server.added !== undefined || server.failure !== undefined) return [];
  if (server.isSelected) return overlap;
  const advice = `To protect everything outside containers, add the server system ${name}.`;
  return [[NOT_STORED, advice, ...overlap].join(' ')];
}
