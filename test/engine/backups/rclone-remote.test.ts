/** These stores have no server that a test could run, so only the translation is checked. */
import { expect, it } from 'vitest';
import { rcloneRemoteOf } from '../../../electron/engine/backups/formats/restic/target-source.ts';

it.each([
  [
    'b2:shop:nightly/web',
    { B2_ACCOUNT_ID: 'id', B2_ACCOUNT_KEY: 'key' },
    { path: ':b2:shop/nightly/web', env: { RCLONE_B2_ACCOUNT: 'id', RCLONE_B2_KEY: 'key' } },
  ],
  [
    'azure:shop:/',
    { AZURE_ACCOUNT_NAME: 'firm', AZURE_ACCOUNT_KEY: 'key' },
    { path: ':azureblob:shop/', env: { RCLONE_AZUREBLOB_ACCOUNT: 'firm', RCLONE_AZUREBLOB_KEY: 'key' } },
  ],
  [
    'azure:shop:/web',
    { AZURE_ACCOUNT_NAME: 'firm', AZURE_ACCOUNT_SAS: '?sig=1' },
    { path: ':azureblob:shop/web', env: { RCLONE_AZUREBLOB_SAS_URL: 'https://firm.blob.core.windows.net/shop?sig=1' } },
  ],
  [
    'gs:shop:/web',
    { GOOGLE_APPLICATION_CREDENTIALS: '/private/google.json' },
    { path: ':gcs:shop/web', env: { RCLONE_GCS_SERVICE_ACCOUNT_FILE: '/private/google.json' } },
  ],
])('gives rclone the path and the login of %s', (repository, env, remote) => {
  expect(rcloneRemoteOf({ repository, env, options: [] })).toEqual(remote);
});
