import { expect, it } from 'vitest';
import { parseRepository } from '../../../../../electron/engine/platforms/kubernetes/git/repository-address.ts';
import { liveObject, ownedBy, readWith } from '../read/captured-namespace.ts';

const OLD = 'a'.repeat(40);
const NEW = 'b'.repeat(40);
const URL = 'https://git.example.com/shop/manifests.git';
const source = { repoURL: URL, targetRevision: 'main' };
const application = (name: string, body: object, metadata?: object) =>
  liveObject('Application argoproj.io/v1alpha1', name, body, metadata);

it.each([
  URL,
  'git@git.example.com:shop/manifests.git',
  'ssh://git@git.example.com:2222/shop/manifests',
  'https://dev.azure.com/example/My%20Shop/_git/manifests',
])('accepts the address %s', (address) => expect(parseRepository(address)).toBe(address));

it.each([
  '--upload-pack=true',
  'ext::true',
  'file:///srv/manifests',
  '/srv/manifests',
  'ssh://-v/manifests',
  'git@git.example.com:-v',
  'https://git.example.com/a%0ab',
  'https://git.example.com/a?token=made-up',
  'https://kim:12/34@git.example.com/a',
  `${URL}\n`,
])('refuses the address %j', (address) => expect(parseRepository(address)).toBeNull());

it('takes the deployed commit of an Application, not the one that it was last compared with', async () => {
  const set = liveObject('ApplicationSet argoproj.io/v1alpha1', 'all');
  const sources = [{ repoURL: 'https://charts.example.com', chart: 'shop' }, { repoURL: URL }];
  const withLogin = { repoURL: URL.replace('//', '//kim:made-up-token@'), targetRevision: '1.x' };
  const { runtime } = await readWith(
    application('behind', {
      spec: { source },
      status: { sync: { status: 'OutOfSync', revision: NEW }, history: [{ source, revision: OLD }] },
    }),
    application('moved', {
      spec: { source: withLogin },
      status: { history: [{ source: { repoURL: 'https://old.example.com/shop' }, revision: OLD }] },
    }),
    set,
    application(
      'generated',
      { spec: { sources }, status: { sync: { status: 'Synced', comparedTo: { sources }, revisions: ['1.0.0', NEW] } } },
      ownedBy(set),
    ),
  );
  expect(runtime.git_revisions).toEqual([
    { id: 'application.argoproj.io/behind', repository: URL, ref: 'main', commit: OLD },
    { id: 'application.argoproj.io/moved', repository: URL, ref: null, commit: null },
    { id: 'applicationset.argoproj.io/all', repository: URL, ref: 'HEAD', commit: NEW },
  ]);
});

it("takes Flux's applied commit, and no repository of the same name from the wrong namespace", async () => {
  const kustomization = (name: string, more: object) =>
    liveObject('Kustomization kustomize.toolkit.fluxcd.io/v1', name, {
      spec: { sourceRef: { kind: 'GitRepository', name: 'shop', ...more } },
      status: { lastAppliedRevision: `main@sha1:${OLD}` },
    });
  const { runtime } = await readWith(
    liveObject('GitRepository source.toolkit.fluxcd.io/v1', 'shop', {
      spec: { url: URL, ref: { branch: 'main' } },
      status: { artifact: { revision: `main@sha1:${NEW}` } },
    }),
    kustomization('beside', {}),
    kustomization('elsewhere', { namespace: 'flux-system' }),
    kustomization('image', { kind: 'OCIRepository' }),
  );
  expect(runtime.git_revisions?.map(({ repository, ref, commit }) => [repository, ref, commit])).toEqual([
    [URL, 'refs/heads/main', NEW],
    [URL, 'refs/heads/main', OLD],
    [null, null, OLD],
  ]);
});
