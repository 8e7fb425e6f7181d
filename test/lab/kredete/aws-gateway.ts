/**
 * Per-region gateway to the emulated AWS. It adds what moto lacks: it rejects requests signed for the wrong region,
 * returns the addresses of the lab's real databases, and applies promotions and DNS changes for real.
 */
import { once } from 'node:events';
import { createServer, type IncomingMessage, request, type Server } from 'node:http';
import { buffer } from 'node:stream/consumers';
import { z } from 'zod';
import { AWS_URL } from '../units/moto.ts';

export interface RealEffects {
  /** Addresses of real servers, keyed by the name of the instance or cluster that they represent. */
  hosts?: Readonly<Record<string, string>>;
  promote?(): void;
  moveName?(address: string): void;
}

export interface AwsGateway {
  url: string;
  server: Server;
}

interface Reply {
  status: number;
  headers?: IncomingMessage['headers'];
  body: Buffer | string;
}

const PROMOTION = /\bAction=(?:PromoteReadReplica|FailoverDBCluster|RemoveFromGlobalCluster)&/u;
/** Canned response, because moto cannot remove a secondary. */
const REMOVED = '<RemoveFromGlobalClusterResponse><RemoveFromGlobalClusterResult/></RemoveFromGlobalClusterResponse>';

export async function openAwsGateway(region: string, effects: RealEffects): Promise<AwsGateway> {
  const server = createServer((asked, answer) => {
    replyTo(asked, region, effects).then(
      ({ status, headers, body }) => answer.writeHead(status, headers).end(body),
      () => answer.destroy(),
    );
  });
  await once(server.listen(0, '127.0.0.1').unref(), 'listening');
  return { server, url: `http://127.0.0.1:${z.object({ port: z.int() }).parse(server.address()).port}` };
}

async function replyTo(asked: IncomingMessage, region: string, effects: RealEffects): Promise<Reply> {
  const [, signedFor, service] = /\/([\w-]+)\/(\w+)\/aws4_request/u.exec(asked.headers.authorization ?? '') ?? [];
  const sent = await buffer(asked);
  if (signedFor !== (service === 'route53' ? 'us-east-1' : region))
    return { status: 403, body: 'Credential should be scoped to a valid region.' };
  if (service !== 'rds' && service !== 'route53') return passOn(asked, sent);
  const text = sent.toString();
  const reply = text.includes('Action=RemoveFromGlobalCluster&')
    ? { status: 200, body: REMOVED }
    : await passOn(asked, sent);
  const address = /<ChangeBatch>.*<Value>([^<]+)</su.exec(text)?.[1];
  if (reply.status === 200 && PROMOTION.test(text)) effects.promote?.();
  if (reply.status === 200 && address !== undefined) effects.moveName?.(address);
  const body = reply.body
    .toString()
    .replace(/>([\w-]+)\.[\w.-]+\.rds\.amazonaws\.com</gu, (whole, name: string) =>
      effects.hosts?.[name] === undefined ? whole : `>${effects.hosts[name]}<`,
    )
    .replaceAll('<Status>Success:', '<Status>Failure:'); // moto's health checks never fail on their own.
  return { status: reply.status, body };
}

function passOn({ method, headers, url: path }: IncomingMessage, sent: Buffer): Promise<Reply> {
  return new Promise((resolve, reject) => {
    request(AWS_URL, { method, headers, path }, (reply) => {
      buffer(reply).then((body) => resolve({ status: reply.statusCode ?? 502, headers: reply.headers, body }), reject);
    })
      .on('error', reject)
      .end(sent);
  });
}
