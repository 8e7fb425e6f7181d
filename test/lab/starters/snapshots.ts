/** Sites whose backup is a single snapshot. */
import type { Scenario } from './rehearse-starter.ts';

const REDIS_PORT = '18472';
const REDIS = `redis-cli -e -p ${REDIS_PORT}`;

export const redis: Scenario = {
  starter: 'redis',
  programs: ['redis-server', 'redis-cli'],
  async build(site) {
    site.sh('mkdir live');
    await site.serve(
      'redis-server',
      `redis-server --bind 127.0.0.1 --port ${REDIS_PORT} --dir live --appendonly yes`,
      `${REDIS} PING`,
    );
    site.sh(`${REDIS} SET state good; ${REDIS} SAVE; cp live/dump.rdb night.rdb; ${REDIS} SET state damaged`);
    return { backup: '*.rdb', folder: site.path('live'), port: REDIS_PORT };
  },
  present: `${REDIS} GET state`,
  kept: 'grep -rho damaged live.restore/*/before/appendonlydir',
  faults: [{ step: 'unpack', spoil: 'sed -i s/good/evil/ night.rdb' }],
};

const CLIENT = 'http://127.0.0.1:18473';
const PEER = 'http://127.0.0.1:18474';
const ETCD = `etcdctl --endpoints=${CLIENT}`;

export const etcd: Scenario = {
  starter: 'etcd',
  programs: ['etcd', 'etcdctl', '{{tool}}'],
  async build(site) {
    const urls = `--listen-client-urls=${CLIENT} --advertise-client-urls=${CLIENT} --listen-peer-urls=${PEER} --initial-advertise-peer-urls=${PEER}`;
    await site.serve(
      'etcd',
      `etcd --name=one --data-dir=live --initial-cluster=one=${PEER} ${urls}`,
      `${ETCD} put state good`,
    );
    site.sh(`${ETCD} snapshot save night.db; ${ETCD} put state damaged`);
    const cluster = { member: 'one', peer_url: PEER, members: `one=${PEER}`, cluster_name: 'restored' };
    return { backup: '*.db', folder: site.path('live'), tool: 'etcdctl', url: CLIENT, ...cluster };
  },
  present: `${ETCD} get state --print-value-only`,
  kept: 'grep -ao damaged live.restore/*/before/member/snap/db | uniq',
  faults: [{ step: 'unpack', spoil: 'LC_ALL=C sed -i s/good/evil/ night.db' }],
};
