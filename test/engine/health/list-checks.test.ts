import { expect, it } from 'vitest';
import { listChecks } from '../../../electron/engine/features/health-checks/list-checks.ts';

it('lists the text that each check expects', () => {
  const works = [
    { http: 'https://dock.example/', contains: 'Berth 4' },
    { run: ['dockctl', 'ships'], expect: { contains: 'Alma' } },
    { page: 'https://dock.example/tides', contains: 'High water' },
    { http: 'https://dock.example/health' },
  ];
  const texts = listChecks({ works }, null).map(({ expected_text: text }) => text);
  expect(texts).toEqual(['Berth 4', 'Alma', 'High water', undefined]);
});
