/**
 * Terraform for two regions with different addresses. It builds the primary region unless both the workspace and the
 * variables select DR.
 */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';

export const ADDRESSES = { primary: '127.0.0.8', dr: '127.0.0.9', rehearsal: '127.0.0.10' };
type Region = keyof typeof ADDRESSES;

const FOLDER = 'infrastructure/terraform';
const STATES = {
  primary: 'terraform.tfstate',
  dr: 'terraform.tfstate.d/dr/terraform.tfstate',
  rehearsal: 'terraform.tfstate.d/rehearsal/terraform.tfstate',
};
const State = z.object({ outputs: z.object({ address: z.object({ value: z.string() }) }) });

// Only use the built-in provider, because others would have to be downloaded. Its resource is a placeholder for the
// region's machines.
const MAIN = `variable "address" {
  default = "${ADDRESSES.primary}"
}

resource "terraform_data" "region" {
  input            = var.address
  triggers_replace = var.address
}

output "kubeconfig" {
  value     = file("../../../kubeconfig-test")
  sensitive = true
}

output "address" {
  value = terraform_data.region.output
}
`;

export function writeTerraform(repo: string): void {
  for (const name of ['dr', 'rehearsal'] as const) {
    mkdirSync(join(repo, FOLDER, 'terraform.tfstate.d', name), { recursive: true });
    writeFileSync(join(repo, FOLDER, `${name}.tfvars`), `address = "${ADDRESSES[name]}"\n`);
  }
  writeFileSync(join(repo, FOLDER, 'main.tf'), MAIN);
}

/** Checks that the given region was built in its own state, and that the other regions were not touched. */
export function faultsOfTerraform(repo: string, built: Region): string[] {
  return (['primary', 'dr', 'rehearsal'] as const).flatMap((region) => {
    const path = join(repo, FOLDER, STATES[region]);
    const found = existsSync(path)
      ? State.parse(JSON.parse(readFileSync(path, 'utf8'))).outputs.address.value
      : 'nothing';
    const expected = region === built ? ADDRESSES[region] : 'nothing';
    return found === expected ? [] : [`Terraform built ${found} in the ${region} region, expected ${expected}`];
  });
}
