/** Tests steps in the wrong order, each paired with the same steps in the right order. */
import { expect, it } from 'vitest';
import { lintDraft } from '../../../../electron/engine/runbooks/format/lint.ts';
import { block, parse, step } from './compose.ts';

const FRONT = 'params: { kit: { type: string, default: /media/kit/wiki }, api: { type: url, required: true } }';

function rulesOf(body: string, front = FRONT): string[] {
  const { draft, findings } = parse({ front, body: body + block('audience', 'id: team\nchannels: [phone]') });
  expect(findings).toEqual([]);
  return draft === null ? [] : lintDraft(draft, new Date('2026-05-01')).map(({ rule }) => rule);
}

const run = (id: string, line: string, more = ''): string =>
  step(id, `modes: { rehearsal: simulate }\nrun: ${JSON.stringify(line.split(' '))}\n${more}`);
const notify = (text: string, more = ''): string =>
  step('say', `kind: notify\naudience: team\ntemplate: ${text}\n${more}`);

const keep = run('keep', 'pg_dump --file={{run_dir}}/before.dump wiki');
const replace = run('replace', 'kubectl exec pg-0 -- pg_restore --clean --dbname=wiki wiki.dump');
const dropAndLoad = run('drop', 'dropdb wiki') + run('load', 'psql --file=wiki.sql');
const apply = run('apply', 'kubectl apply -k overlay');
const certificate = run('wait', 'kubectl wait --for=condition=Ready certificate/wiki');
const job = run('job', 'kubectl create job load --image=pg');
const jobDone = run('wait', 'kubectl wait --for=condition=Complete job/load');
const build = run('build', 'terraform apply plan');
const reach = run('reach', 'kubectl --server={{api}} get nodes');
const proof = step('proof', 'restores_service: true');
const jump = step(
  'choose',
  'kind: decide\nquestion: Which?\nas: way\noptions: { all: { label: All }, none: { label: None, goto: end } }',
);
const BACK = 'The wiki works again.';

it.each([
  ['restore-without-copy', replace + keep, keep + replace],
  ['restore-without-copy', replace, run('make', 'createdb wiki') + replace],
  ['restore-without-copy', dropAndLoad, keep + dropAndLoad],
  ['kit-program', run('a', '{{kit}}/deploy.sh'), run('a', 'bash {{kit}}/deploy.sh')],
  ['kit-program', run('a', 'sudo ./deploy.sh', "cwd: '{{kit}}'"), run('a', '/media/kit/toolbox/helm list')],
  ['wait-for-later', certificate + apply, apply + certificate],
  ['wait-for-later', jobDone + job, job + jobDone],
  ['parameter-too-early', build + reach, reach + build],
  ['back-too-early', notify(BACK) + proof, proof + notify(BACK)],
  ['back-too-early', proof + notify(BACK, 'needs: []'), notify('We will call when it works again.') + proof],
  [
    'back-too-early',
    jump + proof + step('end') + notify(BACK),
    jump + proof + step('end') + notify(BACK, 'when: way == "all"'),
  ],
])('%s, sample %#', (rule, bad, good) => {
  expect(rulesOf(bad)).toContain(rule);
  expect(rulesOf(good)).not.toContain(rule);
});

it.each([
  'The wiki is restored.',
  'The wiki has been restored.',
  'All services have been recovered.',
  'The wiki has recovered.',
  'The incident is resolved.',
  'We have restored the wiki.',
  'The wiki is available again.',
])('reports "%s" only if it is sent before the recovery is verified', (message) => {
  expect(rulesOf(notify(message) + proof)).toContain('back-too-early');
  expect(rulesOf(proof + notify(message))).not.toContain('back-too-early');
});

it.each(['We will call once the wiki is restored.', 'The wiki is being restored.', 'The wiki has not recovered.'])(
  'does not treat "%s" as an announcement of recovery',
  (message) => {
    expect(rulesOf(notify(message) + proof)).not.toContain('back-too-early');
  },
);

it('suggests stages for a long runbook until it sets its pace', () => {
  const long = Array.from({ length: 8 }, (_, index) => `## Phase ${index}\n\n${step(`s${index}`)}`).join('');
  expect(rulesOf(long)).toContain('pace');
  expect(rulesOf(long, 'pace: steps')).not.toContain('pace');
});
