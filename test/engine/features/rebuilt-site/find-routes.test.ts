import { expect, it } from 'vitest';
import type { MeasuredSite } from '../../../../electron/engine/comparison/sites/measured.ts';
import { routesOfBaseline } from '../../../../electron/engine/features/rebuilt-site/find-routes.ts';

const SITE: MeasuredSite = {
  url: 'http://wiki.example.org:8080/',
  service: 'wiki',
  inner_port: 3000,
  is_published: true,
  aliases: [],
  endpoint: '127.0.0.1:8080',
  page: {
    redirects: [],
    status: 200,
    media_type: 'text/html',
    is_empty: false,
    title: 'Wiki',
    fields: [],
    asks_for_password: false,
    layout: [],
    texts: [],
  },
  certificate: null,
};

it('opens the public address of a site behind an external proxy', () => {
  expect(routesOfBaseline([{ ...SITE, is_behind_https: true }])).toEqual([
    { url: new URL('https://wiki.example.org/'), port: 8080, isTls: false },
    { url: new URL(SITE.url), port: 8080, isTls: false },
  ]);
});

it("reaches an unpublished site by its service, not by production's container address", () => {
  expect(routesOfBaseline([{ ...SITE, is_published: false, endpoint: '172.19.0.4:3000' }])).toEqual([
    { url: new URL(SITE.url), port: 3000, isTls: false, service: 'wiki' },
  ]);
});

it('ignores a site that did not answer, or whose address is not a web address', () => {
  expect(
    routesOfBaseline([
      { ...SITE, page: null },
      { ...SITE, url: 'file:///srv/wiki' },
    ]),
  ).toEqual([]);
});
