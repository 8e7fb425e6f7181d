import { expect, it } from 'vitest';
import {
  type ClientFields,
  type ClientKind,
  NO_CLIENT_FIELDS,
  toClientCheck,
} from '../../../../renderer/src/screens/system/settings/checks/client-check.ts';
import { NEW_CHECK } from '../../../../renderer/src/screens/system/settings/texts.ts';

const url = 'https://wiki.test/';

it.each<[ClientKind, Partial<ClientFields>, object | string]>([
  ['client-page', { url, status: '401', contains: 'Sign in' }, { page: url, status: 401, contains: 'Sign in' }],
  // The hidden fields keep their text.
  ['client-page', { url, status: 'x', contains: 'Sign in', refused: true }, { page: url, refused: true }],
  ['client-page', { url, status: 'x' }, NEW_CHECK.needStatus],
  ['protocol', { protocol: 'ldap', port: ' 3268 ' }, { protocol: 'ldap', port: 3268 }],
  ['protocol', { port: '70000' }, NEW_CHECK.needPort],
  ['dns', { zone: 'corp example' }, NEW_CHECK.needZone],
])('reads the fields of a %s: %j', (kind, fields, expected) => {
  const check = toClientCheck(kind, { ...NO_CLIENT_FIELDS, ...fields }, { name: undefined, safe: true });
  expect(check).toEqual(typeof expected === 'string' ? expected : { ...expected, safe: true });
});
