import { describe, expect, it } from 'vitest';
import type { Runbook } from '../../../electron/contract/runbook.ts';
import { actionsOf } from '../../../electron/contract/step.ts';
import { withStepsAt, withTopField } from '../../../electron/engine/runbooks/authoring/extend-text.ts';
import { lintDraft } from '../../../electron/engine/runbooks/format/lint.ts';
import { type ParsedRunbook, parseRunbook } from '../../../electron/engine/runbooks/format/parse.ts';
import { ancestorsOf } from '../../../electron/engine/runbooks/format/rules/order-rules.ts';
import { runbookForMode } from '../../../electron/engine/recovery/prepare/for-mode.ts';
import { dataItemOfTarget } from '../../../electron/engine/runbooks/system-file/rebuild/data-of-target.ts';
import { paramsOfAddress } from '../../../electron/engine/runbooks/system-file/rebuild/host-params.ts';
import { type PlannedStage, planRebuild } from '../../../electron/engine/features/system-plan/plan-rebuild.ts';
import { SystemPlan } from '../../../electron/engine/features/system-plan/system-plan.ts';
import { writePlan } from '../../../electron/engine/features/system-plan/write-plan.ts';
import { sampleShop, sampleShopFiles } from './sample-shop.ts';
import { formatStages, replaceStages } from '../../../electron/engine/features/system-plan/format-stages.ts';

const { deployment } = await sampleShop();

function parse(files: Record<string, string>, verb = 'rebuild'): ParsedRunbook {
  const name = `shop-${verb}.runbook.md`;
  const read = (file: string): Buffer | null => (files[file] === undefined ? null : Buffer.from(files[file]));
  return parseRunbook(read(name) ?? Buffer.alloc(0), `/shop/${name}`, read);
}

function sound(files = sampleShopFiles(deployment), verb = 'rebuild'): Runbook {
  const { runbook, findings } = parse(files, verb);
  return runbook ?? expect.fail(JSON.stringify(findings));
}

const stepOf = ({ steps }: Runbook, id: string) => steps.find((step) => step.id === id) ?? expect.fail(`no ${id}`);

describe('the planned runbooks', () => {
  it.each(['postgres', 'mariadb'] as const)('have no lint findings with %s', async (engine) => {
    const files = sampleShopFiles((await sampleShop({ engine })).deployment);
    for (const verb of ['rebuild', 'restore']) {
      const { draft, findings } = parse(files, verb);
      const advice = draft === null ? [] : lintDraft(draft, new Date());
      expect([...findings, ...advice].map(({ rule, message }) => `${verb} ${rule}: ${message}`)).toEqual([]);
    }
  });

  it('change nothing before the overwrite is confirmed, and start nothing before all data is verified', () => {
    const runbook = sound();
    const before = (id: string): string[] => [...ancestorsOf(runbook.steps, stepOf(runbook, id))];
    for (const id of ['load-database-images', 'install']) expect(before(id)).toContain('overwrite');
    expect(before('start')).toEqual(
      expect.arrayContaining(['restore-db', 'restore-uploads', 'restore-media', 'verify-data', 'load-images']),
    );
    for (const id of ['restore-db', 'restore-uploads']) expect(before(id)).not.toContain('load-images');
  });

  it.each(['rebuild', 'restore'])('transfer independent data in parallel in a %s', (verb) => {
    const runbook = sound(undefined, verb);
    const before = (id: string): string[] => [...ancestorsOf(runbook.steps, stepOf(runbook, id))];
    const restores = ['restore-db', 'restore-uploads', 'restore-media'];
    for (const id of restores) {
      expect(before(id).filter((one) => restores.includes(one))).toEqual([]);
      expect(before(id)).toContain(verb === 'rebuild' ? 'install' : 'stop');
      expect(before('start')).toContain(id);
    }
    if (verb === 'rebuild') expect(stepOf(runbook, 'load-images').needs).toEqual(['overwrite']);
  });

  it('start all folders of a rebuild at once', () => {
    const [, , media = expect.fail()] = deployment.data;
    const data = ['a', 'b', 'c', 'd', 'e'].map((name) => ({
      ...media,
      id: `folder:/srv/${name}`,
      name,
      path: `/srv/${name}`,
    }));
    const { steps } = sound(sampleShopFiles({ ...deployment, data }, {}, data));
    const restores = steps.filter(({ written }) => written?.kind === 'restore');
    expect(restores.map(({ needs }) => needs)).toEqual(data.map(() => ['install']));
  });

  it.each(['rebuild', 'restore'])('take a further restore between the parallel ones and the start of a %s', (verb) => {
    const files = sampleShopFiles(deployment);
    const plan = new SystemPlan('shop', `shop-${verb}`, { owner: 'Kim', now: new Date(0) });
    for (const [name, text] of Object.entries(files)) plan.beside.set(name, text);
    plan.runbook = files[plan.path] ?? '';
    plan.addStep({ title: 'Restore more', id: 'restore-more', kind: 'manual', confirm: 'Done.' });
    const runbook = sound({ ...files, [plan.path]: writePlan(plan).runbook }, verb);
    expect(stepOf(runbook, 'restore-more').needs).toEqual(expect.arrayContaining(['restore-uploads', 'restore-media']));
    expect(ancestorsOf(runbook.steps, stepOf(runbook, 'start'))).toContain('restore-more');
  });

  it('do not replace a folder while a database server runs from it', () => {
    const [database = expect.fail(), , media = expect.fail()] = deployment.data;
    const folder = (path: string) => ({ ...media, id: `folder:${path}`, name: path, path });
    const restored = [database, folder('/srv/data/certs'), folder('/srv/data')];
    const nested = { ...deployment, data: [...restored, { ...folder('/srv/data/pg'), files_of: 'db' }] };
    const files = sampleShopFiles(nested, {}, restored);
    const runbook = sound(files);
    const before = (id: string): string[] => [...ancestorsOf(runbook.steps, stepOf(runbook, id))];
    expect(before('restore-certs')).toContain('restore-data');
    expect(before('start-database')).toEqual(expect.arrayContaining(['restore-certs', 'load-database-images']));
    expect(before('start')).toContain('restore-db');
    expect(sound(files, 'restore').steps.map(({ id }) => id)).toEqual([
      'stop',
      'stop-database',
      'restore-data',
      'restore-certs',
      'start-database',
      'restore-db',
      'start',
      'works',
    ]);
    for (const verb of ['rebuild', 'restore'])
      expect(lintDraft(parse(files, verb).draft ?? expect.fail(), new Date())).toEqual([]);
  });

  it('refer to the program of a systemd service', () => {
    const lists = { units: [], accounts: [], groups: [], packages: [], other_packages: [] };
    const runtime = { kind: 'systemd' as const, version: '252', package_manager: null, ...lists };
    const request = { deployment: { ...deployment, runtime }, host: 'server', restores: [], hasHealthCheck: true };
    expect(planRebuild(request).stages[1]?.title).toBe('Install the program');
  });

  it('have one target for each data item, which leads back to it', () => {
    const restores = deployment.data.map(({ id }) => ({ backup: 'all', item: id }));
    const existing = { server: { ssh: 'root@shop.example.com' } };
    const { places, placeOfItem } = planRebuild({ deployment, host: 'server', restores, hasHealthCheck: true });
    const system = { places: { ...existing, ...places, inner: { folder: 'avatars', on: 'uploads' } } };
    for (const { id } of deployment.data)
      expect(dataItemOfTarget(system, placeOfItem[id] ?? '', deployment)?.id).toBe(id);
    expect(dataItemOfTarget(system, 'inner', deployment)).toBeNull();
  });
});

describe('the list of rebuild steps', () => {
  const files = sampleShopFiles(deployment);
  const text = files['shop-rebuild.runbook.md'] ?? '';
  const edited = (to: string | null) => ({ ...files, 'shop-rebuild.runbook.md': to ?? '' });

  it('compares before the hand-over even if it lacks that step, and has the same procedure', () => {
    const earlier = text.replace('- compare\n', '');
    expect(earlier).not.toBe(text);
    const runbook = sound(edited(earlier));
    expect(runbook.phases.map(({ steps }) => steps)).toEqual(sound().phases.map(({ steps }) => steps));
    expect(stepOf(runbook, 'compare')).toMatchObject({
      needs: ['health-check'],
      hosted: stepOf(sound(), 'compare').hosted,
    });
    expect(stepOf(runbook, 'hand-over').needs).toContain('compare');
    expect(runbook.system?.procedure).toBe(sound().system?.procedure);
    expect(lintDraft(parse(edited(earlier)).draft ?? expect.fail(), new Date())).toEqual([]);

    const own = '### Compare the totals\n\n```yaml step\n{ id: compare, kind: manual, confirm: Done. }\n```';
    const extended = sound(edited(withStepsAt(earlier, 'after', 'health-check', own)));
    expect(stepOf(extended, 'compare-with-baseline').needs).toEqual(['compare']);
  });

  it('runs the client checks between the hand-over and the cutover, which is another procedure', () => {
    const works = [{ http: 'https://shop.example.com/' }, { protocol: 'smtp' }];
    const runbook = sound({ ...files, 'system.yaml': withTopField(files['system.yaml'] ?? '', 'works', works) });
    expect(stepOf(runbook, 'client-checks').needs).toEqual(['hand-over']);
    expect(stepOf(runbook, 'cutover').needs).toContain('client-checks');
    expect(runbook.system?.procedure).not.toBe(sound().system?.procedure);
    expect(sound().steps.map(({ id }) => id)).not.toContain('client-checks');
  });

  it('does not count as edited if an earlier release wrote it', () => {
    const stages: PlannedStage[] = [{ title: 'Start', steps: ['confirm-data', 'compare'] }];
    const released =
      '## Start\n\n```yaml rebuild\n- confirm-data # you log in and open data from before the incident\n```';
    expect(replaceStages(released, stages, stages)).toBe(formatStages(stages));
    expect(replaceStages(released.replace('confirm-data', 'start'), stages, stages)).toBeNull();
  });

  it('is short enough to read in a minute', () => {
    expect(text.trimEnd().split('\n').length).toBeLessThanOrEqual(60);
    expect(text.split(/\s+/u).length).toBeLessThan(250);
  });

  it.each([
    ['before', 'check-target', 0],
    ['before', 'restore-db', 0],
    ['after', 'restore-uploads', 1],
    ['after', 'update-system-file', 1],
  ] as const)('keeps its order around a step that is added %s %s', (where, id, offset) => {
    const own = '### Call Kim\n\n```yaml step\n{ id: call, kind: manual, confirm: Done. }\n```';
    const ids = sound().steps.map((step) => step.id);
    const runbook = sound(edited(withStepsAt(text, where, id, own)));
    expect(runbook.steps.map((step) => step.id)).toEqual(ids.toSpliced(ids.indexOf(id) + offset, 0, 'call'));
    expect(stepOf(runbook, 'call').phase).toBe(stepOf(runbook, id).phase);
  });

  it.each([
    ['- fence', '- fense', [0]],
    ['do: install', 'do: instal', [0]],
    // The id of a restore follows its target, so the next step needs an unknown step.
    ["'on': media", "'on': medai", [0, 1]],
  ])('reports the line where "%s" is mistyped', (right, wrong, offsets) => {
    const line = text.split('\n').findIndex((one) => one.includes(right)) + 1;
    const { runbook, findings } = parse(edited(text.replace(right, wrong)));
    expect(runbook).toBeNull();
    expect(findings.map((finding) => finding.line - line)).toEqual(offsets);
  });
});

describe('a live rebuild', () => {
  const live = (files?: Record<string, string>): Runbook => runbookForMode(sound(files), 'live', []);

  it('takes the new address once, with its login and port', () => {
    expect(paramsOfAddress(live(), 'ssh://admin@new.example.com:2222')).toEqual({
      server_login: 'admin@new.example.com',
      server_port: '2222',
    });
    expect(paramsOfAddress(live(), 'ssh://[2001:db8::1]')).toEqual({
      server_login: 'root@2001:db8::1',
      server_port: '',
    });
    for (const bad of ['new.example.com', 'ssh://-oProxyCommand=x', 'ssh://a@b:70000', 'kubernetes://dr/shop'])
      expect(() => paramsOfAddress(live(), bad)).toThrow('is not a valid target address');
  });

  it('sends every command, also the health check, to that address', () => {
    const commands = live().steps.flatMap(({ block }) => actionsOf(block).flatMap(({ run }) => (run ? [run] : [])));
    expect(new Set(commands.map((argv) => `${argv[0]} ${argv.at(-2)}`))).toEqual(new Set(['ssh {{server_login}}']));
  });

  it.each([{ run: ['shopctl', 'selftest'] }, { run: ['curl', '-f', 'https://shop.example.com/'], on: 'server' }])(
    'refuses a health check that the old server could answer: %j',
    (works) => {
      const { findings } = parse(sampleShopFiles(deployment, { works }));
      expect(findings.map(({ message }) => message)).toContain(
        'This health check could be answered by the old server.',
      );
    },
  );

  it('needs a system with snapshots', () => {
    const files = sampleShopFiles(deployment);
    const { findings } = parse({
      ...files,
      'system.yaml': files['system.yaml']?.replace(/^snapshot:.*(?:\n .*)*/mu, '') ?? '',
    });
    expect(findings[0]?.message).toBe('A rebuild step requires a system with snapshots.');
  });
});
