/** A made-up site of two servers. Safe runs Vault. Till's application gets its master key from there at each start. */
import { installVault, vaultConfig, VaultKeys } from '../../vault-server.ts';
import type { HostLab } from '../host-lab.ts';
import type { Host } from '../host.ts';
import { psql, SHRINK } from './mill.ts';

export const TILL = {
  masterKey: 'made-up-master-key-4Kd8sLq2',
  backupPassword: 'made-up-backup-9Xv',
  card: 'Card of a made-up customer',
};

export interface Till {
  safe: Host;
  till: Host;
  shares: string[];
  /** Runs a script on Safe, with the root token. */
  asRoot(script: string): Promise<string>;
}

const unit = (lines: string): string => `[Service]\n${lines}\n[Install]\nWantedBy=multi-user.target\n`;

const APPLICATION = String.raw`#!/usr/bin/perl
use strict; use HTTP::Tiny; use IO::Socket::INET; use JSON::PP;
my $reply = HTTP::Tiny->new->get("$ENV{VAULT_ADDR}/v1/secret/data/till", { headers => { 'X-Vault-Token' => $ENV{VAULT_TOKEN} } });
die "Vault answers $reply->{status}\n" unless $reply->{success};
$ENV{MASTER_KEY} = decode_json($reply->{content})->{data}{data}{master_key};
my $server = IO::Socket::INET->new(LocalPort => 8080, Listen => 5, ReuseAddr => 1) or die $!;
$SIG{PIPE} = 'IGNORE';
while (my $client = $server->accept) {
  while (<$client>) { last if /^\r?$/ }
  my $card = qx{psql -At till -c 'select number from cards' | openssl enc -d -aes-256-cbc -pbkdf2 -a -A -pass env:MASTER_KEY};
  print $client "HTTP/1.0 200 OK\r\nContent-Type: text/plain\r\n\r\n$card";
}
`;

async function startSafe(lab: HostLab): Promise<Omit<Till, 'till'>> {
  const safe = await lab.startHost({ name: 'safe', debian: 13, systemd: 'bare' });
  await safe.run('cat >/usr/local/bin/vault; chmod 755 /usr/local/bin/vault', { inputFile: await installVault() });
  await safe.run('useradd --system vault; mkdir /etc/vault.d; install -d -o vault /opt/vault/data');
  await safe.write('/etc/vault.d/vault.hcl', vaultConfig('/opt/vault/data', '0.0.0.0', 8200, 8201), '644');
  const service = unit('User=vault\nExecStart=/usr/local/bin/vault server -config=/etc/vault.d/vault.hcl');
  await safe.write('/etc/systemd/system/vault.service', service, '644');
  const address = 'export VAULT_ADDR=http://127.0.0.1:8200';
  const started = await safe.run(`${address}; systemctl enable -q --now vault
until vault status >/dev/null 2>&1 || [ $? = 2 ]; do sleep 0.5; done; vault operator init -format=json`);
  const { unseal_keys_b64: shares, root_token: token } = VaultKeys.parse(JSON.parse(started));
  const asRoot = (script: string): Promise<string> => safe.run(`${address} VAULT_TOKEN=${token}\n${script}`);
  await asRoot(`for key in ${shares.slice(0, 3).join(' ')}; do vault operator unseal $key; done
until vault secrets enable -path=secret -version=2 kv; do sleep 0.5; done
until vault kv put secret/till master_key=${TILL.masterKey} backup_password=${TILL.backupPassword}; do sleep 0.5; done
echo 'path "secret/data/till" { capabilities = ["read"] }' | vault policy write till -`);
  return { safe, shares, asRoot };
}

export async function startTill(lab: HostLab): Promise<Till> {
  const vault = await startSafe(lab);
  const token = await vault.asRoot('vault token create -policy=till -field=token');
  const till = await lab.startHost({ name: 'till', debian: 13, systemd: 'bare', packages: ['bind9', 'postgresql'] });
  const encrypt = `printf %s '${TILL.card}' | openssl enc -aes-256-cbc -pbkdf2 -a -A -pass pass:${TILL.masterKey}`;
  const card = await till.run(`${SHRINK}; systemctl -q disable --now named; useradd --system till; ${encrypt}`);
  await till.run(
    psql(
      `create role till login; create database till owner till;\n\\c till\nset role till; create table cards as select '${card.trim()}'::text number;`,
    ),
  );
  await till.write('/usr/local/bin/till', APPLICATION, '755');
  await till.write(
    '/etc/till.env',
    `VAULT_ADDR=http://${vault.safe.address}:8200\nVAULT_TOKEN=${token.trim()}\n`,
    '600',
  );
  await till.write(
    '/etc/systemd/system/till.service',
    unit('User=till\nEnvironmentFile=/etc/till.env\nExecStart=/usr/local/bin/till'),
    '644',
  );
  await till.run('systemctl enable -q --now till');
  return { ...vault, till };
}
