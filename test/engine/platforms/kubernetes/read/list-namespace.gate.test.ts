import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { ProductionCluster } from '../../../../../electron/engine/platforms/kubernetes/read/kubectl.ts';
import { listNamespace } from '../../../../../electron/engine/platforms/kubernetes/read/list-namespace.ts';

/** Stands in for a cluster with OLM, whose catalogue can be listed in every namespace but not created. */
const KUBECTL = `#!/bin/sh
case " $* " in
  *' config '*) echo prod; echo https://cluster.invalid ;;
  *--raw=/version*) echo '{"gitVersion":"v1.34.0","platform":"linux/amd64"}' ;;
  *api-resources*--verbs=*create*) echo 'secrets v1 true Secret' ;;
  *api-resources*)
    echo 'secrets v1 true Secret'
    echo 'packagemanifests packages.operators.coreos.com/v1 true PackageManifest' ;;
  *) echo '{"items":[]}' ;;
esac
`;

it('leaves out a resource that a rebuild could not create', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'bs-list-namespace-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writeFileSync(join(folder, 'kubectl'), KUBECTL, { mode: 0o755 });
  const access = { env: { PATH: `${folder}:/usr/bin:/bin` }, place: { kubernetes: 'prod' } };
  const kubectl = await ProductionCluster.open(access, new AbortController().signal);
  expect(await listNamespace(kubectl, { kubernetes: 'shop', on: 'cluster' })).toMatchObject({
    resources: [{ name: 'secrets' }],
    refused: [],
  });
});
