import { expect, it } from 'vitest';
import {
  compareLayer,
  summarizeLayer,
  type WrittenFile,
} from '../../../../electron/engine/comparison/files/container-layer.ts';

const START = Date.UTC(2026, 0, 1);
const DAY = 86_400_000;
const written = (path: string, size = 10, afterMs = 1000): WrittenFile => ({ path, size, modifiedMs: START + afterMs });
const layerOf = (files: WrittenFile[], excluded: string[] = []) =>
  summarizeLayer({ service: 'web', files, starts: [START], now: START + 2 * DAY, excluded });

it.each([
  [written('/srv/x/2026/01/a.pdf'), '/srv/x'],
  [written('/opt/q/state.sqlite'), '/opt/q'],
  [written('/root/.local/share/q/blob', 5e6), '/root/.local/share/q'],
  [written('/work/order', 10, DAY), '/work'],
  [written('/usr/local/bin/export.sh', 10, DAY), '/usr/local/bin'],
])('reports %j until its folder is excluded', (file, folder) => {
  expect(compareLayer(layerOf([file]), undefined, [])).toMatchObject([
    { item: `Folder ${folder} in the container web` },
  ]);
  expect(compareLayer(layerOf([file]), undefined, [`container:web${folder}`])).toEqual([]);
  expect(layerOf([file], [`container:web${folder}`]).folders).toEqual([]);
});

it('names a config file that was written after the start, unless the rebuilt container writes it too', () => {
  const layer = layerOf([written('/etc/httpd.conf', 10, DAY)]);
  expect(compareLayer(layer, layerOf([]), [])).toMatchObject([
    { result: 'different', production: 'Written after the start: /etc/httpd.conf' },
  ]);
  expect(compareLayer(layer, layerOf([written('/etc/httpd.conf', 5)]), [])).toMatchObject([{ result: 'not-compared' }]);
  expect(compareLayer(layer, layerOf([written('/etc/httpd.conf')]), [])).toEqual([]);
  expect(compareLayer(layer, layerOf([]), ['container:web/etc'])).toEqual([]);
});

it('is quiet about what every container writes', () => {
  const late = [
    '/etc/resolv.conf',
    '/app/__pycache__/a.pyc',
    '/app/out.log',
    '/root/.cache/a.png',
    '/root/.ash_history',
  ];
  const files = [
    ...late.map((path) => written(path, 5e6, DAY)),
    ...['a.js', 'b.js', 'c.css', 'img/logo.png'].map((name) => written(`/app/static/${name}`)),
    written('/usr/local/bin/installed-at-start'),
    written('/usr/bin/from-a-package', 10, -DAY),
    written('/etc/nginx/a.conf'),
    written('/app/server.pid', 4, DAY),
    written('/app/heartbeat', 10, 2 * DAY),
  ];
  expect(compareLayer(layerOf(files), undefined, [])).toEqual([]);
  expect(compareLayer(layerOf(files), layerOf(files), [])).toEqual([]);
});

it('reports a small file only if a rebuild does not write it again', () => {
  const layer = layerOf([written('/app/inbox/a')]);
  expect(compareLayer(layer, undefined, [])).toEqual([]);
  expect(compareLayer(layer, layerOf([]), [])).toHaveLength(1);
});
