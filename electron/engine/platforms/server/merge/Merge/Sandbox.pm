# Makes a throwaway host like a provider's new server, with an SSH login of its own, and adapts the settings to it.
package Merge::Sandbox;
use v5.26;
use warnings;
use feature 'signatures';
no warnings 'experimental::signatures';
use List::Util qw(first);
use Merge::Deviations qw(declare);
use Merge::Files qw(at is_present is_sandbox make_folder read_file read_lines remove write_file write_lines);
use Merge::Programs qw(output_of run succeeds try_output_of);
use Merge::Record qw($COMMAND $STATE answer requested);

# unpack.sh has created it, with the id that production's first account usually has.
my $ACCOUNT  = 'rehearsal';
my $FOLDER   = '/run/blackstart-login';
my $OUTCOME  = "$STATE/rehearsed-login";
my $ATTEMPTS = 3;
my @SSH      = (
  qw(ssh -F /dev/null -i), "$FOLDER/key", "-E", "$FOLDER/log",
  map { "-o$_" } qw(BatchMode=yes ConnectTimeout=3 LogLevel=ERROR StrictHostKeyChecking=no UserKnownHostsFile=/dev/null),
);

sub adapt($stage) {
  local $ENV{FIREWALLS} = join ' ', requested('firewalls');
  run('env', '--chdir', at($stage), 'sh', at('/run/blackstart-sandbox'));
  declare(sandbox => qw(/etc/containerd /etc/containers /etc/docker));
}

# Starts production's sshd with a new server's settings. It answers if a login works, and else changes nothing further.
sub offer_login() {
  return unless is_sandbox() && is_present('/usr/sbin/sshd');
  configure_login() unless is_present("$FOLDER/key");
  succeeds(qw(systemctl daemon-reload));
  succeeds(qw(systemctl start ssh.service));
  # sudo needs a disk that allows setuid programs.
  my $account = first { find_address($_) } $ACCOUNT, 'root' or return;
  write_lines("$FOLDER/account", [$account]);
  answer(login => $account);
}

# Runs a verb in a new login.
sub log_in(@arguments) {
  my ($account) = read_lines("$FOLDER/account");
  my $address = find_address($account) or die 'The login was refused: ' . describe_refusal() . "\n";
  say for output_of(command_for($account, $address, "$COMMAND @arguments"));
}

# The comparison reports a refusal. It may be due to the sandbox, so it must not stop the rehearsal.
sub test_login() {
  my ($account) = read_lines("$FOLDER/account");
  my $address;
  for (1 .. $ATTEMPTS) {
    last if $address = find_address($account);
    sleep 1;
  }
  write_lines($OUTCOME, [$address ? 'admitted' : 'refused ' . describe_refusal()]);
}

sub configure_login() {
  make_folder($FOLDER, 0700);
  run(qw(ssh-keygen -q -t ed25519 -N), '', '-f', "$FOLDER/key");
  run(qw(ssh-keygen -A));
  authorise($_) for $ACCOUNT, 'root';
  # Maintainer scripts would have written these. Production's replace them.
  write_unless_present('/etc/ssh/sshd_config', 'UsePAM yes');
  write_unless_present('/etc/sudoers', '@includedir /etc/sudoers.d');
  write_unless_present("/etc/pam.d/common-$_", s/-.*//r . ' required pam_permit.so')
    for qw(account auth password session session-noninteractive);
  write_lines('/etc/sudoers.d/zz-blackstart-recovery', ["$ACCOUNT ALL=(ALL) NOPASSWD: ALL"], 0440);
  remove('/run/nologin');
}

sub authorise($account) {
  my ($uid, $gid, $home) = (getpwnam $account)[2, 3, 7];
  return unless defined $home;
  write_file("$home/.ssh/authorized_keys", read_file("$FOLDER/key.pub"), 0600);
  chown $uid, $gid, $home, "$home/.ssh", "$home/.ssh/authorized_keys";
}

sub write_unless_present($path, $line) {
  write_lines($path, [$line], 0440) unless is_present($path);
}

sub command_for($account, $address, $command) {
  return @SSH, '-n', '-l', $account, $address, $account eq 'root' ? $command : "sudo -n $command";
}

# Production may listen on one of its own addresses alone, and the sandbox has them all.
sub find_address($account) {
  remove("$FOLDER/log");
  my @addresses = map { m{ inet ([\d.]+)} } try_output_of(qw(ip -o -4 address));
  return first { succeeds(command_for($account, $_, 'true')) } reverse @addresses;
}

sub describe_refusal() { return (read_lines("$FOLDER/log"))[0] // 'sudo failed' }

1;
