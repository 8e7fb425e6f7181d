// @needs conda
/** Tests `cover` with a real Helm. */
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { Coverage } from '../../electron/contract/cover.ts';
import { commandFolder } from '../support/command-folder.ts';
import { installKubernetes } from '../support/kubernetes-programs.ts';

const TEMPLATE = `apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ .Release.Name }}-web
spec:
  template:
    spec:
      containers:
        - image: "shop/web:{{ required "tag is required" .Values.tag }}"
          envFrom: [{ secretRef: { name: {{ .Release.Name }}-secrets } }]
---
apiVersion: v1
kind: Secret
metadata:
  name: {{ .Release.Name }}-secrets
stringData:
  MASTER_KEY: {{ randAlphaNum 32 | quote }}
`;

function chart(PATH: string) {
  const cli = commandFolder({ PATH });
  onTestFinished(cli.remove);
  mkdirSync(join(cli.folder, 'chart/templates'), { recursive: true });
  cli.write('chart/Chart.yaml', 'apiVersion: v2\nname: shop\nversion: 0.1.0\n');
  cli.write('chart/templates/web.yaml', TEMPLATE);
  cli.write('chart/blackstart-cover.yaml', '"file:*": { elsewhere: git }\n');
  cli.write('values-prod.yaml', 'tag: 1.4.1\n');
  return cli;
}

it('renders a chart with the values of production, and never counts a generated secret as part of it', async () => {
  const cli = chart(await installKubernetes());
  expect((await cli.run('cover', 'chart')).stderr).toContain('tag is required');
  const { items, unread, notes } = Coverage.parse(
    JSON.parse((await cli.run('cover', 'chart', 'values-prod.yaml', '--json')).stdout),
  );
  expect(items.filter(({ kind }) => kind !== 'file').map(({ id, state }) => `${id} ${state}`)).toEqual([
    'secret:shop-secrets missing',
    'image:shop/web:1.4.1 missing',
  ]);
  expect(unread).toEqual([]);
  expect(notes.join()).toContain('blackstart system add NAME --from kubernetes://');
});

it('says that helm is missing', async () => {
  expect((await chart('/nonexistent').run('cover', 'chart/Chart.yaml')).stderr).toContain('helm is not installed');
});
