import { execFileSync } from 'node:child_process';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createHash, X509Certificate } from 'node:crypto';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { makeAuthority, makeLeaf, renewAuthority } from '../../../../support/certificates.ts';
import { clockAhead, clockAt, makeBench, type Bench } from '../../../../support/probe.ts';

let bench: Bench;
const read = (name: string): Buffer => readFileSync(join(bench.folder, name));
const write = (name: string, content: string | Buffer): void => writeFileSync(join(bench.folder, name), content);

beforeAll(() => {
  bench = makeBench();
  makeAuthority(bench.folder, 'ca');
  makeAuthority(bench.folder, 'other-ca');
  makeLeaf(bench.folder, 'server', { by: 'ca' });
  makeLeaf(bench.folder, 'second', { by: 'ca' });
  makeLeaf(bench.folder, 'client', { by: 'ca', purpose: 'clientAuth' });
  makeLeaf(bench.folder, 'middle', { by: 'ca', authority: true, days: 20 });
  makeLeaf(bench.folder, 'deep', { by: 'middle' });
  write('bundle.crt', Buffer.concat([read('deep.crt'), read('middle.crt')]));
});
afterAll(() => bench.remove());

describe('tls', () => {
  const whole = {
    kind: 'tls',
    cert: 'server.crt',
    key: 'server.key',
    ca: 'ca.crt',
    names: ['ampora.example', 'www.ampora.example', '127.0.0.1'],
    min_validity: '30d',
  } as const;

  it('passes if the key pair, chain, names and dates are valid', async () => {
    const found = await bench.probe(whole);
    expect(found.outcome).toBe('pass');
    expect(found.summary).toMatch(
      /^The certificate is valid for another (?:90 d|89 d \d+ h); the key matches, the chain is valid, the names match\.$/u,
    );
    expect(found.evidence).toMatchObject({
      fingerprint: new X509Certificate(read('server.crt')).fingerprint256.replaceAll(':', '').toLowerCase(),
    });
  });

  it('follows a chain over an intermediate, from the bundle or from its own file', async () => {
    expect((await bench.probe({ kind: 'tls', cert: 'bundle.crt', key: 'deep.key', ca: 'ca.crt' })).outcome).toBe(
      'pass',
    );
    expect((await bench.probe({ kind: 'tls', cert: 'deep.crt', chain: 'middle.crt', ca: 'ca.crt' })).outcome).toBe(
      'pass',
    );
    expect((await bench.probe({ kind: 'tls', cert: 'deep.crt', ca: 'ca.crt' })).summary).toContain(
      'no valid certificate path',
    );
  });

  it.each([
    [
      'has another key',
      { key: 'second.key' },
      'server.key'.replace('server', 'second') + ' does not match the certificate',
    ],
    ['has a key that is missing', { key: 'none.key' }, 'does not exist'],
    ['was issued by another authority', { ca: 'other-ca.crt' }, 'was not issued by other-ca.crt'],
    ['is for another name', { names: ['kravn.example'] }, 'is not valid for kravn.example'],
    ['is for clients', { cert: 'client.crt', key: 'client.key' }, 'only valid for client authentication'],
    ['is for another address', { names: ['10.0.0.1'] }, 'is not valid for 10.0.0.1'],
    ['has too little time left', { min_validity: '91d' }, 'at least 91 d of validity is required'],
    ['is missing', { cert: 'none.crt' }, 'none.crt does not exist'],
    ['is not a certificate', { cert: 'server.key' }, 'does not contain a certificate'],
    ['has an authority that is missing', { ca: 'none.crt' }, 'none.crt does not exist'],
  ])('fails when the certificate %s', async (_name, change, why) => {
    const found = await bench.probe({ ...whole, ...change });
    expect(found.outcome).toBe('fail');
    expect(found.summary).toContain(why);
  });

  it('gives no verdict on an unsupported key type, since the window cannot read some', async () => {
    for (const name of ['server', 'ca']) {
      const { raw, publicKey } = new X509Certificate(read(`${name}.crt`));
      const changed = Buffer.from(raw);
      const spki = changed.indexOf(publicKey.export({ type: 'spki', format: 'der' }));
      changed[changed.indexOf(0x06, spki) + 3] = 0x7f; // Inside the OID of the key algorithm.
      write(`odd-${name}.crt`, new X509Certificate(changed).toString());
    }
    for (const change of [{ cert: 'odd-server.crt' }, { ca: 'odd-ca.crt' }])
      expect(await bench.probe({ ...whole, ...change })).toMatchObject({
        outcome: 'unknown',
        evidence: { reason: 'unsupported' },
      });
    expect((await bench.probe({ kind: 'tls', cert: 'odd-server.crt' })).outcome).toBe('pass');
  });

  it('checks expiry to the second', async () => {
    const certificate = new X509Certificate(read('server.crt'));
    const end = Math.floor(Date.parse(certificate.validTo) / 1000);
    const at = (seconds: number) =>
      bench.probe({ kind: 'tls', cert: 'server.crt' }, { clock: clockAt(new Date(seconds * 1000).toISOString()) });
    expect(await at(end)).toMatchObject({ outcome: 'pass', evidence: { left_s: 0 } });
    expect(await at(end + 1)).toMatchObject({ outcome: 'fail', evidence: { left_s: -1 } });
    expect((await at(end + 1)).summary).toMatch(/^The certificate expired 1 s ago, on \d{4}-/u);
    const start = Math.floor(Date.parse(certificate.validFrom) / 1000);
    expect((await at(start - 1)).summary).toContain('is not valid before');
    expect((await at(start)).outcome).toBe('pass');
  });

  it('fails if an issuer in the chain expires first', async () => {
    const found = await bench.probe(
      { kind: 'tls', cert: 'bundle.crt', ca: 'ca.crt' },
      { clock: clockAhead(21 * 86_400) },
    );
    expect(found.outcome).toBe('fail');
    expect(found.summary).toContain('Issuer "CN=middle" expired');
  });

  it('passes with one valid path, whatever else the CA bundle contains', async () => {
    renewAuthority(bench.folder, 'expired', { of: 'ca', from: -900, to: -9 });
    for (const order of [
      ['expired.crt', 'ca.crt', 'other-ca.crt'],
      ['ca.crt', 'expired.crt'],
    ]) {
      write('authorities.crt', Buffer.concat(order.map(read)));
      expect(await bench.probe({ ...whole, ca: 'authorities.crt' })).toMatchObject({ outcome: 'pass' });
    }
    const late = await bench.probe({ ...whole, ca: 'expired.crt' });
    expect(late.outcome).toBe('fail');
    expect(late.summary).toContain('Issuer "CN=ca" expired');
  });

  it('requires a CA that is permitted to issue for the name', async () => {
    makeLeaf(bench.folder, 'narrow', {
      by: 'ca',
      authority: true,
      rules: 'nameConstraints=critical,permitted;DNS:ampora.example,permitted;IP:127.0.0.0/255.0.0.0',
    });
    makeLeaf(bench.folder, 'inside', { by: 'narrow' });
    makeLeaf(bench.folder, 'outside', { by: 'narrow', names: 'DNS:kravn.example' });
    expect(await bench.probe({ kind: 'tls', cert: 'inside.crt', chain: 'narrow.crt', ca: 'ca.crt' })).toMatchObject({
      outcome: 'pass',
    });
    expect(
      (await bench.probe({ kind: 'tls', cert: 'outside.crt', chain: 'narrow.crt', ca: 'ca.crt' })).summary,
    ).toContain('is not permitted to issue certificates for kravn.example');
    execFileSync(
      'openssl',
      [
        'x509',
        '-req',
        '-sha1',
        '-in',
        'inside.csr',
        '-CA',
        'ca.crt',
        '-CAkey',
        'ca.key',
        '-CAcreateserial',
        '-out',
        'sha1.crt',
      ],
      { cwd: bench.folder, stdio: 'ignore' },
    );
    expect((await bench.probe({ kind: 'tls', cert: 'sha1.crt', ca: 'ca.crt' })).summary).toContain(
      'is signed with SHA-1',
    );
    const rootless = await bench.probe({ kind: 'tls', cert: 'inside.crt', ca: 'narrow.crt' });
    expect(rootless.outcome).toBe('warn');
    expect(rootless.summary).toContain('contains no root');
  });

  it('reads every certificate exchange format', async () => {
    const openssl = (...args: string[]): Buffer => execFileSync('openssl', args, { cwd: bench.folder });
    write(
      'text.pem',
      `Bag Attributes\r\n    friendlyName: höhle\r\n${openssl('x509', '-in', 'deep.crt', '-text').toString().replaceAll('\n', '\r\n')}${read('middle.crt').toString()}`,
    );
    write('wide.pem', Buffer.from(`\ufeff${read('bundle.crt').toString()}`, 'utf16le'));
    write('bundle.p7b', openssl('crl2pkcs7', '-nocrl', '-certfile', 'bundle.crt', '-outform', 'DER'));
    write('bundle.p7c', openssl('crl2pkcs7', '-nocrl', '-certfile', 'bundle.crt'));
    for (const cert of ['text.pem', 'wide.pem', 'bundle.p7b', 'bundle.p7c'])
      expect(await bench.probe({ kind: 'tls', cert, key: 'deep.key', ca: 'ca.crt' }), cert).toMatchObject({
        outcome: 'pass',
      });
    write('deep.der', openssl('x509', '-in', 'deep.crt', '-outform', 'DER'));
    expect(await bench.probe({ kind: 'tls', cert: 'deep.der', chain: 'bundle.p7b', ca: 'ca.crt' })).toMatchObject({
      outcome: 'pass',
    });
    write(
      'torn.pem',
      read('bundle.crt')
        .toString()
        .replace(/(?<=CERTIFICATE-----\n[^]*CERTIFICATE-----\n)M/u, 'N'),
    );
    expect((await bench.probe({ kind: 'tls', cert: 'torn.pem', ca: 'ca.crt' })).summary).toContain(
      'certificate 2 is corrupt',
    );
  });

  it('does not accept a leaf certificate as a CA', async () => {
    execFileSync(
      'openssl',
      [
        'req',
        '-newkey',
        'ec',
        '-pkeyopt',
        'ec_paramgen_curve:P-256',
        '-nodes',
        '-subj',
        '/CN=evil',
        '-keyout',
        'evil.key',
        '-out',
        'evil.csr',
      ],
      { cwd: bench.folder, stdio: 'ignore' },
    );
    execFileSync(
      'openssl',
      [
        'x509',
        '-req',
        '-in',
        'evil.csr',
        '-CA',
        'server.crt',
        '-CAkey',
        'server.key',
        '-CAcreateserial',
        '-days',
        '9',
        '-out',
        'evil.crt',
      ],
      { cwd: bench.folder, stdio: 'ignore' },
    );
    expect((await bench.probe({ kind: 'tls', cert: 'evil.crt', chain: 'server.crt', ca: 'ca.crt' })).outcome).toBe(
      'fail',
    );
  });

  it('reports that an encrypted key cannot be tested', async () => {
    execFileSync('openssl', ['pkcs8', '-topk8', '-in', 'server.key', '-passout', 'pass:abc', '-out', 'locked.key'], {
      cwd: bench.folder,
    });
    const found = await bench.probe({ ...whole, key: 'locked.key' });
    expect(found).toMatchObject({ outcome: 'unknown', evidence: { reason: 'locked' } });
    expect(found.summary).toContain('is passphrase-protected');
  });
});

describe('credential', () => {
  const jwt = (exp: number): string =>
    ['{"alg":"none"}', JSON.stringify({ exp }), 'x'].map((part) => Buffer.from(part).toString('base64url')).join('.');
  const kubeconfig = (user: string): string =>
    `apiVersion: v1\nkind: Config\ncurrent-context: dr\ncontexts:\n- { name: dr, context: { cluster: c, user: admin } }\n- { name: lost, context: { cluster: c, user: gone } }\nclusters: []\nusers:\n- name: admin\n  user: ${user}\n`;
  const inSeconds = (seconds: number): number => Math.floor(Date.now() / 1000) + seconds;

  it('reads the client certificate of a kubeconfig, in the file or beside it', async () => {
    write('kube-data', kubeconfig(`{ client-certificate-data: ${read('server.crt').toString('base64')} }`));
    write('kube-file', kubeconfig('{ client-certificate: server.crt }'));
    for (const path of ['kube-data', 'kube-file']) {
      expect(await bench.probe({ kind: 'credential', what: 'kubeconfig', path, min_validity: '30d' })).toMatchObject({
        outcome: 'pass',
        evidence: { user: 'admin', context: 'dr' },
      });
      expect(
        (await bench.probe({ kind: 'credential', what: 'kubeconfig', path }, { clock: clockAhead(91 * 86_400) }))
          .summary,
      ).toContain('expired');
    }
    expect(
      (await bench.probe({ kind: 'credential', what: 'kubeconfig', path: 'kube-data', profile: 'lost' })).summary,
    ).toContain('User "gone" of context lost was not found');
    expect(
      (await bench.probe({ kind: 'credential', what: 'kubeconfig', path: 'kube-data', profile: 'nothing' })).outcome,
    ).toBe('fail');
  });

  it('reads when a token expires, and never shows it', async () => {
    const token = jwt(inSeconds(3600));
    write('kube-token', kubeconfig(`{ token: ${token} }`));
    const found = await bench.probe({ kind: 'credential', what: 'kubeconfig', path: 'kube-token' });
    expect(found.outcome).toBe('pass');
    expect(JSON.stringify(found)).not.toContain(token);
    expect(
      (await bench.probe({ kind: 'credential', what: 'kubeconfig', path: 'kube-token', min_validity: '2h' })).outcome,
    ).toBe('fail');
    expect(
      (await bench.probe({ kind: 'credential', what: 'kubeconfig', path: 'kube-token' }, { clock: clockAhead(3700) }))
        .summary,
    ).toContain('expired');
  });

  it('is unknown for credentials fetched online, even if the helper program is missing', async () => {
    write('kube-exec', kubeconfig('{ exec: { command: openssl, apiVersion: v1 } }'));
    write('kube-gone', kubeconfig('{ exec: { command: no-such-tool-4711, apiVersion: v1 } }'));
    expect(await bench.probe({ kind: 'credential', what: 'kubeconfig', path: 'kube-exec' })).toMatchObject({
      outcome: 'unknown',
      evidence: { reason: 'online-only' },
    });
    expect(await bench.probe({ kind: 'credential', what: 'kubeconfig', path: 'kube-gone' })).toMatchObject({
      outcome: 'unknown',
      evidence: { reason: 'tool-missing' },
    });
    write('kube-oidc', kubeconfig(`{ auth-provider: { name: oidc, config: { id-token: ${jwt(inSeconds(3600))} } } }`));
    expect(await bench.probe({ kind: 'credential', what: 'kubeconfig', path: 'kube-oidc' })).toMatchObject({
      outcome: 'pass',
    });
  });

  it('reports the validity of an AWS login, and how to log in again', async () => {
    const home = { credentialsEnv: { HOME: bench.folder } };
    const login = (name: string, seconds: number, more = {}): void => {
      mkdirSync(join(bench.folder, '.aws/sso/cache'), { recursive: true });
      write(
        `.aws/sso/cache/${createHash('sha1').update(name).digest('hex')}.json`,
        JSON.stringify({ expiresAt: new Date(inSeconds(seconds) * 1000).toISOString(), ...more }),
      );
    };
    write(
      'aws-logins',
      '[profile day]\nsso_session = fleet\n[profile role]\nrole_arn = arn:aws:iam::1:role/dr\nsource_profile = day\n[profile helper]\ncredential_process = no-such-tool-4711 --secret x\n',
    );
    const judge = (profile: string) =>
      bench.probe({ kind: 'credential', what: 'aws', path: 'aws-logins', profile }, home);
    expect(await judge('day')).toMatchObject({ outcome: 'unknown', evidence: { reason: 'login' } });
    login('fleet', 3600);
    expect(await judge('role')).toMatchObject({ outcome: 'pass' });
    login('fleet', -60);
    expect(await judge('day')).toMatchObject({ outcome: 'fail' });
    expect((await judge('role')).summary).toContain('aws sso login --profile day');
    login('fleet', -60, { refreshToken: 'x' });
    expect(await judge('day')).toMatchObject({ outcome: 'unknown', evidence: { reason: 'online-only' } });
    const helper = await judge('helper');
    expect(helper).toMatchObject({ outcome: 'unknown', evidence: { reason: 'tool-missing' } });
    expect(helper.summary).not.toContain('--secret');
  });

  it('finds a complete, unexpired AWS profile', async () => {
    write(
      'aws',
      `[default]\naws_access_key_id = AKIA\naws_secret_access_key = geheim-geheim\n\n[dr]\naws_access_key_id=A\naws_secret_access_key=B\naws_session_token=C\nx_security_token_expires = ${new Date(inSeconds(3600) * 1000).toISOString()}\n[half]\naws_access_key_id=A\n[endless]\naws_access_key_id=A\naws_secret_access_key=B\naws_session_token=C\n`,
    );
    const probe = { kind: 'credential', what: 'aws', path: 'aws' } as const;
    const found = await bench.probe(probe);
    expect(found.outcome).toBe('pass');
    expect(JSON.stringify(found)).not.toContain('geheim');
    expect((await bench.probe({ ...probe, profile: 'dr' })).outcome).toBe('pass');
    expect((await bench.probe({ ...probe, profile: 'dr' }, { clock: clockAhead(3700) })).outcome).toBe('fail');
    expect((await bench.probe({ ...probe, profile: 'half' })).outcome).toBe('fail');
    expect((await bench.probe({ ...probe, profile: 'endless' })).outcome).toBe('warn');
    expect((await bench.probe({ ...probe, profile: 'none' })).summary).toContain('Profile "none" was not found');
  });

  it('fails for missing or invalid files', async () => {
    write('noise', 'users: [1, 2');
    expect((await bench.probe({ kind: 'credential', what: 'kubeconfig', path: 'noise' })).summary).toContain(
      'is not a valid kubeconfig',
    );
    expect((await bench.probe({ kind: 'credential', what: 'aws', path: 'nowhere' })).outcome).toBe('fail');
    expect((await bench.probe({ kind: 'credential', what: 'certificate', path: 'noise' })).outcome).toBe('fail');
    expect((await bench.probe({ kind: 'credential', what: 'certificate', path: 'server.crt' })).outcome).toBe('pass');
  });
});
