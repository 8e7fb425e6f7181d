import { describe, expect, it } from 'vitest';
import type { IncidentFacts } from '../../electron/contract/incident-summary.ts';
import { listKeepOffers } from '../../electron/contract/keep-offers.ts';
import { listOpenItems } from '../../electron/contract/incident-open-items.ts';
import { summariseIncident } from '../../electron/contract/summarise-incident.ts';
import { describeIncidentPage } from '../../electron/contract/incident-page.ts';
import type { RunView } from '../../electron/contract/run.ts';
import { at, nightClosing, nightFacts, nightRun } from '../support/attack-night.ts';
import { stepView } from '../support/run-view.ts';

const SYSTEMS = ['login', 'shop', 'wiki'];
const ALL = SYSTEMS.map((system) => nightRun(system));

function pageOf(runs: readonly RunView[], facts: Partial<IncidentFacts> = {}, closing = nightClosing({})) {
  const page = describeIncidentPage(summariseIncident(runs, closing, nightFacts(SYSTEMS, facts)));
  const [happened = '', , lost = '', open = ''] = page.sections.map(({ paragraphs }) => paragraphs.join('\n'));
  return { ...page, happened, lost, open };
}
const withShop = (shop: RunView): RunView[] => [nightRun('login'), shop, nightRun('wiki')];

describe('page one after an attack', () => {
  it('gives the signs, the restore point with its reason, both servers, the downtime and the loss', () => {
    const { headline, happened, lost, figures } = pageOf(ALL);
    expect(headline).toBe('After an attack, all 3 systems were recovered in 1 h 9 min.');
    expect(happened).toMatch(/Ransomware encrypted srv1.*signs of ransomware is from 04:00.*50 of 50 old rows/u);
    expect(happened).toContain('The selected restore point was 02:00, the last clean one');
    expect(happened).toContain(
      'Login, Shop and Wiki were restored on the new server srv2.night.example, instead of srv1.night.example.',
    );
    expect(lost).toContain('Login, Shop and Wiki: Data written between 02:00 and 05:40 UTC was lost.');
    expect(figures).toMatchObject([
      { label: 'Downtime, 05:40 to 06:49 UTC', value: '1 h 9 min', met: true },
      { value: '3 h 40 min', met: true },
    ]);
  });

  it('does not call the restore point clean if a system did not keep to it', () => {
    const { happened } = pageOf(withShop(nightRun('shop', { copy: { made_at: at('05:30') } })));
    expect(happened).toContain('The selected restore point was 02:00, but a later backup was used for Shop.');
    expect(happened).not.toContain('the last clean one');
  });

  it('never advises a newer backup after an attack, or if one is suspect', () => {
    const quiet = { is_attack: false, tampering: null };
    expect(pageOf(ALL, quiet).open).toContain('Test the newer backup of Login, Shop and Wiki');
    expect(pageOf(withShop(nightRun('shop', { copy: { newer_failed: 2 } }))).open).not.toContain('newer backup');
    const suspect = withShop(nightRun('shop', { copy: { newer_suspect: 1 } }));
    expect(pageOf(suspect, quiet).open).toContain('Test the newer backup of Login and Wiki.');
    expect(pageOf(suspect, quiet).lost).toContain('Shop: Newer backups were not used, because they may contain');
  });

  it('warns of a restore point after the last clean one, and of the suspect data', () => {
    const shop = nightRun('shop', { from: '05:30', copy: { suspect: 'Suspect.', newer: 0 } });
    const { happened, lost, open } = pageOf(withShop(shop), { restore_point: at('05:30') });
    expect(happened).toContain('05:30, later than the last clean one (02:00), so it may contain the damage');
    expect(lost).toContain('Shop: A restored backup is suspect');
    expect(open).toContain('Check that the restored data of Shop does not contain the damage.');
  });

  it('counts the data that was restored last, even by an aborted attempt', () => {
    const again = { id: 'again', begun_at: at('07:00'), from: '05:30' };
    const aborted = { state: 'aborted', restored_at: null, aborted: 'Wrong backup' } as const;
    for (const more of [{}, aborted])
      expect(pageOf([...ALL, nightRun('shop', { ...again, ...more })]).systems[1]).toMatchObject({
        restoredTo: '05:30',
        loss: { value: '10 min' },
      });
  });

  it('keeps the old server, although a rebuild has updated the system file', () => {
    const site = { old: 'srv2.night.example', new: 'srv2.night.example' };
    const { happened, open } = pageOf([...ALL, nightRun('shop', { id: 'again', begun_at: at('07:00'), site })]);
    expect(happened).toContain('Login, Shop and Wiki were restored on the new server');
    expect(open).not.toContain('reused the old server');
    expect(pageOf(withShop(nightRun('shop', { site }))).open).toContain('access to Shop: the recovery reused the old');
  });

  it('does not call a server new if the old one is unknown', () => {
    const site = { old: null, new: 'srv1.night.example' };
    expect(pageOf(withShop(nightRun('shop', { site }))).happened).toContain('Shop was restored on srv1.night.example.');
  });

  it('is not green while a system is down, and does not deny the objectives of one that never started', () => {
    const { headline, figures, systems, open } = pageOf(ALL.slice(0, 2), {}, nightClosing({ shop: 'no' }));
    expect(headline).toBe('After an attack, 1 of 3 systems was recovered. Shop and Wiki are still down.');
    expect(figures).toMatchObject([
      { value: 'Ongoing', met: null },
      { value: 'At least 3 h 40 min', met: null },
    ]);
    expect(systems[2]).toMatchObject({ downtime: { judgement: '4 h' }, loss: { judgement: 'unknown' } });
    expect(open).toContain('Finish the recovery of Shop and Wiki.');
  });

  it('names the system of each open item, and says each thing once', () => {
    const stop = stepView({ id: 'stop', number: 1, title: 'Stop the application', state: 'skipped', by_person: true });
    const runs = [nightRun('login', { steps: [stop] }), nightRun('shop', { open_warnings: ['It holds 05:30.'] })];
    expect(pageOf([...runs, nightRun('wiki', { steps: [stop] })]).open.split('\n')).toEqual([
      'Confirm the recovery of Login and Wiki with a health check.',
      expect.stringMatching(/^Rotate the secrets.*master key of Shop means re-encrypting.*incomplete for Login/u),
      'Login and Wiki: Step 1, “Stop the application”, was not completed.',
      'Shop: It holds 05:30.',
      'Login, Shop and Wiki: Backups of the new site are not running yet (Nina Vogt)',
    ]);
    expect(pageOf(ALL, { action_items: [] }).open).toBe('Nothing is open.');
  });

  it('shortens the open items of thirty systems, and keeps all of them for the annex', () => {
    const many = Array.from({ length: 30 }, (_, index) => `app-${index + 1}`);
    const runs = many.map((system) => nightRun(system, { open_warnings: [`Check ${system}.`] }));
    const summary = summariseIncident(runs, nightClosing({}), nightFacts(many));
    const { systems, sections } = describeIncidentPage(summary);
    expect([systems.length, sections[3]?.paragraphs.at(-1)]).toEqual([30, 'The annex lists 22 more open items.']);
    expect(sections[0]?.paragraphs.join(' ')).toContain('App 4 and 26 other systems were restored');
    expect(listOpenItems(summary, true).at(-1)).toContain('App 29 and App 30: Backups');
  });
});

it('warns of a command that cannot be saved only under the commands of the same system', () => {
  const command = (number: number, with_password: boolean): RunView['commands'][number] => ({
    number,
    with_password,
    text: `command ${number}`,
    by: 'Nina Vogt',
    step: null,
    open_approvals: [],
    target: { id: 'server', title: 'the server', language: 'shell' },
    at: at('06:00'),
    state: 'succeeded',
    end: null,
    kept: null,
    output: null,
  });
  const shop = { ...nightRun('shop'), commands: [command(1, true), command(2, false)] };
  const offers = listKeepOffers([shop, { ...nightRun('login'), commands: [command(1, false)] }]);
  expect(offers.map(({ words, cautions }) => [words, cautions.length])).toEqual([
    ['Shop: New step: command 2', 1],
    ['Login: New step: command 1', 0],
  ]);
});
