import { expect, it } from 'vitest';
import {
  parseRepositoryAddress,
  splitRestLogin,
  toBackupLocation,
} from '../../electron/contract/repository-address.ts';

it.each([
  ['ssh://u1@nas.invalid:23/./office', 'ssh', 'nas.invalid'],
  ['ssh://[::1]/srv/borg', 'ssh', '[::1]'],
  ['u1@nas.invalid:office', 'ssh', 'nas.invalid'],
  ['nas:office', 'ssh', 'nas'],
  ['sftp:ann@corp@nas:/srv/restic', 'sftp', 'nas'],
  ['sftp://ann@nas:2222//srv/restic', 'sftp', 'nas'],
  ['s3:s3.invalid/bucket/office', 's3', 's3.invalid'],
  ['s3:http://s3.invalid:9000/bucket', 's3', 's3.invalid'],
  ['rest:https://nas:8000/ann@office/', 'rest', 'nas'],
  ['rclone:off-site:office', 'rclone', 'off-site'],
  ['b2:bucket', 'b2', 'bucket'],
  ['azure:container:/', 'azure', 'container'],
  ['gs:bucket:/office', 'gs', 'bucket'],
  ['swift:container:/office', 'swift', 'container'],
])('%s is a repository', (text, backend, host) => {
  expect(parseRepositoryAddress(toBackupLocation(text))).toMatchObject({ backend, host });
});

it.each([
  '/srv/a@b:c',
  'C:/backups',
  'shop@2026-01-01T02:00.sql',
  'shop:*.sql',
  's3://bucket/office',
  'sftp://nas/srv/office',
  'rclone://off-site/office',
])('%s keeps its meaning', (text) => {
  expect([toBackupLocation(text), parseRepositoryAddress(text)]).toEqual([text, null]);
});

it.each(['p%40ss%2Fw', 'p@ss/w'])('the password %s is taken out of an address', (password) => {
  expect(splitRestLogin(`rest:https://ann:${password}@nas:8000/shop/`)).toEqual({
    at: 'rest:https://nas:8000/shop/',
    variables: { RESTIC_REST_USERNAME: 'ann', RESTIC_REST_PASSWORD: 'p@ss/w' },
  });
});

it.each([
  ['https://', 'ann', 'hush', 'nas/ann@example.com/'],
  ['https://', 'ann@example.com', 'h@u:sh', 'nas/ann@example.com'],
  ['https://', 'ann', 'hu/sh', 'nas.invalid/ann@example.com/'],
  ['https://', '', '1234', '[2001:db8::1]:8000/a@b/'],
  ['https://', 'ann', 'hush', 'näs/ann@example.com/'],
  ['http+unix://', 'ann', 'hush', '/run/rest.socket:/shop/'],
  ['HTTPS://', 'ann', 'hush', 'nas'],
  ['', 'ann', 'hush', 'nas/shop'],
])('the login of rest:%s%s:%s@%s ends before its server', (scheme, user, password, rest) => {
  const at = `rest:${scheme}${rest}`;
  const variables = { RESTIC_REST_USERNAME: user, RESTIC_REST_PASSWORD: password };
  expect(splitRestLogin(`rest:${scheme}${user}:${password}@${rest}`)).toEqual({ at, variables });
  expect(splitRestLogin(at)).toEqual({ at, variables: {} });
});

it.each(['nas', '[2001:db8::1]'])('a user of %s needs no password', (host) => {
  const address = parseRepositoryAddress(`rest:https://ann%40example.com@${host}:8000/ann@example.com/`);
  expect(address).toMatchObject({ user: 'ann@example.com', host, port: '8000', path: '/ann@example.com/' });
});
