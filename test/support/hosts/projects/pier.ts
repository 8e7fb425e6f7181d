/** Small web servers, each with a name in pier.test, and a team's scripts that provision them and switch their DNS. */
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import type { HostLab } from '../host-lab.ts';
import type { Host } from '../host.ts';
import type { Laptop } from '../laptop.ts';
import { BACK_UP_ROOT, SHRINK } from './mill.ts';

export const PIER_IMAGE = { debian: 13, systemd: 'bare' } as const;

/** Starts the server, backs it up, and adds it as the system `name`. */
export async function addPierServer(lab: HostLab, laptop: Laptop, name: string): Promise<Host> {
  const host = await lab.startHost({ ...PIER_IMAGE, name, packages: ['nginx'] });
  await host.run(`${SHRINK}
mkdir -p /srv/www; echo Timetable >/srv/www/index.html
echo 'server { listen 80; server_name ${name}.pier.test; root /srv/www; }' >/etc/nginx/sites-enabled/default
systemctl restart nginx`);
  const backups = join(laptop.nas, name);
  mkdirSync(backups, { recursive: true });
  await host.run(BACK_UP_ROOT, { outputFile: join(backups, 'root.tar') });
  const options = ['--backups', backups, '--yes', '--sign', '--by', 'Kim', '--no-rehearse'];
  await laptop.run('system', 'add', '--all', '--from', host.url, ...options);
  return host;
}

/** No provider is available offline, so the lab starts the machines, and this resource stands in for them. */
export const MAIN_TF = `variable "machines_file" { type = string }
resource "terraform_data" "server" {
  for_each = jsondecode(file(var.machines_file))
  input    = each.value
}
output "targets" { value = join("", [for name, one in terraform_data.server : "\${name}=ssh://root@\${one.output.address}\\n"]) }
output "known_hosts" { value = join("", [for one in terraform_data.server : "\${one.output.address} \${one.output.key}\\n"]) }
`;

export const PROVISION_SCRIPT = `#!/bin/sh
set -e
echo "apply with $CLOUD_TOKEN" | tee -a "$CALLS"
tofu init -input=false -no-color
tofu apply -auto-approve -input=false -no-color
tofu output -raw targets >"$TARGETS_FILE"
tofu output -raw known_hosts >"$KNOWN_HOSTS_FILE"
`;

export const PLAN_SCRIPT = `#!/bin/sh
set -e
echo plan >>"$CALLS"
tofu init -input=false -no-color
tofu plan -input=false -no-color
`;

export const DNS_SCRIPT = `#!/bin/sh
set -e
echo "dns $(jq -r '[.[].name] | sort | join(" ")' "$RECORDS_FILE")" >>"$CALLS"
jq '{Changes: [.[] | select(.new != "") | {Action: "UPSERT", ResourceRecordSet:
  {Name: .name, Type: .type, TTL: 60, ResourceRecords: [{Value: .new}]}}]}' "$RECORDS_FILE" >changes.json
aws --endpoint-url "$ENDPOINT" route53 change-resource-record-sets --hosted-zone-id "$ZONE" --change-batch file://changes.json
`;
