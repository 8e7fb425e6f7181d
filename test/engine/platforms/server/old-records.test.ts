import { describe, expect, it } from 'vitest';
import { listServedZones } from '../../../../electron/engine/comparison/host/served-zones.ts';
import { MeasuredServer } from '../../../../electron/engine/comparison/host/measured.ts';
import { parseZones, toServedZones } from '../../../../electron/engine/platforms/server/site/dns/read-zones.ts';
import { isCorrectable, judgeServers } from '../../../../electron/engine/platforms/server/site/dns/search-servers.ts';
import type { AddressMap } from '../../../../electron/engine/rebuild/addresses.ts';

const MOVES = { '10.0.1.5': '10.0.1.15', '10.0.1.6': '10.0.9.6', 'fd00::5': '' };
const ofSamba = (...records: string[]): string[] => ['@@ program samba', '@@ zone ad.test primary', ...records];
const ofPowerDns = (...lines: string[]): string[] => [
  '@@ program powerdns',
  '@@ version 4',
  '@@ zone p.test primary',
  ...lines,
];
const answerOf = (lines: readonly string[]) => parseZones([...lines, '@@ end'].join('\n'));

function judge(lines: readonly string[], addresses: AddressMap = MOVES, production: readonly string[] = []) {
  const [server] = judgeServers(answerOf(lines), { addresses, production: toServedZones(answerOf(production)) });
  return server ?? expect.fail();
}

it('lists the names that lead to a host', () => {
  const answer = answerOf([
    ...ofSamba('@ 900 IN A 10.0.1.5', 'DC 900 IN AAAA fd00:0000:0000:0000:0000:0000:0000:0005', '* 60 IN A 10.0.1.5'),
    '@@ program unbound',
    'ads.example.com. 60 IN A 0.0.0.0',
    'localhost. 60 IN A 127.0.0.1',
    'nas.home.test. 60 IN A 10.0.1.7',
  ]);
  const lists = Object.fromEntries(
    Object.keys(MeasuredServer.shape)
      .slice(0, 8)
      .map((name) => [name, null]),
  );
  const server = MeasuredServer.parse({
    ...lists,
    interfaces: [],
    login: '',
    is_locked: false,
    zones: toServedZones(answer),
  });
  expect(listServedZones({ server })).toEqual([
    {
      zone: 'ad.test',
      names: [
        { name: 'ad.test', addresses: ['10.0.1.5'] },
        { name: 'dc.ad.test', addresses: ['fd00::5'] },
      ],
    },
    { zone: 'home.test', names: [{ name: 'nas.home.test', addresses: ['10.0.1.7'] }] },
  ]);
});

it('only deletes the old address of a name that has the new one already', () => {
  expect(
    judge(ofSamba('dc 9 IN A 10.0.1.5', 'dc 9 IN A 10.0.1.15', '@ 9 IN A 10.0.1.5', 'pc 9 IN A 10.0.1.50')).commands,
  ).toEqual([
    'samba-tool dns delete 127.0.0.1 ad.test dc A 10.0.1.5 -P',
    'samba-tool dns update 127.0.0.1 ad.test @ A 10.0.1.5 10.0.1.15 -P',
  ]);
});

it.each([
  ['an address without a successor', ofSamba('dc 9 IN AAAA fd00::5')],
  ['a name that looks like an option', ofSamba('--help 9 IN A 10.0.1.5')],
  [
    'a pointer whose new address is in another zone',
    [...ofSamba(), '@@ zone 1.0.10.in-addr.arpa primary', '6 9 IN PTR pc.ad.test.'],
  ],
  ['a secondary zone', [...ofPowerDns(), '@@ zone s.test secondary', 'www 9 IN A 10.0.1.5']],
])('lists %s without a command', (_, lines) => {
  expect(judge(lines)).toMatchObject({ stale: [expect.anything()], commands: [] });
});

it('writes no command for an answer that was cut off, which may lack values that must stay', () => {
  const answer = parseZones(ofPowerDns('www 9 IN A 10.0.1.5').join('\n'));
  expect(judgeServers(answer, { addresses: MOVES, production: [] })).toMatchObject([{ commands: [] }]);
});

it.each([
  ['127.0.0.1', true],
  ['10.0.9.6', true],
  ['10.0.1.99', false],
  ['', false],
])('changes a PowerDNS database at "%s" only if the recovery has rebuilt it', (address, isRebuilt) => {
  const server = judge(ofPowerDns(`@@ database ${address}`, 'www 9 IN A 10.0.1.5'));
  expect(server.commands[0]).toBe('pdnsutil replace-rrset p.test www A 9 10.0.1.15');
  expect(isCorrectable(server)).toBe(isRebuilt);
});

describe('two servers that have swapped their addresses', () => {
  const swapped = { '10.0.1.5': '10.0.1.6', '10.0.1.6': '10.0.1.5' };
  const production = ofSamba('dc 9 IN A 10.0.1.5', 'files 9 IN A 10.0.1.6');

  it('are corrected', () => expect(judge(production, swapped, production).commands).toHaveLength(2));

  it('are not corrected twice', () => {
    const corrected = ofSamba('dc 9 IN A 10.0.1.6', 'files 9 IN A 10.0.1.5', 'later 9 IN A 10.0.1.5');
    expect(judge(corrected, swapped, production).stale).toEqual([]);
  });
});
