import { expect, it } from 'vitest';
import { makeServerCertificate } from '../../../../electron/engine/base/secrets/certificates.ts';
import {
  findOwnCertificates,
  isServicePemFile,
} from '../../../../electron/engine/platforms/server/read/own-certificates.ts';

async function issue(...paths: string[]) {
  const { certificate, key } = await makeServerCertificate({
    names: ['mail.test'],
    addresses: [],
    days: 90,
    now: Date.now(),
  });
  return paths.map((path) => ({ path, text: `${certificate}\n${key}`, inData: null }));
}

const placeholder = await issue('/etc/ssl/certs/ssl-cert-snakeoil.pem', '/etc/imap/default.pem');
const bought = await issue('/etc/ssl/mail.pem');

it.each([
  ['a port needs it', placeholder, 993, ['/etc/imap/default.pem']],
  ['no port needs it', placeholder, 143, []],
  ['the server has a certificate of its own', [...placeholder, ...bought], 993, ['/etc/ssl/mail.pem']],
])("decides about a link to Debian's placeholder if %s", async (_, texts, port, expected) => {
  const { certificates } = await findOwnCertificates(texts, [{ port }], async () => []);
  expect(certificates.map(({ path }) => path)).toEqual(expected);
});

it("looks among a service's state if the server speaks TLS and its settings have no certificate", async () => {
  const own = await issue('/var/lib/directory/private/tls/cert.pem');
  const [ofClient] = await issue('/var/lib/directory/certs/client.pem');
  const withoutKey =
    ofClient === undefined ? [] : [{ ...ofClient, text: ofClient.text.replace(/-+BEGIN[ A-Z]+KEY[^]*/u, '') }];
  const find = async (texts: typeof own, port: number): Promise<string[]> => {
    const { certificates } = await findOwnCertificates(texts, [{ port }], async () => [...own, ...withoutKey]);
    return certificates.map(({ path }) => path);
  };
  expect(await find(placeholder, 636)).toEqual(['/var/lib/directory/private/tls/cert.pem']);
  expect(await find([], 389)).toEqual([]);
  expect(await find(bought, 636)).toEqual(['/etc/ssl/mail.pem']);
});

it.each([
  ['/var/lib/samba/private/tls/key.pem', true],
  ['/opt/chat/node_modules/tls/test.pem', false],
  ['/srv/shares/certs/customer.pem', false],
])("decides whether %s may be a service's", (path, expected) => {
  expect(isServicePemFile({ path, size: 2000 })).toBe(expected);
});
