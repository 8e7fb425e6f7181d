/** Fernet tokens, as Airflow and many other Python applications store them. */
import { hash } from 'node:crypto';
import { testFernet } from '../../../keys/verify/test-fernet.ts';
import { toSample } from '../../../keys/verify/sample.ts';
import type { Scheme } from './scheme.ts';

const KEY_LIST = /^[\w+/-]{43}=(?:\s*,\s*[\w+/-]{43}=)*$/u;

export const FERNET: Scheme = {
  name: 'Fernet',
  start: 'gAAAAA',
  shape: /^gAAAAA[\w-]{90,}={0,2}$/u,
  // An application may derive the Fernet key from any other secret, in a way that is not known here.
  isCertain: ({ value }) => KEY_LIST.test(value),
  prepare({ value: secret }) {
    const keys = KEY_LIST.test(secret) ? secret : hash('sha256', secret, 'base64');
    const key = Buffer.from(keys.replaceAll('+', '-').replaceAll('/', '_'));
    return (value) => testFernet({ kind: 'fernet' }, key, toSample(Buffer.from(value)), 0).opens;
  },
};
