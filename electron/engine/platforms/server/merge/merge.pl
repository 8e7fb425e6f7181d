#!/usr/bin/perl
# Merges a whole server into the one that it runs on. A run, a rehearsal and the kit's script call the verbs in the order
# of the table. Each verb can be repeated. docs/spec/server.md describes their input and output.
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
  'remove-conflicts'  => \&Merge::Software::remove_conflicts,
  'apply-accounts'    => \&Merge::Accounts::apply,
  'plan-software'     => \&Merge::Software::plan,
  'stage-software'    => \&Merge::Software::stage,
  'apply-software'    => \&Merge::Software::apply,
  'create-folders'    => \&Merge::Settings::create_folders,
  'stage-settings'    => \&Merge::Settings::stage,
  'prepare-login'     => \&Merge::Login::prepare,
  'apply-settings'    => \&Merge::Settings::apply,
  'confirm'           => \&Merge::Undo::confirm,
  'undo'              => \&Merge::Undo::undo_unless_confirmed,
  'complete-data'     => \&Merge::Data::complete,
  'list-logins'       => \&Merge::Site::list_login_files,
  'replace-logins'    => \&Merge::Site::replace_login_files,
  'compile-tables'    => \&Merge::Site::compile_tables,
  'use-resolver'      => \&Merge::Site::use_resolver,
  'list-deviations'   => \&Merge::Deviations::list,
  'start-user-units'  => \&Merge::UserUnits::start,
  'install-host-keys' => \&Merge::HostKeys::install,
  'release'           => \&Merge::Release::release,
  # Only for a rehearsal.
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
