# Starts the units of the accounts that linger. Timers, tunnels and what starts containers wait for their release.
package Merge::UserUnits;
use v5.26;
use warnings;
use feature 'signatures';
no warnings 'experimental::signatures';
use File::Basename qw(basename);
use List::Util qw(any);
use Merge::Files qw(at is_booted is_present matching read_lines remove write_lines);
use Merge::Programs qw(run succeeds try_output_of try_run);
use Merge::Record qw(answer list_some requested);

sub pause_file($unit) { return "/etc/systemd/user/$unit.d/blackstart-paused.conf" }

sub pause_jobs() {
  write_lines($_, ['[Unit]', "ConditionPathExists=!$_"]) for map { pause_file($_) } requested('paused-user-units');
  answer(todo => "At the cutover, release user-jobs, which starts the tunnel $_") for requested('user-tunnels');
}

# After an attack, nothing starts for an account whose backup has start files that the review has not shown.
sub start(@options) {
  my $is_attack = any { $_ eq '--attack' } @options;
  my %lingers   = map { m{^/var/lib/systemd/linger/(.+)} ? ($1 => 1) : () } requested('settings');
  for my $account (grep { $lingers{ $_->{name} } } list_accounts()) {
    my $unit       = "user\@$account->{uid}.service";
    my @unreviewed = $is_attack ? list_unreviewed($account->{home}) : ();
    if (@unreviewed) {
      answer(todo => 'Review the start files that only the backup has: ' . list_some(@unreviewed) . ". Then restart $unit");
    } elsif (start_manager($account->{name}, $unit)) {
      answer(note => "The user units of $account->{name} were started.");
    } else {
      answer(todo => "Find out why $unit does not start, which runs the user units of $account->{name}");
    }
  }
}

# The containers run already, so their units only start again at the next boot.
sub release_jobs() {
  my %is_tunnel = map { $_ => 1 } requested('user-tunnels');
  remove(matching(pause_file('*')));
  for my $account (grep { is_present("/run/user/$_->{uid}/systemd/private") } list_accounts()) {
    my @as_account = ('runuser', '-u', $account->{name}, '--', 'env', "XDG_RUNTIME_DIR=/run/user/$account->{uid}");
    my @links      = matching(quotemeta($account->{home}) . '/.config/systemd/user/*.wants/*');
    my @jobs       = grep { /\.timer$/ || $is_tunnel{$_} } map { basename($_) } grep { -e at($_) } @links;
    run(@as_account, qw(systemctl --user daemon-reload));
    run(@as_account, qw(systemctl --user start -- timers.target), @jobs);
  }
}

sub list_accounts() {
  my @rows = grep { @$_ > 5 } map { [split /:/] } read_lines('/etc/passwd');
  return map { { name => $_->[0], uid => $_->[2], home => $_->[5] } } @rows;
}

sub list_unreviewed($home) {
  my %is_reviewed = map { $_ => 1 } requested('settings');
  local $/ = "\0";
  my @found = try_output_of('find', '-H', (map { at("$home/$_") } requested('start-files')), qw(! -type d -print0));
  return grep { !$is_reviewed{$_} } map { substr $_, length at('') } sort @found;
}

# A login may have started the manager before its units were back. logind must know that it stays.
sub start_manager($name, $unit) {
  return 1 unless is_booted();
  # D-Bus may only have come with production's packages.
  succeeds(qw(systemctl start dbus.socket dbus.service));
  succeeds(qw(loginctl enable-linger --), $name);
  return try_run(qw(systemctl restart), $unit);
}

1;
