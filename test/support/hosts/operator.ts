/** What an operator types in the tests and benchmarks that use hosts. */
export const PASSPHRASE = 'a long passphrase of Kim';
export const OPERATOR_ENV = { BLACKSTART_CREDENTIALS: 'vault', PASSPHRASE };
export const UNLOCK = ['--vault-passphrase-env', 'PASSPHRASE'];
export const ENROLL = ['people', 'enroll', 'Kim', '--role', 'operator', '--passphrase-env', 'PASSPHRASE'];
export const RECOVERY_ANSWERS = 'confirmations: { review: {}, fence: {}, cutover: {} }\n';
