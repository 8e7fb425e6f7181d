#!/usr/bin/perl
# Merges a whole server into the one that it runs on. A run and a rehearsal call the verbs in the order
# of the table. Each verb can be repeated.
# Each line of output starts with a kind: a `note` is printed, `waiting` at once, and a `todo` becomes an action item.
#
# It needs only perl-base, which every system with dpkg has. All modules load at the start, because the merge may
# replace Perl itself.
use v5.26;
use warnings;
use lib __FILE__ =~ s{/[^/]+\z}{}r;
use Merge::Accounts;
use Merge::Data;
use Merge::Deviations;
use Merge::HostKeys;
use Merge::Login;
use Merge::Release;
use Merge::Sandbox;
use Merge::Settings;
use Merge::Site;
use Merge::Software;
use Merge::Undo;
use Merge::UserUnits;

my %VERBS = (
  # Waits up to ten minutes for cloud-init and apt, and removes the packages that conflict with production's.
  'remove-conflicts'  => \&Merge::Software::remove_conflicts,
  # Merges the account files on stdin, and answers with the ids that change.
  'apply-accounts'    => \&Merge::Accounts::apply,
  # Answers with the packages to copy, and the layers that it has. The layers are then staged, installed and registered.
  # A run first does that for the backup programs in the arguments of `plan-programs`.
  'plan-software'     => \&Merge::Software::plan,
  'plan-programs'     => \&Merge::Software::plan_programs,
  'stage-software'    => \&Merge::Software::stage,
  'apply-software'    => \&Merge::Software::apply,
  # The encrypted layers and the settings are staged, and adapted to the target.
  'create-folders'    => \&Merge::Settings::create_folders,
  'stage-settings'    => \&Merge::Settings::stage,
  # The settings are installed with `undo` armed. Only a new login can `confirm` them.
  'prepare-login'     => \&Merge::Login::prepare,
  'apply-settings'    => \&Merge::Settings::apply,
  'confirm'           => \&Merge::Undo::confirm,
  'undo'              => \&Merge::Undo::undo_unless_confirmed,
  # Adds what the restored backups lack, from the layers inside data folders.
  'complete-data'     => \&Merge::Data::complete,
  # Reads and replaces the accounts' known_hosts, authorized_keys and the like.
  'list-logins'       => \&Merge::Site::list_login_files,
  'replace-logins'    => \&Merge::Site::replace_login_files,
  # Compiles the Postfix tables whose addresses have changed.
  'compile-tables'    => \&Merge::Site::compile_tables,
  # Points the target at the site's DNS servers.
  'use-resolver'      => \&Merge::Site::use_resolver,
  # Answers with what the merge has changed or left out on purpose.
  'list-deviations'   => \&Merge::Deviations::list,
  'start-user-units'  => \&Merge::UserUnits::start,
  'install-host-keys' => \&Merge::HostKeys::install,
  # Ends the pause or the exception that its argument names.
  'release'           => \&Merge::Release::release,
  # A rehearsal starts production's sshd, and runs the verbs that need a new login through it.
  'offer-login'       => \&Merge::Sandbox::offer_login,
  'log-in'            => \&Merge::Sandbox::log_in,
  'test-login'        => \&Merge::Sandbox::test_login,
);

my ($verb, @arguments) = @ARGV;
local $ENV{PATH} = "$ENV{PATH}:/usr/sbin:/sbin";
local $| = 1;
umask 022;
chdir '/';

my $has_succeeded = eval {
  my $action = $VERBS{ $verb // '' } or die 'The verbs are: ' . join(', ', sort keys %VERBS) . ".\n";
  $action->(@arguments);
  1;
};
# Perl's own status can be 255, which ssh uses for a lost connection.
print STDERR "blackstart: $@" unless $has_succeeded;
exit($has_succeeded ? 0 : 1);
