/**
 * A stand-in for RDS: moto keeps the objects, and this proxy adds what moto lacks. It splits each list of snapshots into
 * two pages, lists automated backups with their windows, lets a test choose states, and gives a restored database the address of a real server.
 */
import { once } from 'node:events';
import { createServer, type IncomingMessage } from 'node:http';
import { text } from 'node:stream/consumers';
import { z } from 'zod';
import { type Moto, startMoto } from './moto.ts';

export interface RdsStandIn extends Omit<Moto, 'url'> {
  url: string;
  /** The parameters of each request that may change something. */
  changes: URLSearchParams[];
  /** Replaces the state of the databases that were restored. */
  state: string | undefined;
  /** The API's error code for all requests to a region. */
  outages: Map<string, string>;
  /** The XML of each automated backup in eu-west-1, which starts with its element's name. */
  backups: string[];
}

export const MADE_UP_CREDENTIALS = '[default]\naws_access_key_id = made-up\naws_secret_access_key = made-up\n';

const IS_RESTORED = /-(?:test-\w{8}|\d{8}-\d{6}-\w{6}(?:-\w{6})?|dr)(?:-1)?$/u;

/** @param restoredHost Returns where the real server of a restored database is. */
export async function startRdsStandIn(restoredHost: () => string): Promise<RdsStandIn> {
  const moto = await startMoto();

  async function reply(request: IncomingMessage): Promise<{ status: number; body: string }> {
    const body = await text(request);
    const params = new URLSearchParams(body);
    const action = params.get('Action') ?? '';
    const region = /\/([\w-]+)\/\w+\/aws4_request/u.exec(request.headers.authorization ?? '')?.[1] ?? '';
    const outage = standIn.outages.get(region);
    if (outage !== undefined)
      return { status: 400, body: `<ErrorResponse><Error><Code>${outage}</Code></Error></ErrorResponse>` };
    if (/^(?:Restore|Create|Delete)/u.test(action)) standIn.changes.push(params);
    if (action.endsWith('Snapshots') && !params.has('Marker')) {
      const result = `<${action}Result><Marker>second</Marker></${action}Result>`;
      return { status: 200, body: `<${action}Response>${result}</${action}Response>` };
    }
    if (action.endsWith('AutomatedBackups')) {
      const list = action.replace('Describe', '');
      const items = standIn.backups.filter((xml) => region === 'eu-west-1' && xml.startsWith(`<${list.slice(0, -1)}>`));
      const result = `<${action}Result><${list}>${items.join('')}</${list}></${action}Result>`;
      return { status: 200, body: `<${action}Response>${result}</${action}Response>` };
    }
    const headers = z.record(z.string(), z.string()).parse({ ...request.headers });
    Reflect.deleteProperty(headers, 'content-length');
    const answer = await fetch(moto.url, { method: 'POST', headers, body: body.replace('&Marker=second', '') });
    const found = await answer.text();
    if (!IS_RESTORED.test(params.get('DBInstanceIdentifier') ?? params.get('DBClusterIdentifier') ?? ''))
      return { status: answer.status, body: found };
    const moved = found.replace(/>[\w.-]+\.rds\.amazonaws\.com</gu, () => `>${restoredHost()}<`);
    const inState = moved.replace(/(?<=<DBInstanceStatus>)[\w-]+/u, (own) => standIn.state ?? own);
    return { status: answer.status, body: inState };
  }

  const server = createServer((request, response) => {
    reply(request).then(
      ({ status, body }) => response.writeHead(status).end(body),
      () => response.destroy(),
    );
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const standIn: RdsStandIn = {
    ...moto,
    url: `http://127.0.0.1:${z.object({ port: z.int() }).parse(server.address()).port}`,
    changes: [],
    state: undefined,
    outages: new Map(),
    backups: [],
    async stop() {
      server.close();
      await moto.stop();
    },
  };
  return standIn;
}
