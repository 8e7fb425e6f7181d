# Controls the target's SSH server. Nothing reloads it, because that ends a socket-activated sshd.
package Merge::Sshd;
use v5.26;
use warnings;
use feature 'signatures';
no warnings 'experimental::signatures';
use Exporter 'import';
use List::Util qw(any);
use Merge::Files qw(at make_folder read_lines);
use Merge::Programs qw(output_of run succeeds try_run uninterrupted);

our @EXPORT_OK = qw($LOGIN $SOCKET_FOLDER $SOCKET_EXCEPTION $SSHD_CONFIG include_exceptions listening_unit restart_sshd
  listen_with effective_settings);

# The exceptions from production's policy are the *.conf files here. sshd reads them in alphabetical order.
our $LOGIN            = '/etc/ssh/blackstart-recovery';
our $SOCKET_FOLDER    = '/etc/systemd/system/ssh.socket.d';
our $SOCKET_EXCEPTION = "$SOCKET_FOLDER/zz-blackstart-recovery.conf";
our $SSHD_CONFIG      = '/etc/ssh/sshd_config';

# The first value of a setting counts, so this line comes first.
sub include_exceptions($config) {
  my $line = "Include $LOGIN/*.conf";
  return if !-f at($config) || any { $_ eq $line } read_lines($config);
  run('sed', '-i', "1i $line", at($config));
}

# Returns the lines of "sshd -T", with the keywords in lower case as they were before OpenSSH 10.4.
sub effective_settings(@options) {
  return map { s/^(\S+)/\L$1/r } output_of(qw(sshd -T), @options);
}

sub listening_unit() {
  return succeeds(qw(systemctl is-active ssh.socket)) ? 'ssh.socket' : 'ssh.service';
}

# systemd refuses the sixth start within ten seconds, and then closes the socket too.
sub reset_start_limit() { succeeds(qw(systemctl reset-failed ssh.service ssh.socket)) }

# Applies a changed policy. Open sessions continue.
sub restart_sshd() {
  make_folder('/run/sshd');
  reset_start_limit();
  run(qw(sshd -t));
  run(qw(systemctl try-restart ssh.service));
}

# Applies changed ports too, and makes this unit the one that listens, also after a reboot.
sub listen_with($unit) {
  my $enabled = succeeds(qw(systemctl is-enabled ssh.socket)) ? 'ssh.socket' : 'ssh.service';
  # The undo must restart sshd even if this fails.
  try_run(qw(systemctl daemon-reload));
  reset_start_limit();
  # A socket does not start while its service runs, and systemd 257 loses track of an sshd that is enabled while it
  # runs. So both stop first.
  uninterrupted 'Restarting the SSH server' => sub {
    succeeds(qw(systemctl stop ssh.socket ssh.service));
    succeeds(qw(systemctl disable), $enabled) if $unit ne $enabled && succeeds(qw(systemctl enable), $unit);
    run(qw(systemctl start), $unit);
  };
  # The service removes this folder when it stops.
  make_folder('/run/sshd');
}

1;
