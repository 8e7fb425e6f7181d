import { expect, it } from 'vitest';
import { findKeyPair } from '../../../electron/engine/backups/sources/s3/key-pair.ts';

it.each([
  ['as downloaded', 'Access key ID,Secret access key\nAKIAMILL,s3/cr+et\n'],
  ['with tabs', 'Access key ID\tSecret access key\r\nAKIAMILL\ts3/cr+et\r\n'],
  ['with a sep= line', 'sep=;\nAccess key ID;Secret access key\nAKIAMILL;s3/cr+et'],
  ['with title rows', 'Backup keys,\n,\nAccess key ID,Secret access key\n,\nAKIAMILL,s3/cr+et\nTotal,1'],
  ['with an empty column', ',Access key ID,,Secret access key\n,AKIAMILL,,s3/cr+et'],
  ['with a quoted name', 'User name,"Access key ID","Secret access key"\n"Lee, Kim","AKIAMILL","s3/cr+et"'],
])("reads the AWS console's CSV %s", (_, text) => {
  expect(findKeyPair(text)).toEqual({ accessKeyId: 'AKIAMILL', secretAccessKey: 's3/cr+et' });
});

it('finds no key in a CSV without a row', () => {
  expect(findKeyPair('Access key ID,Secret access key\n,\n')).toBeNull();
});
