// @needs hosts, conda, aws, jq
/** Two servers share a provisioning script with OpenTofu and a DNS script with `aws route53`. moto stands in for AWS. */
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import { z } from 'zod';
import { IncidentView } from '../../electron/contract/incident-view.ts';
import { RunDocument } from '../../electron/contract/run.ts';
import { readKitContents } from '../../electron/engine/runbooks/kit/kit-contents.ts';
import { installPrograms } from '../support/conda-programs.ts';
import { FIRST_START_MS, type HostLab, startHostLab } from '../support/hosts/host-lab.ts';
import type { Host } from '../support/hosts/host.ts';
import { type Laptop, laptopFor, troubleOf } from '../support/hosts/laptop.ts';
import { ENROLL, RECOVERY_ANSWERS } from '../support/hosts/operator.ts';
import {
  addPierServer,
  DNS_SCRIPT,
  MAIN_TF,
  PIER_IMAGE,
  PLAN_SCRIPT,
  PROVISION_SCRIPT,
} from '../support/hosts/projects/pier.ts';
import { type Moto, startMoto } from '../support/moto.ts';
import { useCheapScryptStandIn } from '../support/scrypt.ts';
import { filesWith } from '../support/secret-traces.ts';

useCheapScryptStandIn();

const CLOUD_TOKEN = 'made-up-cloud-token-41f';

describe("the team's own scripts", { timeout: FIRST_START_MS }, () => {
  let lab: HostLab;
  let laptop: Laptop;
  let moto: Moto;
  let old: Host[];
  let zone: string;
  let calls: string;
  let machines: string;
  let dnsVariables: string[];

  function takeCalls(): string[] {
    const lines = existsSync(calls) ? readFileSync(calls, 'utf8').trim().split('\n') : [];
    rmSync(calls, { force: true });
    return lines;
  }

  async function set(...words: string[]): Promise<string> {
    const { status, stdout, stderr } = await laptop.run('system', 'set', ...words, '--by', 'Kim');
    expect(status, stderr).toBe(0);
    return stdout;
  }

  function recover(...words: string[]) {
    const answers = laptop.write('answers.yaml', RECOVERY_ANSWERS);
    return laptop.run(
      'recover',
      '--all',
      '--incident-start',
      'now',
      '--operator',
      'Kim',
      '--answers',
      answers,
      ...words,
    );
  }

  beforeAll(async () => {
    const PATH = await installPrograms('opentofu=1.11');
    moto = await startMoto();
    const created = ['--name=pier.test', '--caller-reference=1', '--query=HostedZone.Id', '--output=text'];
    zone = moto.aws('route53', 'create-hosted-zone', ...created).trim();
    lab = await startHostLab();
    calls = join(lab.folder, 'calls');
    machines = join(lab.folder, 'machines.json');
    const ofDns = { ...moto.env, ENDPOINT: moto.url, ZONE: zone, CALLS: calls };
    dnsVariables = Object.keys(ofDns).map((name) => `--script-env=${name}`);
    laptop = laptopFor(lab, '--all', { ...ofDns, PATH, CLOUD_TOKEN, TF_VAR_machines_file: machines });
    old = [await addPierServer(lab, laptop, 'ferry'), await addPierServer(lab, laptop, 'tickets')];
    await laptop.run(...ENROLL);
    return async () => {
      await Promise.all([lab.close(), moto.stop()]);
      laptop.remove();
    };
  }, FIRST_START_MS);

  const describeMachines = (hosts: readonly Host[]): void => {
    const [ferry, tickets] = hosts.map(({ address, publicKey: key }) => ({ address, key }));
    writeFileSync(machines, JSON.stringify({ ferry, tickets }));
  };

  it('are set without editing a runbook', async () => {
    const script = ['--provision-script', laptop.write('provision.sh', PROVISION_SCRIPT)];
    const variables = ['CALLS', 'CLOUD_TOKEN', 'TF_VAR_machines_file'].map((name) => `--script-env=${name}`);
    const more = ['--script-file', laptop.write('main.tf', MAIN_TF), ...variables];
    const same = await laptop.run(
      'system',
      'set',
      'ferry',
      ...script,
      '--rehearsal-script',
      script[1] ?? '',
      '--by=Kim',
    );
    expect(same).toMatchObject({ status: 2, stderr: expect.stringContaining('would change production') });
    // It is set twice, and must still count as one script.
    for (const system of ['ferry', 'tickets'])
      await set(system, ...script, '--rehearsal-script', laptop.write('plan.sh', PLAN_SCRIPT), ...more);
    const saved = await set('--all', '--dns-script', laptop.write('dns.sh', DNS_SCRIPT), ...dnsVariables);
    expect(saved).toContain('rehearsals leave it out');
  });

  it('only run their rehearsal form in a rehearsal, which says what it has left out', async () => {
    describeMachines(old);
    const { status, stdout, stderr } = await laptop.run('rehearse', 'ferry', '--json');
    const { run } = z.object({ run: RunDocument }).parse(JSON.parse(stdout));
    expect(status, troubleOf(run) + stderr).toBe(0);
    expect(takeCalls()).toEqual(['plan']);
    expect(run.coverage).toMatchObject({ scope: 'full', unrehearsed: ['the DNS switch'] });
    expect((await laptop.run('status', 'ferry')).stdout).toMatch(/Ready[^]*the\s+DNS\s+switch\s+not\s+rehearsed/u);
  });

  it('stop a recovery if provisioning fails, and keep it from the old servers', async () => {
    await Promise.all(old.map((host) => host.destroy()));
    rmSync(machines, { force: true });
    expect(await recover('--provision')).toMatchObject({
      status: 1,
      stderr: expect.stringContaining('exited with code 1'),
    });
    expect(await recover()).toMatchObject({ status: 2, stderr: expect.stringContaining('Add --provision') });
    expect(takeCalls()).toEqual([`apply with ${CLOUD_TOKEN}`]);
  });

  it('provision, restore and switch in one incident, and each runs once', async () => {
    const fresh = [await lab.startHost(PIER_IMAGE), await lab.startHost(PIER_IMAGE)];
    describeMachines(fresh);
    expect(await recover('--provision', '--param', 'ferry:unknown=1')).toMatchObject({ status: 2 });
    const { status, stdout, stderr } = await recover('--provision');
    expect(status, stdout + stderr).toBe(0);
    expect(stdout).toContain('DNS records to verify:');
    expect(takeCalls()).toEqual([`apply with ${CLOUD_TOKEN}`, 'dns ferry.pier.test tickets.pier.test']);
    const query = "--query=ResourceRecordSets[?Type=='A'].ResourceRecords[0].Value";
    const records = moto.aws(
      'route53',
      'list-resource-record-sets',
      `--hosted-zone-id=${zone}`,
      query,
      '--output=json',
    );
    expect(JSON.parse(records)).toEqual(fresh.map(({ address }) => address));
    expect(filesWith(laptop.data, CLOUD_TOKEN)).toEqual([]);
  });

  it('are in the record of the incident, and leave the verdict on DNS to a lookup', async () => {
    const { incidents } = z
      .object({ incidents: z.array(IncidentView) })
      .parse((await laptop.run('incident', 'list', '--json')).json());
    const live = incidents.filter(({ mode }) => mode === 'live');
    expect(live).toMatchObject([
      { provisioning: [{ result: { problem: expect.any(String) } }, { result: { problem: null } }] },
    ]);
    const report = join(laptop.folder, 'incident.html');
    await laptop.run('incident', 'report', live[0]?.id ?? '', '-o', report);
    expect(readFileSync(report, 'utf8')).toContain('with provision.sh took');
    expect((await laptop.run('normal')).stdout).toContain('verify-dns');
    expect(await laptop.run('audit-log', 'verify')).toMatchObject({ status: 0 });
  });

  it('are prerequisites, and go into the kit', async () => {
    expect((await laptop.run('runbook', 'show', 'ferry-rebuild', '--json')).stdout).toMatch(
      /"tool-tofu"[^]*"tool-aws"|"tool-aws"[^]*"tool-tofu"/u,
    );
    const kit = join(lab.folder, 'kit');
    const packed = await laptop.run('kit', 'pack', kit, '--no-program', '--by', 'Kim');
    const names = readKitContents(kit)?.secrets.map(({ name }) => name) ?? [];
    expect(new Set(names.filter((name) => name.includes('_script_'))).size, packed.stderr).toBe(3);
    expect([...filesWith(kit, CLOUD_TOKEN), ...filesWith(laptop.folder, CLOUD_TOKEN)]).toEqual([]);
  });

  it('leave the credential store with the last system that has them', async () => {
    const countStored = async () =>
      (await laptop.run('credentials', 'list')).stdout.match(/provision\/script-/gu)?.length;
    await set('ferry', '--provision-script', 'none');
    expect(await countStored()).toBe(2);
    await set('tickets', '--provision-script', 'none');
    expect(await countStored()).toBeUndefined();
  });
});
