import { expect, it } from 'vitest';
import { makeServerCertificate } from '../../../../electron/engine/base/secrets/certificates.ts';
import { findOwnCertificates } from '../../../../electron/engine/platforms/server/read/own-certificates.ts';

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
])("decides about a link to Debian's placeholder if %s", (_, texts, port, expected) => {
  expect(findOwnCertificates(texts, [{ port }]).certificates.map(({ path }) => path)).toEqual(expected);
});
